namespace Strongroom.Files;

/// <summary>
/// The time limit and the pauses of a command that waits for another process. The pauses grow with the time that has passed, so a short wait ends
/// quickly and a long one needs little work.
/// </summary>
/// <param name="limit">How long to wait.</param>
public readonly struct Patience(TimeSpan limit)
{
    private const long ShortestPause = 20,
        LongestPause = 250; // in milliseconds

    private readonly long _began = Environment.TickCount64;

    /// <summary>Whether the time limit has passed.</summary>
    public bool IsOver => Waited > limit.TotalMilliseconds;

    private long Waited => Environment.TickCount64 - _began;

    /// <summary>Waits before the next attempt.</summary>
    public Task PauseAsync(CancellationToken cancel) => Task.Delay(TimeSpan.FromMilliseconds(Math.Clamp(Waited / 10, ShortestPause, LongestPause)), cancel);
}
