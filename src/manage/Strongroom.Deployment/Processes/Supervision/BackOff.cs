namespace Strongroom.Deployment.Processes.Supervision;

/// <summary>The pause before an ended program starts again: none at first, then doubling from 0.5 s to 30 s.</summary>
public sealed class BackOff
{
    public static readonly TimeSpan First = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(30);

    /// <summary>A program that has run this long is healthy. Its next end counts as the first one.</summary>
    public static readonly TimeSpan Healthy = TimeSpan.FromSeconds(30);

    // Null until the program has ended for the first time.
    private RetryPause? _next;

    /// <summary>Returns the wait after the end of a program that has run for <paramref name="lifetime"/>.</summary>
    public TimeSpan NextPauseAfter(TimeSpan lifetime)
    {
        if (lifetime >= Healthy || _next is not { } pause)
        {
            _next = new RetryPause(First, MaxPause);
            return TimeSpan.Zero;
        }

        _next = pause.Next;
        return pause.Length;
    }
}
