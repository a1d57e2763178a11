namespace Strongroom.Hsm.Objects;

/// <summary>
/// An index by label, id and class for the objects that one group of users can see: one owner, one user with shared keys, all crypto-users,
/// or everybody. So the duration of a search depends on the number of objects that the caller can see, not on the number of all objects in
/// the cluster.
/// </summary>
internal sealed class ObjectIndex
{
    // Held for one search step with at most a page of handles, or for one insertion.
    private readonly Lock _lock = new();
    private readonly OrderedIndex _byLabel = new();
    private readonly OrderedIndex _byId = new();
    private readonly OrderedIndex _byClass = new();
    private readonly OrderedIndex _all = new();

    /// <summary>Adds an object and removes its old version, while holding the lock once.</summary>
    public void Put(HsmObject? old, HsmObject item)
    {
        lock (_lock)
        {
            if (old is not null)
            {
                RemoveFromAll(old);
            }

            _all.Add(key: 0, item.Handle); // All objects share one key in this index.
            _byClass.Add((ulong)item.Class, item.Handle);
            _byLabel.Add(Hash(item.Attributes.Get(AttributeType.Label)), item.Handle);
            _byId.Add(Hash(item.Attributes.Get(AttributeType.Id)), item.Handle);
        }
    }

    public void Remove(HsmObject item)
    {
        lock (_lock)
        {
            RemoveFromAll(item);
        }
    }

    /// <summary>Fills the span with the next handles that may match, in order. No match is left out.</summary>
    /// <returns>Number of candidates. If it is less than the length of the span, there are no more.</returns>
    public int ReadCandidates(Template query, ObjectHandle after, Span<ObjectHandle> candidates)
    {
        lock (_lock)
        {
            (OrderedIndex index, ulong key) = ChooseIndex(query);
            return index.ReadHandles(key, after, candidates);
        }
    }

    /// <summary>Fills the span with the next handles that may have this label, and returns their number.</summary>
    public int ReadLabelCandidates(ReadOnlySpan<byte> label, ObjectHandle after, Span<ObjectHandle> candidates)
    {
        lock (_lock)
        {
            return _byLabel.ReadHandles(Hash(label), after, candidates);
        }
    }

    private void RemoveFromAll(HsmObject item)
    {
        _all.Remove(key: 0, item.Handle);
        _byClass.Remove((ulong)item.Class, item.Handle);
        _byLabel.Remove(Hash(item.Attributes.Get(AttributeType.Label)), item.Handle);
        _byId.Remove(Hash(item.Attributes.Get(AttributeType.Id)), item.Handle);
    }

    // Chooses the index, and the key in it, that probably yields the fewest candidates.
    private (OrderedIndex Index, ulong Key) ChooseIndex(Template query)
    {
        bool useLabel = query.TryGet(AttributeType.Label, out ReadOnlyMemory<byte> labelValue);
        bool hasId = query.TryGet(AttributeType.Id, out ReadOnlyMemory<byte> idValue);
        if (useLabel && hasId)
        {
            // Either attribute can be the same for many keys. Use the label if it has few candidates, else the id.
            Span<ObjectHandle> probe = stackalloc ObjectHandle[32];
            useLabel = _byLabel.ReadHandles(Hash(labelValue.Span), ObjectHandle.None, probe) < probe.Length;
        }

        if (useLabel || hasId)
        {
            return useLabel ? (_byLabel, Hash(labelValue.Span)) : (_byId, Hash(idValue.Span));
        }

        return query.Class is { } objectClass ? (_byClass, (ulong)objectClass) : (_all, 0UL);
    }

    // FNV-1a. A collision only causes an additional comparison, and users could slow down only their own searches.
    private static ulong Hash(ReadOnlySpan<byte> bytes)
    {
        ulong hash = 14695981039346656037;
        foreach (byte b in bytes)
        {
            hash = (hash ^ b) * 1099511628211;
        }

        return hash;
    }
}
