namespace Strongroom.Hsm.Audit;

/// <summary>The writer's part of <see cref="AuditStatus"/>, which describes the fields.</summary>
internal readonly record struct LogUsage(ulong Sequence, uint Segment, long Used, double Fraction, bool IsFull, long Unlogged, long Writes, string? Failure);
