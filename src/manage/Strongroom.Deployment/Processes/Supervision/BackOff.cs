namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>
/// How long to wait before a program that has ended is started again. There is no wait the first time. After that, the wait doubles each time, from 0.5 s up to
/// 30 s.
/// </summary>
public sealed class BackOff
{
    public static readonly TimeSpan First = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    /// <summary>A program that has run this long is healthy. Its next end counts as the first one.</summary>
    public static readonly TimeSpan Healthy = TimeSpan.FromSeconds(30);

    // Null until the program has ended for the first time.
    private RetryPause? _next;

    /// <summary>Returns the wait after the end of a program that has run for <paramref name="lifetime"/>.</summary>
    public TimeSpan After(TimeSpan lifetime)
    {
        var pause = lifetime >= Healthy ? null : _next;
        _next = pause?.Next ?? new RetryPause(First, MaxPause);
        return pause?.Length ?? TimeSpan.Zero;
    }
}
