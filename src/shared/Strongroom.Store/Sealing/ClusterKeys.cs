using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Strongroom.Crypto;

namespace Strongroom.Store.Sealing;

/// <summary>
/// The keys of a cluster, one of 256 bits for each epoch, and the keys derived from them. A cluster key itself never encrypts anything.
/// A subkey is HKDF-SHA-256 (RFC 5869) of the epoch's key. The salt is the cluster's id. The info is "strongroom v1" 0 purpose 0 epoch (8
/// bytes, big-endian) writer (16 bytes; zero if there is none).
/// </summary>
public sealed class ClusterKeys(StoreClusterId cluster) : IDisposable
{
    /// <summary>Length of a cluster key and of every subkey, in bytes.</summary>
    public const int KeyLength = 32;

    // Every thread may read or add an epoch. _dropLock keeps a key from being wiped during a derivation.
    private readonly ConcurrentDictionary<ulong, SecretBuffer> _epochs = new();
    private readonly Lock _dropLock = new();
    private ulong _currentEpoch;

    /// <summary>Raised after keys were dropped, so that their subkeys are wiped too.</summary>
    internal event Action? Dropped;

    public StoreClusterId Cluster { get; } = cluster;

    /// <summary>Called when the key of an epoch is needed but missing. It may block, and may add the key.</summary>
    public Action<ulong>? FetchMissing { get; init; }

    /// <summary>The epoch that encrypts new records. It is the highest one that was added; 0 before the first.</summary>
    public ulong CurrentEpoch => Volatile.Read(ref _currentEpoch);

    /// <summary>The oldest epoch whose key is present; 0 if there is none.</summary>
    public ulong OldestEpoch => _epochs.Keys.DefaultIfEmpty().Min();

    public int Count => _epochs.Count;

    /// <summary>Adds the key of an epoch, and takes ownership of it. Epochs count from 1.</summary>
    public void Add(ulong epoch, SecretBuffer key)
    {
        ArgumentOutOfRangeException.ThrowIfZero(epoch);
        ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, KeyLength);
        if (!_epochs.TryAdd(epoch, key))
        {
            throw new ArgumentException($"The key of epoch {epoch} was already added.", nameof(epoch));
        }
        Volatile.Write(ref _currentEpoch, Math.Max(CurrentEpoch, epoch));
    }

    public bool Has(ulong epoch) => _epochs.ContainsKey(epoch);

    /// <summary>Wipes the keys of all earlier epochs, and the subkeys that were cached for them. The caller must know that nothing needs them.</summary>
    public void DropBefore(ulong epoch)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(epoch, CurrentEpoch);
        lock (_dropLock)
        {
            foreach (var old in _epochs.Keys)
            {
                if (old < epoch && _epochs.TryRemove(old, out var key))
                {
                    key.Dispose();
                }
            }
        }
        Dropped?.Invoke();
    }

    /// <summary>Exports the keys of this and all later epochs, oldest first. The caller must dispose the result.</summary>
    /// <returns>For each epoch, its number (8 bytes, big-endian) and then its key.</returns>
    public SecretBuffer Export(ulong from)
    {
        using var held = _dropLock.EnterScope();
        ulong[] epochs = [.. _epochs.Keys.Where(epoch => epoch >= from).Order()];
        using var exported = SecretBuffer.Allocate(epochs.Length * (sizeof(ulong) + KeyLength));
        var rest = exported.Span;
        foreach (var epoch in epochs)
        {
            BinaryPrimitives.WriteUInt64BigEndian(rest, epoch);
            _epochs[epoch].Span.CopyTo(rest[sizeof(ulong)..]);
            rest = rest[(sizeof(ulong) + KeyLength)..];
        }
        return exported.Move();
    }

    /// <summary>Derives a subkey. The caller must dispose it.</summary>
    /// <param name="purpose">A short name in ASCII: "record", "head", "sum", "key", "ticket"…</param>
    /// <param name="writer">Omit it for keys that do not encrypt.</param>
    /// <exception cref="UnknownEpochException">This HSM has not received the epoch's key yet, or the key was destroyed.</exception>
    public SecretBuffer Derive(string purpose, ulong epoch, WriterId writer = default)
    {
        if (FetchMissing is not null && !Has(epoch))
        {
            FetchMissing(epoch);
        }
        using var held = _dropLock.EnterScope();
        if (!_epochs.TryGetValue(epoch, out var epochKey))
        {
            throw new UnknownEpochException(epoch, isDestroyed: epoch > 0 && epoch < OldestEpoch);
        }
        Span<byte> salt = stackalloc byte[64];
        salt = salt[..Encoding.UTF8.GetBytes(Cluster.Value, salt)];
        Span<byte> info = stackalloc byte[128]; // prefix, purpose, 0, epoch (8 bytes), writer
        var prefix = "strongroom v1\0"u8;
        prefix.CopyTo(info);
        var length = prefix.Length + Encoding.ASCII.GetBytes(purpose, info[prefix.Length..64]);
        info[length++] = 0;
        BinaryPrimitives.WriteUInt64BigEndian(info[length..], epoch);
        writer.Write(info[(length + 8)..]);
        return Hkdf.DeriveKey(epochKey.Span, salt, info[..(length + 8 + WriterId.Length)], KeyLength);
    }

    public void Dispose()
    {
        foreach (var key in _epochs.Values)
        {
            key.Dispose();
        }
        _epochs.Clear();
    }
}
