using System.Diagnostics;

namespace Strongroom.HsmHost.Transport;

/// <summary>
/// Polls a socket for a moment before its thread sleeps. A program that makes one call after another sends its next request sooner than a
/// sleeping core can wake up. For other programs, the polling soon becomes rare.
/// </summary>
internal sealed class InputPolling
{
    // After this many misses in a row, only one wait in 256 begins with polling.
    private const int MaxMisses = 8;
    private static readonly TimeSpan Limit = TimeSpan.FromMicroseconds(40);

    private int _misses;
    private int _waitsToSkip;

    public bool FindsInput(int socket)
    {
        if (_waitsToSkip > 0)
        {
            _waitsToSkip--;
            return false;
        }

        var began = Stopwatch.GetTimestamp();
        do
        {
            if (Epoll.WaitFor(socket, Epoll.Readable, 0))
            {
                _misses = 0;
                return true;
            }
        } while (Stopwatch.GetElapsedTime(began) < Limit);

        _misses = Math.Min(_misses + 1, MaxMisses);
        _waitsToSkip = (1 << _misses) - 1;
        return false;
    }
}
