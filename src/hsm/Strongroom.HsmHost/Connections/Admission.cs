using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.HsmHost.Connections;

/// <summary>
/// Limits the number of connections before TLS begins, so that a flood of connections uses few resources. One limit applies to all
/// connections, another to unfinished handshakes. At a limit, a new connection replaces an idle one whose client loses nothing by that.
/// </summary>
internal sealed class Admission(ConnectionLimits limits, ListenerCounters counters, ILogger logger)
{
    private readonly LogThrottle _refusals = new();
    private readonly LogThrottle _evictions = new();

    // Guards the three lists. Each place is in one of them, and the oldest is the first.
    private readonly Lock _gate = new();
    private readonly LinkedList<Place> _handshakes = [];
    private readonly LinkedList<Place> _open = [];
    private readonly LinkedList<Place> _closing = [];

    /// <summary>Counts a new connection. At a limit, evicts a slow or idle one. Null if it can't.</summary>
    public Place? Admit(Socket connection)
    {
        Place? admitted = null;
        Place? evicted = null;
        LimitCounters? reachedLimit;
        lock (_gate)
        {
            reachedLimit = FindReachedLimit();
            if (reachedLimit is not null)
            {
                // Each limit can evict a slow handshake. Only the limit on connections can evict an idle connection.
                var idleBefore = Environment.TickCount64 - (long)limits.IdleAfter.TotalMilliseconds;
                evicted = FindSlowHandshake(idleBefore) ?? (reachedLimit == counters.ConnectionLimit ? FindLongestIdle(idleBefore) : null);
                reachedLimit.Count(isEvicted: evicted is not null);
            }

            if (evicted is not null)
            {
                Move(evicted, _closing);
            }

            if (reachedLimit is null || evicted is not null)
            {
                admitted = new Place(this);
                Move(admitted, _handshakes);
            }
        }

        evicted?.Socket!.EndInput();
        if (evicted is not null && _evictions.TryPass())
        {
            Log.Evicted(logger, evicted.Socket!.Address.ToString(), reachedLimit!.Max, reachedLimit.Name);
        }

        if (admitted is null && _refusals.TryPass())
        {
            Log.TurnedAway(
                logger,
                connection.RemoteEndPoint?.ToString() ?? "unknown",
                $"there are {reachedLimit!.Max} {reachedLimit.Name}, and none can be closed"
            );
        }

        return admitted;
    }

    private Place? FindSlowHandshake(long startedBefore)
    {
        var oldest = _handshakes.First?.Value;
        return oldest is { Socket: not null } && oldest.AdmittedAt <= startedBefore ? oldest : null;
    }

    // Returns the connection that has been idle for longest and is safe to close, or null.
    private Place? FindLongestIdle(long idleBefore)
    {
        Place? longestIdle = null;
        foreach (var place in _open)
        {
            var waitingSince = place.Socket!.WaitingSince;
            if (waitingSince < idleBefore && CanCloseWithoutLoss(place.Connection!))
            {
                longestIdle = place;
                idleBefore = waitingSince; // From now on, only a connection that has been idle longer counts.
            }
        }

        return longestIdle;
    }

    private LimitCounters? FindReachedLimit()
    {
        if (_handshakes.Count >= limits.Handshakes)
        {
            return counters.HandshakeLimit;
        }

        return _handshakes.Count + _open.Count >= limits.Connections ? counters.ConnectionLimit : null;
    }

    // Whether the connection can be closed without harm. The client reconnects, and its ticket restores the login.
    private bool CanCloseWithoutLoss(DataConnection connection) =>
        !connection.HasRunningRequests && (connection.Caller is not { } caller || HasOtherConnection(caller) || !caller.HasStateToLose);

    // Connections that are being closed do not count, because they can't keep the client's sessions alive.
    private bool HasOtherConnection(Hsm.Sessions.CallingInstance caller) =>
        caller.Connections - _closing.Count(closing => closing.Connection?.Caller == caller) > 1;

    // Moves a connection to another list, or only removes it if that list is null. Updates the counters.
    private void Move(Place place, LinkedList<Place>? to)
    {
        place.Node.List?.Remove(place.Node);
        to?.AddLast(place.Node);
        counters.HandshakeLimit.Used = _handshakes.Count;
        counters.ConnectionLimit.Used = _handshakes.Count + _open.Count;
    }

    /// <summary>A connection that counts towards the limits. Dispose it when the connection has ended.</summary>
    internal sealed class Place(Admission admission) : IDisposable
    {
        /// <summary>Use it only under the lock of the lists.</summary>
        public LinkedListNode<Place> Node => field ??= new(this);

        public long AdmittedAt { get; } = Environment.TickCount64;

        /// <summary>Set once, before the handshake.</summary>
        public ClientSocket? Socket { get; set; }

        /// <summary>Null during the handshake.</summary>
        public DataConnection? Connection { get; private set; }

        public void CompleteHandshake(DataConnection connection)
        {
            lock (admission._gate)
            {
                Connection = connection;
                if (Node.List == admission._handshakes)
                {
                    admission.Move(this, admission._open);
                }
            }
        }

        public void Dispose()
        {
            lock (admission._gate)
            {
                admission.Move(this, null);
            }
        }
    }
}
