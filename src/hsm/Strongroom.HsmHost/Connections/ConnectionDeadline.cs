using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Connections;

/// <summary>
/// The event that a connection is waiting for, and its time limit. After this limit, the connection is ended within seconds. A timer checks
/// the limit every few seconds, so setting it only costs a write to memory.
/// </summary>
internal sealed class ConnectionDeadline : IAsyncDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);
    private readonly ClientSocket _connection;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly string _address;
    private readonly ITimer _timer;

    // The reading loop writes these fields, and the timer reads them. The text is written before the time. The time is 0 while the
    // connection does not wait for anything.
    private string _awaited = "";
    private long _due;

    public ConnectionDeadline(ClientSocket connection, TimeProvider clock, ILogger logger, string address)
    {
        _connection = connection;
        _clock = clock;
        _logger = logger;
        _address = address;
        _timer = clock.CreateTimer(static state => ((ConnectionDeadline)state!).CheckDeadline(), this, Tick, Tick);
    }

    public bool IsArmed => _due != 0;

    public void Arm(string awaitedEvent, TimeSpan timeLimit)
    {
        _awaited = awaitedEvent;
        Volatile.Write(ref _due, _clock.GetTimestamp() + (long)(timeLimit.TotalSeconds * _clock.TimestampFrequency));
    }

    public void Disarm() => Volatile.Write(ref _due, 0);

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void CheckDeadline()
    {
        _connection.CheckForClose();
        var due = Volatile.Read(ref _due); // 0: no deadline is set.
        if (due != 0 && _clock.GetTimestamp() > due)
        {
            Log.TurnedAway(_logger, _address, $"no {_awaited} within the deadline");
            _connection.Abort();
        }
    }
}
