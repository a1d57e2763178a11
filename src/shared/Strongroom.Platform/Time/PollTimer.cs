namespace Strongroom.Files;

/// <summary>
/// The time limit and the pauses of a loop that waits for another process. The pauses grow with the time that has passed, so a short wait ends
/// quickly and a long one needs little work.
/// </summary>
/// <param name="limit">How long to wait.</param>
/// <param name="time">The clock. Null for the system's.</param>
public readonly struct PollTimer(TimeSpan limit, TimeProvider? time = null)
{
    private const double MinPauseMilliseconds = 5;
    private const double MaxPauseMilliseconds = 250;

    private readonly long _began = (time ?? TimeProvider.System).GetTimestamp();
    private readonly TimeProvider? _time = time;

    /// <summary>Whether the time limit has passed.</summary>
    public bool IsOver => Waited > limit;

    private TimeProvider Time => _time ?? TimeProvider.System;

    private TimeSpan Waited => Time.GetElapsedTime(_began);

    /// <summary>Waits before the next attempt.</summary>
    public Task PauseAsync(CancellationToken cancel) =>
        Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(Waited.TotalMilliseconds / 10, MinPauseMilliseconds, MaxPauseMilliseconds)), Time, cancel);
}
