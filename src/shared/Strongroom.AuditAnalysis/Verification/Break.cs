namespace Strongroom.Audit.Verification;

/// <summary>The state before the first record of a segment that does not match the hash chain.</summary>
/// <param name="Findings">Number of findings at that time.</param>
/// <param name="SegmentEnd">Size of the segment in bytes. Set after the segment was read.</param>
internal sealed record Break(AuditDigest Chain, ulong Expected, long Offset, int Findings, long SegmentEnd);
