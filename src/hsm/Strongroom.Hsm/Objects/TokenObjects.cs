using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// The cluster's token objects in memory, by handle and by the groups of users that can see them. Changed only when commits are applied,
/// one change at a time. Read by every thread.
/// </summary>
internal sealed class TokenObjects
{
    private readonly ConcurrentDictionary<ObjectHandle, HsmObject> _byHandle = new();
    private readonly ConcurrentDictionary<Viewer, ObjectIndex> _indexes = new();
    private readonly ConcurrentDictionary<UserId, int> _owned = new();
    private readonly ModulusIndex _byModulus = new();
    private long _count;

    // Replaced as a whole by the thread that applies commits.
    private volatile HsmObject[] _trustedKeys = [];

    public KeysInUse InUse { get; } = new();

    public KeyUseTimes LastUses { get; } = new();

    public KeysWithoutId WithoutId { get; } = new();

    public long Count => Interlocked.Read(ref _count);

    public IEnumerable<ObjectHandle> Handles => _byHandle.Keys;

    /// <summary>The AES keys and public RSA keys that an admin has marked as trusted.</summary>
    public HsmObject[] TrustedKeys => _trustedKeys;

    public bool TryGet(ObjectHandle handle, [NotNullWhen(true)] out HsmObject? item) => _byHandle.TryGetValue(handle, out item);

    public HsmObject? Find(ObjectHandle handle) => _byHandle.GetValueOrDefault(handle);

    /// <summary>Returns the private RSA keys that have this key's modulus. It does not scan the objects.</summary>
    public IEnumerable<HsmObject> PrivateHalvesOf(HsmObject key) =>
        _byModulus.Find(key).Select(Find).OfType<HsmObject>().Where(other => other.IsPrivateHalfOf(key));

    /// <summary>Returns the keys that can reverse a wrap by this key: the secret key itself, or its stored private halves.</summary>
    public HsmObject[] UnwrappingKeysOf(HsmObject key) => key.Class == ObjectClass.SecretKey ? [key] : [.. PrivateHalvesOf(key)];

    /// <summary>Counts the keys that were written after a commit. It scans all objects of the cluster.</summary>
    public long CountKeysAfter(ulong sequence) => _byHandle.LongCount(item => item.Value.IsKey && item.Value.Version > sequence);

    public int CountOwnedBy(UserId user) => _owned.GetValueOrDefault(user);

    /// <summary>Returns the handles of the objects that a user owns. It scans all objects of the cluster.</summary>
    public IEnumerable<ObjectHandle> HandlesOf(UserId user) => _byHandle.Values.Where(item => item.Owner == user).Select(item => item.Handle);

    /// <summary>Returns the index of the objects that a viewer can see, or null if there are none.</summary>
    public ObjectIndex? IndexOf(Viewer viewer) => _indexes.GetValueOrDefault(viewer);

    /// <summary>
    /// Whether a new key has the same class, type and label as a key of its owner. For an imported key, only a key that also has the same
    /// id and the same public value or check value counts.
    /// </summary>
    public bool HasKeyWithSameLabel(HsmObject key)
    {
        AttributeType[] compared = key.Has(ObjectFlags.Local)
            ? [AttributeType.Label]
            : [AttributeType.Label, AttributeType.Id, AttributeType.Modulus, AttributeType.EcPoint, AttributeType.CheckValue];
        ReadOnlySpan<byte> label = key.Attributes.Get(AttributeType.Label);
        ObjectIndex? owned = IndexOf(new Viewer(key.Class == ObjectClass.PublicKey ? Viewer.Kind.OwnerOfPublic : Viewer.Kind.Owner, key.Owner));

        // Read one candidate at a time. Each read continues after the previous candidate, and overwrites it.
        Span<ObjectHandle> candidate = [ObjectHandle.None];
        while (owned?.ReadLabelCandidates(label, after: candidate[0], candidate) == 1)
        {
            HsmObject? other = Find(candidate[0]);
            bool isSameKind = other?.Class == key.Class && other.KeyType == key.KeyType;
            if (isSameKind && Array.TrueForAll(compared, type => other!.Attributes.Get(type).SequenceEqual(key.Attributes.Get(type))))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns indexes that together list each object once.</summary>
    public IEnumerable<ObjectIndex> AllIndexes() =>
        _indexes.Where(index => index.Key.Who is Viewer.Kind.Everyone or Viewer.Kind.CryptoUsers or Viewer.Kind.Owner).Select(index => index.Value);

    public void Put(HsmObject item)
    {
        HsmObject? old = _byHandle.GetValueOrDefault(item.Handle);
        ReplaceTrusted(old, item);
        WithoutId.Replace(old, item);
        _byHandle[item.Handle] = item;
        _byModulus.Add(item);
        if (old?.Owner != item.Owner)
        {
            ChangeCount(item.Owner, 1);
            if (old is not null)
            {
                ChangeCount(old.Owner, -1);
            }
        }

        // Update each current viewer's index, and take that viewer out of formerViewers. The rest have lost access.
        List<Viewer> formerViewers = old is null ? [] : [.. Viewer.ViewersOf(old)];
        foreach (Viewer viewer in Viewer.ViewersOf(item))
        {
            bool sawOldVersion = formerViewers.Remove(viewer);
            _indexes.GetOrAdd(viewer, _ => new ObjectIndex()).Put(sawOldVersion ? old : null, item);
        }

        foreach (Viewer viewer in formerViewers)
        {
            _indexes.GetValueOrDefault(viewer)?.Remove(old!);
        }
    }

    public void Remove(ObjectHandle handle)
    {
        LastUses.Forget(handle);
        if (_byHandle.TryGetValue(handle, out HsmObject? item))
        {
            InUse.KeepLastState(item);
            _byHandle.TryRemove(handle, out _);
            _byModulus.Remove(item);
            ReplaceTrusted(item, item: null);
            WithoutId.Replace(item, item: null);
            foreach (Viewer viewer in Viewer.ViewersOf(item))
            {
                _indexes.GetValueOrDefault(viewer)?.Remove(item);
            }

            ChangeCount(item.Owner, -1);
        }
    }

    private static bool IsTrusted([NotNullWhen(true)] HsmObject? item) => item is { KeyType: KeyType.Aes or KeyType.Rsa } && item.Has(ObjectFlags.Trusted);

    // Updates the list of trusted keys. `old` is null if the object is new. `item` is null if the object is removed.
    private void ReplaceTrusted(HsmObject? old, HsmObject? item)
    {
        if (IsTrusted(old) || IsTrusted(item))
        {
            IEnumerable<HsmObject> others = _trustedKeys.Where(key => key.Handle != old?.Handle);
            _trustedKeys = IsTrusted(item) ? [.. others, item] : [.. others];
        }
    }

    private void ChangeCount(UserId owner, int by)
    {
        Interlocked.Add(ref _count, by);
        _owned.AddOrUpdate(owner, by, (_, count) => count + by);
    }
}
