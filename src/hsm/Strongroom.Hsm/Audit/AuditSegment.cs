namespace Strongroom.Hsm.Audit;

/// <summary>Describes one file of an audit log to a reader.</summary>
/// <param name="Number">The numbers start at 1. There are gaps only where segments were deleted.</param>
/// <param name="Bytes">Bytes that can be read now.</param>
/// <param name="IsCompressed">Whether the file is compressed with gzip (RFC 1952). Only finished segments are, and each of them can become
/// compressed at any time.</param>
/// <param name="IsFinished">Nothing more will be written to it.</param>
/// <param name="FirstSequence">Number of its first event.</param>
/// <param name="Opened">When the segment was started. All its events are newer.</param>
public sealed record AuditSegment(uint Number, long Bytes, bool IsCompressed, bool IsFinished, ulong FirstSequence, DateTimeOffset Opened);
