namespace Strongroom.HsmHost.Transport;

/// <summary>
/// Polls a socket for a moment before its thread sleeps. A near program that calls in a loop sends its next request sooner than an idle core wakes up.
/// The rules are those of the library's polling.h: polling becomes rare if it finds nothing, and rests if something else needs the core.
/// </summary>
internal sealed class InputPolling(TimeProvider time, Predicate<int> hasInput)
{
    private const int MaxMisses = 10;
    private const int PauseFactor = 100;

    private static readonly TimeSpan MaxPollTime = TimeSpan.FromMicroseconds(40);
    private static readonly TimeSpan PreemptionThreshold = TimeSpan.FromMilliseconds(1);

    private int _misses;
    private int _waitsToSkip;
    private long _pausedUntil;

    public bool PollForInput(int socket)
    {
        if (_waitsToSkip > 0)
        {
            _waitsToSkip--;
            return false;
        }

        var began = time.GetTimestamp();
        if (began < _pausedUntil)
        {
            return false;
        }

        bool isFound;
        long now;
        do
        {
            isFound = hasInput(socket);
            now = time.GetTimestamp();
        } while (!isFound && time.GetElapsedTime(began, now) < MaxPollTime);

        if (time.GetElapsedTime(began, now) >= PreemptionThreshold)
        {
            _pausedUntil = now + ((now - began) * PauseFactor); // The thread was preempted, so others need the core.
        }

        _misses = isFound ? 0 : Math.Min(_misses + 1, MaxMisses);
        _waitsToSkip = (1 << _misses) - 1; // Exponential back-off.
        return isFound;
    }
}
