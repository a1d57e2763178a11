namespace Strongroom.Hsm.Audit;

// The activity of the log's writer, and the remaining space.
/// <param name="Sequence">Number of the last event.</param>
/// <param name="Segment">Number of the open segment.</param>
/// <param name="Used">Used space in bytes.</param>
/// <param name="Fraction">How full the log is, from 0 to 1.</param>
/// <param name="IsFull">Whether the log is full, so that operations are refused or not logged.</param>
/// <param name="Unlogged">Number of operations that were not logged since the start.</param>
/// <param name="Writes">Number of write(2) calls.</param>
/// <param name="Failure">Why the log can't be written; null if it can.</param>
internal readonly record struct LogUsage(ulong Sequence, uint Segment, long Used, double Fraction, bool IsFull, long Unlogged, long Writes, string? Failure);
