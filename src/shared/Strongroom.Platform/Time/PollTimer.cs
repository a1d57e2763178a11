namespace Strongroom.Files;

/// <summary>
/// The time limit and the pauses of a loop that waits for another process. The pauses grow with the time that has passed, so a short wait ends
/// quickly and a long one needs little work.
/// </summary>
/// <param name="time">The clock. Null for the system's.</param>
public readonly struct PollTimer(TimeSpan limit, TimeProvider? time = null)
{
    private const double MinPauseMilliseconds = 5;
    private const double MaxPauseMilliseconds = 250;

    private readonly long _began = (time ?? TimeProvider.System).GetTimestamp();
    private readonly TimeProvider? _time = time;

    public bool IsOver => Waited > limit;

    /// <summary>A fixed pause, for attempts that are costly. Null for growing pauses.</summary>
    public TimeSpan? Interval { get; init; }

    private TimeSpan NextPause => Interval ?? TimeSpan.FromMilliseconds(Math.Clamp(Waited.TotalMilliseconds / 10, MinPauseMilliseconds, MaxPauseMilliseconds));

    private TimeProvider Time => _time ?? TimeProvider.System;

    private TimeSpan Waited => Time.GetElapsedTime(_began);

    /// <summary>Waits before the next attempt.</summary>
    public Task PauseAsync(CancellationToken cancel) => Task.Delay(NextPause, Time, cancel);

    /// <summary>Blocks the thread before the next attempt. This pause always uses the system's clock.</summary>
    public void Block() => Thread.Sleep(NextPause);
}
