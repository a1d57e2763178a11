using System.Collections.Concurrent;

namespace Strongroom.Client.Connections;

/// <summary>
/// Owns all open connections of a pool, and notices when calls wait on one of them while no data arrives. It counts only the time in which
/// this process runs. So a program that was paused reads what has arrived before it suspects the HSM.
/// </summary>
internal sealed class SilenceWatch : IAsyncDisposable
{
    private static readonly TimeSpan SuspiciousSilence = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // True for a connection that is being examined.
    private readonly ConcurrentDictionary<Connection, bool> _connections = new();
    private readonly Func<Connection, Task> _examine;
    private readonly ITimer _timer;

    // 1 while the timer runs. It runs only while there are calls.
    private int _isRunning;

    // From Environment.TickCount64.
    private long _checkedAt;
    private volatile bool _isDisposed;

    /// <param name="examine">Called for a silent connection. It is not called again for this connection before it has completed.</param>
    public SilenceWatch(Func<Connection, Task> examine, TimeProvider time)
    {
        _examine = examine;
        _timer = time.CreateTimer(_ => CheckConnections(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The open connections, including retired ones that still have calls.</summary>
    public IEnumerable<Connection> Connections => _connections.Select(entry => entry.Key).Where(connection => connection.IsOpen);

    public void Add(Connection connection)
    {
        connection.OnFirstCall = StartTimer;
        _connections[connection] = false; // It is not being examined.
        connection.Closed.UnsafeRegister((_, _) => _connections.TryRemove(connection, out _), null);

        // A concurrent DisposeAsync may have missed the new entry. The barrier makes one of the two see the other.
        Interlocked.MemoryBarrier();
        if (_isDisposed)
        {
            connection.Retire();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _timer.DisposeAsync().InContext();
        foreach (var connection in _connections.Keys)
        {
            await connection.DisposeAsync().InContext();
        }
    }

    private void StartTimer()
    {
        if (Volatile.Read(ref _isRunning) == 0 && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            Volatile.Write(ref _checkedAt, Environment.TickCount64);
            _timer.Change(Interval, Interval);
        }
    }

    private void CheckConnections()
    {
        var now = Environment.TickCount64;
        var lastCheck = Interlocked.Exchange(ref _checkedAt, now);

        // Count at most two intervals. A longer time means that this process was paused, not that the HSM was silent.
        var passed = TimeSpan.FromMilliseconds(Math.Clamp(now - lastCheck, 0, 2 * Interval.TotalMilliseconds));
        foreach (var connection in Connections)
        {
            var isSilent = connection.AddSilence(passed) >= SuspiciousSilence;

            // The value true marks a connection that is being examined.
            if (isSilent && _connections.TryUpdate(connection, newValue: true, comparisonValue: false))
            {
                _ = ExamineAsync(connection);
            }
        }

        if (!HasCalls())
        {
            // A call that begins now either finds the timer stopped and starts it, or is found below.
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            Interlocked.Exchange(ref _isRunning, 0);
            if (HasCalls())
            {
                StartTimer();
            }
        }
    }

    private bool HasCalls() => Connections.Any(connection => connection.PendingCalls > 0);

    private async Task ExamineAsync(Connection connection)
    {
        await _examine(connection).InContextQuietly();
        _connections.TryUpdate(connection, newValue: false, comparisonValue: true); // It is no longer being examined.
    }
}
