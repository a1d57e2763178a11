namespace Strongroom.Client.Connections;

/// <summary>The connections to one HSM that accept further calls.</summary>
internal sealed class HsmConnections
{
    // Guards writes to the array. Calls read it without the lock, so it is replaced, never changed.
    private readonly Lock _lock = new();
    private volatile Connection[] _all = [];
    private volatile bool _isSilent;

    /// <summary>True while the HSM does not answer but is kept for its session objects.</summary>
    public bool IsSilent
    {
        get => _isSilent;
        set => _isSilent = value;
    }

    /// <summary>The number of the program's calls in flight.</summary>
    public int Load
    {
        get
        {
            var load = 0;
            foreach (var connection in _all)
            {
                load += connection.Load;
            }

            return load;
        }
    }

    /// <summary>Returns the connection with the fewest calls, from this lane if possible. Null if none is usable.</summary>
    public Connection? Pick(Lane lane = Lane.General)
    {
        Connection? best = null;
        var leastCost = long.MaxValue;
        foreach (var connection in _all)
        {
            var lanePenalty = connection.Lane == lane ? 0L : int.MaxValue;
            var cost = connection.Load + lanePenalty;
            if (cost < leastCost && connection.IsUsable)
            {
                best = connection;
                leastCost = cost;
            }
        }

        return best;
    }

    public int CountUsable(Lane lane)
    {
        var count = 0;
        foreach (var connection in _all)
        {
            count += connection.Lane == lane && connection.IsUsable ? 1 : 0;
        }

        return count;
    }

    /// <summary>Whether data has arrived recently on any connection.</summary>
    public bool IsHeardWithin(TimeSpan time) => _all.Any(connection => connection.SinceHeard < time);

    /// <summary>Adds a connection, and retires all that are no longer usable.</summary>
    /// <param name="sibling">A connection that must still be in use, or null. Otherwise the new one is retired.</param>
    public void Add(Connection added, Connection? sibling = null)
    {
        Connection[] retired;
        lock (_lock)
        {
            Connection[] all = [.. _all.Union([added])];
            var isSiblingRetired = sibling is not null && !_all.Contains(sibling);
            var rejected = isSiblingRetired ? added : null;
            _all = [.. all.Where(connection => connection.IsUsable && connection != rejected)];
            retired = [.. all.Except(_all)];
        }

        Array.ForEach(retired, connection => connection.Retire());
    }

    /// <summary>Closes each connection when its calls have ended. Further calls need a new connection.</summary>
    public void Retire()
    {
        Connection[] retired;
        lock (_lock)
        {
            retired = _all;
            _all = [];
        }

        Array.ForEach(retired, connection => connection.Retire());
    }
}
