namespace Strongroom.Hsm.Time;

/// <summary>
/// A point in time by both clocks. In the same boot, only the boot clock is used for comparisons, because nobody can change it. After a
/// restart or on another host, only the wall clock can be used.
/// </summary>
internal readonly record struct Moment(Guid BootId, TimeSpan SinceBoot, DateTimeOffset Wall)
{
    public Moment Add(TimeSpan time) => new(BootId, SinceBoot + time, Wall + time);

    /// <summary>Returns the time since <paramref name="earlier"/>. It is negative if that is in the future.</summary>
    public TimeSpan Since(Moment earlier) => BootId == earlier.BootId ? SinceBoot - earlier.SinceBoot : Wall - earlier.Wall;
}
