using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Strongroom.Crypto;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Heads;

/// <summary>
/// Computes the tags of the records. A head contains their sum. A tag is the HMAC-SHA-256 of the length of the path (2 bytes), the path,
/// the version (8 bytes) and the encrypted bytes. Its key is derived for the purpose "sum" from the cluster key that encrypts the record. So
/// a new epoch does not change the tags of records that are not re-encrypted yet.
/// </summary>
internal sealed class RecordTags(ClusterKeys keys) : IDisposable
{
    private readonly ConcurrentDictionary<ulong, SecretBuffer> _tagKeys = new();

    public ContentSum Compute(string path, ulong version, ulong epoch, ReadOnlySpan<byte> sealedBytes, ReusedContexts? contexts = null)
    {
        Span<byte> header = stackalloc byte[sizeof(ushort) + StoreLimits.PathLength + sizeof(ulong)];
        var pathLength = Encoding.ASCII.GetBytes(path, header[sizeof(ushort)..]);
        BinaryPrimitives.WriteUInt16BigEndian(header, (ushort)pathLength);
        var pathEnd = sizeof(ushort) + pathLength;
        BinaryPrimitives.WriteUInt64BigEndian(header[pathEnd..], version);
        Span<byte> tag = stackalloc byte[HmacSha256.Size];
        using var ownContexts = contexts is null ? new ReusedContexts() : null;
        var mac = (contexts ?? ownContexts!).StartHmac(GetOrDeriveKey(epoch).Span);
        mac.Update(header[..(pathEnd + sizeof(ulong))]);
        mac.Update(sealedBytes);
        mac.Finish(tag);
        return ContentSum.Read(tag);
    }

    /// <summary>Wipes the keys of dropped epochs. No record of these epochs exists, so no tag is being computed with them.</summary>
    public void WipeDropped()
    {
        foreach (var epoch in _tagKeys.Keys)
        {
            if (!keys.Has(epoch) && _tagKeys.TryRemove(epoch, out var key))
            {
                key.Dispose();
            }
        }
    }

    public void Dispose()
    {
        foreach (var key in _tagKeys.Values)
        {
            key.Dispose();
        }
        _tagKeys.Clear();
    }

    private SecretBuffer GetOrDeriveKey(ulong epoch)
    {
        if (_tagKeys.TryGetValue(epoch, out var key))
        {
            return key;
        }
        key = keys.Derive("sum", epoch);
        var cached = _tagKeys.GetOrAdd(epoch, key);
        if (!ReferenceEquals(cached, key)) // Another thread was faster.
        {
            key.Dispose();
        }
        return cached;
    }
}
