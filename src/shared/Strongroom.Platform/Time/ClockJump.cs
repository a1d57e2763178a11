namespace Strongroom.Files;

/// <summary>A change of the wall clock that does not correspond to passed time.</summary>
/// <param name="At">when the wall clock changed, in the measure of <see cref="TimeRecord.Reached"/></param>
/// <param name="Ahead">how much the wall clock has been ahead of that measure since then; negative if it is behind</param>
public sealed record ClockJump(DateTimeOffset At, TimeSpan Ahead);
