using Strongroom.Files;

namespace Strongroom.Hsm.Sessions;

/// <summary>The instances that this HSM serves. An instance without connections is kept for a minute. Then its whole state is deleted.</summary>
internal sealed class Instances(BootClock clock, SessionTable sessions, Budget budget, Action<ObjectHandle> forgetKey)
{
    // Guards the dictionary and the callers' connection counts. Held only for accesses to the dictionary.
    private readonly Lock _lock = new();
    private readonly Dictionary<InstanceKey, CallingInstance> _callers = [];

    public IReadOnlyList<CallingInstance> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _callers.Values];
            }
        }
    }

    /// <summary>Adds a connection to an instance.</summary>
    public Outcome<CallingInstance> Attach(InstanceKey instance)
    {
        Sweep();
        lock (_lock)
        {
            if (!_callers.TryGetValue(instance, out CallingInstance? caller))
            {
                if (_callers.Count >= SessionLimits.Instances)
                {
                    return Refusals.TooManyInstances;
                }

                _callers.Add(instance, caller = new CallingInstance(instance, budget));
            }

            caller.Connections++;
            return caller;
        }
    }

    public void Detach(CallingInstance caller)
    {
        lock (_lock)
        {
            caller.Connections--;
            caller.LeftAt = clock.Now;
        }
    }

    /// <summary>Removes the instances that have had no connection for a minute.</summary>
    public void Sweep()
    {
        List<CallingInstance> gone = [];
        lock (_lock)
        {
            TimeSpan now = clock.Now;
            gone.AddRange(_callers.Values.Where(caller => caller.Connections == 0 && now - caller.LeftAt >= SessionLimits.Linger));
            gone.ForEach(caller => _callers.Remove(caller.Instance));
        }

        gone.ForEach(Clear);
    }

    /// <summary>Deletes the whole state of an instance: sessions, operations, session objects and login.</summary>
    private void Clear(CallingInstance caller)
    {
        sessions.CloseAll(caller);
        foreach (HsmObject item in caller.Objects.RemoveWhere(_ => true))
        {
            forgetKey(item.Handle);
        }
    }
}
