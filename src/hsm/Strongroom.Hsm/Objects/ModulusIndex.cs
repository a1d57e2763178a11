using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Strongroom.Hsm.Objects;

/// <summary>The handles of private RSA keys, by a hash of their modulus. One thread changes it, and every thread reads it.</summary>
internal sealed class ModulusIndex
{
    private readonly ConcurrentDictionary<int, ImmutableHashSet<ObjectHandle>> _byHash = new();

    /// <summary>Returns the private keys that may have this key's modulus. The caller must compare it, because hashes can collide.</summary>
    public ImmutableHashSet<ObjectHandle> Find(HsmObject key) => _byHash.GetValueOrDefault(HashOf(key)) ?? [];

    public void Add(HsmObject item)
    {
        if (IsIndexed(item))
        {
            _byHash[HashOf(item)] = Find(item).Add(item.Handle);
        }
    }

    public void Remove(HsmObject item)
    {
        if (!IsIndexed(item))
        {
            return;
        }

        ImmutableHashSet<ObjectHandle> rest = Find(item).Remove(item.Handle);
        if (rest.IsEmpty)
        {
            _byHash.TryRemove(HashOf(item), out _);
        }
        else
        {
            _byHash[HashOf(item)] = rest;
        }
    }

    private static bool IsIndexed(HsmObject item) => item is { Class: ObjectClass.PrivateKey, KeyType: KeyType.Rsa };

    private static int HashOf(HsmObject key)
    {
        var hash = default(HashCode);
        hash.AddBytes(key.Attributes.Get(AttributeType.Modulus).TrimStart((byte)0));
        return hash.ToHashCode();
    }
}
