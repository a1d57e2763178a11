namespace Strongroom.Audit.Following;

/// <summary>Some bytes of a segment, as they are in the file.</summary>
/// <param name="Data">The bytes; empty if nothing more can be read now.</param>
/// <param name="IsFinished">Whether nothing more will be written to the segment.</param>
public readonly record struct AuditPart(ReadOnlyMemory<byte> Data, bool IsFinished);
