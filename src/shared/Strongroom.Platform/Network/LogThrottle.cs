namespace Strongroom.Files;

/// <summary>Allows one log line a second, so that strangers can't fill the disk. Thread-safe.</summary>
public sealed class LogThrottle
{
    private const long MillisecondsBetweenLines = 1000;

    private long _nextLineAt;

    /// <summary>Returns true if the caller may write a line now.</summary>
    public bool TryPass()
    {
        var now = Environment.TickCount64;
        var next = Interlocked.Read(ref _nextLineAt);
        return now >= next && Interlocked.CompareExchange(ref _nextLineAt, now + MillisecondsBetweenLines, next) == next;
    }
}
