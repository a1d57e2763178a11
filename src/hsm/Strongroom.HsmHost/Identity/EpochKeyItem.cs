using System.Buffers.Binary;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Identity;

/// <summary>The encrypted cluster keys of an HSM or backup: pairs of 8-byte epoch and key, oldest first.</summary>
internal static class EpochKeyItem
{
    public const string Name = "cluster-key.sealed";

    private const ulong FirstEpoch = 1;
    private const int EntrySize = sizeof(ulong) + ClusterKeys.KeyLength;

    /// <summary>Generates the key of a new cluster's first epoch.</summary>
    public static void GenerateAndStore(StateDirectory state, RootKey root)
    {
        using var record = SecretBuffer.Random(EntrySize);
        BinaryPrimitives.WriteUInt64BigEndian(record.Span, FirstEpoch);
        state.WriteSealed(root, Name, record.Span);
    }

    /// <summary>Replaces the keys if they differ. Throws if the file is missing, so an erased HSM stays so.</summary>
    public static void Replace(StateDirectory state, RootKey root, ReadOnlySpan<byte> keys)
    {
        using var before = state.ReadSealed(root, Name);
        if (!keys.SequenceEqual(before.Span))
        {
            state.WriteSealed(root, Name, keys);
        }
    }

    /// <exception cref="StateException">The item is missing or was changed.</exception>
    public static ClusterKeys Read(StateDirectory state, RootKey root, StoreClusterId cluster) => Read(state.ReadSealed(root, Name), cluster, state.File(Name));

    /// <summary>Parses the pairs of epoch and key, and disposes <paramref name="storedKeys"/>.</summary>
    public static ClusterKeys Read(SecretBuffer storedKeys, StoreClusterId cluster, string path)
    {
        using var record = storedKeys;
        if (record.Length == 0 || record.Length % EntrySize != 0)
        {
            throw new StateException($"{path} has {record.Length} bytes, not a multiple of {EntrySize}");
        }

        var keys = new ClusterKeys(cluster);
        for (var offset = 0; offset < record.Length; offset += EntrySize)
        {
            var epoch = BinaryPrimitives.ReadUInt64BigEndian(record.Span[offset..]);
            keys.Add(epoch, SecretBuffer.CopyOf(record.Span.Slice(offset + sizeof(ulong), ClusterKeys.KeyLength)));
        }

        return keys;
    }
}
