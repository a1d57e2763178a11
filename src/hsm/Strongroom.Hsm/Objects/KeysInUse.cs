namespace Strongroom.Hsm.Objects;

/// <summary>
/// The keys that operations in parts are using. If a key is destroyed, such an operation may continue, if its user was allowed to use the
/// key at that time. So the last state of the key, including its shares, is stored until no operation needs it.
/// </summary>
internal sealed class KeysInUse
{
    // Guards the dictionary and the counts of its entries. Held only for accesses to the dictionary.
    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectHandle, Entry> _entries = [];

    /// <summary>Marks a key as in use. Call this before looking the key up, so that no destruction comes in between.</summary>
    public HeldKey Hold(ObjectHandle handle)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(handle, out Entry? entry))
            {
                entry = new Entry(handle);
                _entries.Add(handle, entry);
            }

            entry.Holders++;
            return new HeldKey(this, entry);
        }
    }

    /// <summary>Stores the last state of an object. Call it before removing the object.</summary>
    public void KeepLastState(HsmObject item)
    {
        lock (_lock)
        {
            _entries.GetValueOrDefault(item.Handle)?.Last = item;
        }
    }

    internal void Release(Entry entry)
    {
        lock (_lock)
        {
            if (--entry.Holders == 0)
            {
                _entries.Remove(entry.Handle);
            }
        }
    }

    internal sealed class Entry(ObjectHandle handle)
    {
        public ObjectHandle Handle { get; } = handle;

        public int Holders { get; set; }

        /// <summary>Null while the key exists.</summary>
        public HsmObject? Last
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
