using System.Collections.Concurrent;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// A cache for a limited number of open keys. If it is full, keys that were not used since the last pass are closed first. (This is the
/// CLOCK algorithm, an approximation of least-recently-used, in which a cache hit only sets a flag.)
/// </summary>
/// <typeparam name="TValue">An open key with its data. The cache has one reference to it.</typeparam>
internal sealed class OpenedCache<TName, TValue>(int capacity) : IDisposable
    where TName : notnull
    where TValue : class, IShared
{
    private readonly ConcurrentDictionary<TName, Entry> _entries = new();

    // The order in which keys are checked. It is also the lock that guards itself. A cache hit does not need this lock.
    private readonly Queue<Entry> _order = new();

    public int Count => _entries.Count;

    /// <summary>Returns the key with this name, with a reference for the caller; null if it is not in the cache.</summary>
    public TValue? Retain(TName name)
    {
        if (!_entries.TryGetValue(name, out Entry? entry) || !entry.Value.TryRetain())
        {
            return null;
        }

        // Write only if needed, because each write invalidates the CPU caches of the other cores.
        if (!entry.Touched)
        {
            entry.Touched = true;
        }

        return entry.Value;
    }

    /// <summary>Adds a key, or replaces the one with this name. The cache takes over the caller's reference.</summary>
    public void AddOrReplace(TName name, TValue value)
    {
        var entry = new Entry(name, value);

        // Retry until this thread has added the entry or replaced the old one. The thread that removes an entry must
        // release it. AddOrUpdate is not used, because it doesn't report which entry it replaced.
        while (!_entries.TryAdd(name, entry))
        {
            if (_entries.TryGetValue(name, out Entry? old) && _entries.TryUpdate(name, entry, old))
            {
                old.Value.Release();
                break;
            }
        }

        lock (_order)
        {
            _order.Enqueue(entry);
            while (_order.Count > capacity)
            {
                KeepOrClose(_order.Dequeue());
            }
        }
    }

    /// <summary>Removes a key. It is closed when its last user releases it.</summary>
    public void Forget(TName name)
    {
        if (_entries.TryRemove(name, out Entry? entry))
        {
            entry.Value.Release();
        }
    }

    public void Dispose()
    {
        foreach (TName name in _entries.Keys)
        {
            Forget(name);
        }
    }

    // Gives a recently used entry a second chance at the end of the queue. Any other entry is removed and released.
    private void KeepOrClose(Entry oldest)
    {
        if (oldest.Touched && _entries.TryGetValue(oldest.Name, out Entry? current) && ReferenceEquals(current, oldest))
        {
            oldest.Touched = false;
            _order.Enqueue(oldest);
        }
        else if (_entries.TryRemove(KeyValuePair.Create(oldest.Name, oldest)))
        {
            oldest.Value.Release();
        }
    }

    private sealed class Entry(TName name, TValue value)
    {
        public TName Name { get; } = name;

        public TValue Value { get; } = value;

        /// <summary>Set at each use, and cleared when the cache looks for keys to close. Keys whose flag is still clear are closed first.</summary>
        public bool Touched { get; set; }
    }
}
