using Strongroom.Files;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Sessions;

/// <summary>
/// The instances that this HSM serves. An instance without connections is kept for a minute, or until a new instance needs its place. Then
/// its whole state is deleted. If the HSM itself has ended the connection, an instance with session objects or operations is kept for a day.
/// </summary>
/// <param name="clear">Deletes the state of an instance. It is called without the lock.</param>
internal sealed class Instances(BootClock clock, Budget budget, Action<CallingInstance> clear)
{
    // Guards all fields and the callers' connection counts.
    private readonly Lock _lock = new();
    private readonly Dictionary<InstanceKey, LinkedListNode<CallingInstance>> _callers = [];

    // The instances without connections. The first one has been without them for the longest time.
    private readonly LinkedList<CallingInstance> _disconnected = [];
    private readonly LinkedList<CallingInstance> _cutOff = [];
    private ulong _evicted;
    private ulong _refused;

    public IReadOnlyList<CallingInstance> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _callers.Values.Select(node => node.Value)];
            }
        }
    }

    public LimitUse ReadLimit()
    {
        lock (_lock)
        {
            return new("instances", (ulong)_callers.Count, SessionLimits.Instances, _evicted, _refused);
        }
    }

    /// <summary>Counts a new connection of an instance. At the limit, a new instance evicts a disconnected one.</summary>
    public Outcome<CallingInstance> Attach(InstanceKey instance)
    {
        Sweep();
        CallingInstance? evicted = null;
        LinkedListNode<CallingInstance>? node;
        lock (_lock)
        {
            if (!_callers.TryGetValue(instance, out node))
            {
                if (_callers.Count >= SessionLimits.Instances)
                {
                    if (_disconnected.Count + _cutOff.Count == 0)
                    {
                        _refused++;
                        return Refusals.TooManyInstances;
                    }

                    _evicted++;
                    evicted = RemoveOldest(_disconnected.Count > 0 ? _disconnected : _cutOff);
                }

                node = new LinkedListNode<CallingInstance>(new CallingInstance(instance, budget));
                _callers.Add(instance, node);
            }

            node.List?.Remove(node); // A returning instance leaves _disconnected or _cutOff.
            node.Value.Connections++;
        }

        if (evicted is not null)
        {
            clear(evicted);
        }

        return node.Value;
    }

    /// <param name="isCutOff">True if the HSM closed the connection. An instance with session objects or operations is
    /// then kept for longer, because an idle program reconnects only at its next call.</param>
    public void Detach(CallingInstance caller, bool isCutOff = false)
    {
        lock (_lock)
        {
            if (--caller.Connections == 0)
            {
                caller.LeftAt = clock.Now;
                var list = isCutOff && caller.HasStateToLose ? _cutOff : _disconnected;
                list.AddLast(_callers[caller.Instance]);
            }
        }
    }

    /// <summary>Removes the instances that have had no connection for too long.</summary>
    public void Sweep()
    {
        while (RemoveExpired() is { } expired)
        {
            clear(expired);
        }
    }

    private CallingInstance? RemoveExpired()
    {
        lock (_lock)
        {
            return RemoveIfExpired(_disconnected, SessionLimits.Linger) ?? RemoveIfExpired(_cutOff, SessionLimits.CutOffLinger);
        }

        CallingInstance? RemoveIfExpired(LinkedList<CallingInstance> list, TimeSpan lifetime) =>
            list.First is { } oldest && clock.Now - oldest.Value.LeftAt >= lifetime ? RemoveOldest(list) : null;
    }

    private CallingInstance RemoveOldest(LinkedList<CallingInstance> list)
    {
        CallingInstance oldest = list.First!.Value;
        list.RemoveFirst();
        _callers.Remove(oldest.Instance);
        return oldest;
    }
}
