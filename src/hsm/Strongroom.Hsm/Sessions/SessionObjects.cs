using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Strongroom.Hsm.Sessions;

/// <summary>The session objects of one instance. All its sessions can see them. They are deleted with the session that created them.</summary>
internal sealed class SessionObjects(Tally tally)
{
    private readonly ConcurrentDictionary<ObjectHandle, HsmObject> _byHandle = new();

    public ObjectIndex Index { get; } = new();

    public KeysInUse InUse { get; } = new();

    public int Count => _byHandle.Count;

    public bool IsEmpty => _byHandle.IsEmpty;

    public bool TryGet(ObjectHandle handle, [NotNullWhen(true)] out HsmObject? item) => _byHandle.TryGetValue(handle, out item);

    public HsmObject? Find(ObjectHandle handle) => _byHandle.GetValueOrDefault(handle);

    /// <summary>Reserves room for new objects. Afterwards, call <see cref="AddReserved"/> or <see cref="Release"/>.</summary>
    /// <returns>False if a limit would be exceeded. Other reservations count only towards the HSM's limit.</returns>
    public bool TryReserve(int count) => count == 0 || (Count + count <= SessionLimits.ObjectsPerInstance && tally.TryAdd(count));

    public void Release(int count) => tally.Subtract(count);

    public void AddReserved(HsmObject item)
    {
        _byHandle[item.Handle] = item;
        Index.Put(old: null, item);
    }

    /// <summary>Adds a new object, or a new version of an object.</summary>
    /// <returns>False if all instances together have the maximum number of objects.</returns>
    public bool TryPut(HsmObject item)
    {
        HsmObject? old = _byHandle.GetValueOrDefault(item.Handle);
        if (old is null && !tally.TryAdd())
        {
            return false;
        }

        _byHandle[item.Handle] = item;
        Index.Put(old, item);
        return true;
    }

    public bool Remove(ObjectHandle handle)
    {
        if (_byHandle.TryGetValue(handle, out HsmObject? last))
        {
            InUse.KeepLastState(last);
        }

        if (!_byHandle.TryRemove(handle, out HsmObject? item))
        {
            return false;
        }

        Index.Remove(item);
        tally.Subtract();
        return true;
    }

    /// <summary>Removes all matching objects, and then passes each handle to <paramref name="forgetKey"/>.</summary>
    public void RemoveWhere(Func<HsmObject, bool> condition, Action<ObjectHandle> forgetKey)
    {
        List<HsmObject> removed = [.. _byHandle.Values.Where(condition)];
        removed.ForEach(item => Remove(item.Handle));
        removed.ForEach(item => forgetKey(item.Handle));
    }
}
