namespace Strongroom.Audit.Verification;

/// <summary>An error in a log.</summary>
/// <param name="Sequence">Number of the affected event. If the error is between two events: number of the second one.</param>
/// <param name="Offset">Offset in the uncompressed segment, in bytes.</param>
public sealed record Finding(ulong Sequence, uint Segment, long Offset, string Text)
{
    public override string ToString() => $"{Text} (segment {Segment}, byte {Offset})";
}
