using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using Strongroom.Crypto;

namespace Strongroom.Store.Sealing;

/// <summary>
/// Encrypts and decrypts data for one purpose with AES-256-GCM (SP 800-38D). Each writer has its own key. Path and version are
/// authenticated, so that nobody can replace one record with another.
/// A nonce has 96 random bits, with new random bytes from the kernel each time. SP 800-38D 8.3 allows 2^32 encryptions for each key, which
/// keeps the probability of a repeated nonce below 2^-32. We use a new writer, and so a new key, after 2^30.
/// Thread-safe.
/// </summary>
public sealed class Sealer : IDisposable
{
    /// <summary>Maximum number of encryptions with one writer's key.</summary>
    public const long SealsPerWriter = 1L << 30;

    // Locked memory is scarce, so further keys are derived for each use. Each process that has written needs one.
    private const int MaxCachedKeys = 1024;

    private readonly ClusterKeys _keys;
    private readonly string _purpose;
    private readonly ConcurrentDictionary<(ulong Epoch, WriterId Writer), SecretBuffer> _subkeys = new();

    // Replaced by the first thread that finds it used up or of another epoch. Other threads finish with the old one.
    private volatile WritingKey? _writing;

    public Sealer(ClusterKeys keys, string purpose)
    {
        _keys = keys;
        _purpose = purpose;
        keys.Dropped += WipeDropped;
    }

    /// <summary>Encrypts under the current epoch.</summary>
    /// <param name="path">The name of the content. It is authenticated, but not part of the result.</param>
    /// <param name="version">It is authenticated, and part of the result.</param>
    public byte[] Seal(string path, ulong version, ReadOnlySpan<byte> content) => Seal(_keys.CurrentEpoch, path, version, content);

    /// <summary>Encrypts under the given epoch, so that all records of a commit can have the same one.</summary>
    /// <exception cref="UnknownEpochException">This HSM does not have the key.</exception>
    public byte[] Seal(ulong epoch, string path, ulong version, ReadOnlySpan<byte> content)
    {
        var writing = CountSealAndGetWriter(epoch);
        var nonce = new byte[Aead.NonceSize];
        RandomSource.Fill(nonce);
        var ciphertext = new byte[content.Length + Aead.TagSize];
        var subkey = GetOrDeriveSubkey(writing.Epoch, writing.Writer, out var transient);
        try
        {
            Aead.Seal(subkey.Span, nonce, WriteAssociatedData(path, version, stackalloc byte[AssociatedLength]), content, ciphertext);
        }
        finally
        {
            transient?.Dispose();
            ThrowIfKeyDropped(epoch);
        }
        return new SealedRecord(writing.Epoch, writing.Writer, version, nonce, ciphertext).Encode();
    }

    /// <summary>Returns the epoch that is stated in encrypted data. This does not verify it.</summary>
    /// <exception cref="FormatException">The data has an unknown format.</exception>
    public static ulong EpochOf(ReadOnlyMemory<byte> encoded) => SealedRecord.Parse(encoded).Epoch;

    /// <summary>Returns the version of encrypted data, without authenticating it.</summary>
    public static ulong VersionOf(ReadOnlyMemory<byte> encoded) => SealedRecord.Parse(encoded).Version;

    /// <summary>Decrypts data from <see cref="Seal(string, ulong, ReadOnlySpan{byte})"/>.</summary>
    /// <exception cref="FormatException">Wrong path, or unknown format. The message says which.</exception>
    /// <exception cref="UnknownEpochException">This HSM does not have the key.</exception>
    public OpenedRecord Open(string path, ReadOnlyMemory<byte> encoded)
    {
        var record = SealedRecord.Parse(encoded);
        var content = new byte[record.Ciphertext.Length - Aead.TagSize];
        OpenInto(path, record, content);
        return new(content, record.Version, record.Epoch);
    }

    /// <summary>Decrypts a key directly into locked memory. The caller must dispose the result.</summary>
    /// <exception cref="FormatException">See <see cref="Open"/>.</exception>
    /// <exception cref="UnknownEpochException">This HSM does not have the key.</exception>
    public SecretBuffer OpenSecret(string path, ReadOnlyMemory<byte> encoded)
    {
        var record = SealedRecord.Parse(encoded);
        using var content = SecretBuffer.Allocate(record.Ciphertext.Length - Aead.TagSize);
        OpenInto(path, record, content.Span);
        return content.Move();
    }

    /// <summary>Encrypts a key again, under the current epoch. It is decrypted only into locked memory.</summary>
    /// <exception cref="FormatException">See <see cref="Open"/>.</exception>
    public byte[] Reseal(string path, ReadOnlyMemory<byte> encoded)
    {
        using var content = OpenSecret(path, encoded);
        return Seal(path, SealedRecord.Parse(encoded).Version, content.Span);
    }

    public void Dispose()
    {
        _keys.Dropped -= WipeDropped;
        foreach (var subkey in _subkeys.Values)
        {
            subkey.Dispose();
        }
        _subkeys.Clear();
    }

    // Decrypts with the reused contexts if there are any, and otherwise with new ones.
    internal void OpenInto(string path, SealedRecord record, Span<byte> content, ReusedContexts? contexts = null)
    {
        var subkey = GetOrDeriveSubkey(record.Epoch, record.Writer, out var transient);
        try
        {
            var associated = WriteAssociatedData(path, record.Version, stackalloc byte[AssociatedLength]);
            var isAuthentic = contexts?.TryOpen(subkey, record, associated, content)
                ?? Aead.TryOpen(subkey.Span, record.Nonce.Span, associated, record.Ciphertext.Span, content);
            if (!isAuthentic)
            {
                throw new FormatException("it can't be decrypted: its bytes were changed, or it was encrypted for another path, version, cluster or purpose");
            }
        }
        finally
        {
            transient?.Dispose();
            ThrowIfKeyDropped(record.Epoch);
        }
    }

    // Called after each use of a subkey. If another thread has wiped the subkey meanwhile, the result must not be used.
    private void ThrowIfKeyDropped(ulong epoch)
    {
        if (!_keys.Has(epoch))
        {
            throw new UnknownEpochException(epoch, isDestroyed: true);
        }
    }

    private void WipeDropped()
    {
        foreach (var subkeyId in _subkeys.Keys)
        {
            if (!_keys.Has(subkeyId.Epoch) && _subkeys.TryRemove(subkeyId, out var subkey))
            {
                subkey.Dispose();
            }
        }
    }

    // The authenticated data: format byte, length of the cluster id (2 bytes), cluster id, length of the path (2 bytes), path, version (8
    // bytes). With the lengths, different inputs never give the same bytes.
    private const int AssociatedLength = 1 + 2 + 64 + 2 + StoreLimits.PathLength + 8;

    private Span<byte> WriteAssociatedData(string path, ulong version, Span<byte> buffer)
    {
        buffer[0] = (byte)SealedRecord.Format;
        var length = 1 + WriteTextWithLength(buffer[1..], _keys.Cluster.Value);
        length += WriteTextWithLength(buffer[length..], path);
        BinaryPrimitives.WriteUInt64BigEndian(buffer[length..], version);
        return buffer[..(length + 8)];
    }

    private static int WriteTextWithLength(Span<byte> buffer, string text)
    {
        var length = Encoding.UTF8.GetBytes(text, buffer[2..]);
        BinaryPrimitives.WriteUInt16BigEndian(buffer, (ushort)length);
        return 2 + length;
    }

    private WritingKey CountSealAndGetWriter(ulong epoch)
    {
        var writing = _writing;
        if (writing is null || writing.Epoch != epoch || Interlocked.Increment(ref writing.Seals) > SealsPerWriter)
        {
            writing = new(epoch, WriterId.Generate());
            _writing = writing;
        }
        return writing;
    }

    // Normally the cache owns the subkey. If the cache is full, sets `transient` to it, and the caller must dispose it.
    private SecretBuffer GetOrDeriveSubkey(ulong epoch, WriterId writer, out SecretBuffer? transient)
    {
        transient = null;
        if (_subkeys.TryGetValue((epoch, writer), out var subkey))
        {
            return subkey;
        }
        subkey = _keys.Derive(_purpose, epoch, writer);
        if (_subkeys.Count >= MaxCachedKeys)
        {
            transient = subkey;
            return subkey;
        }

        var cached = _subkeys.GetOrAdd((epoch, writer), subkey);
        if (!ReferenceEquals(cached, subkey))
        {
            subkey.Dispose(); // Another thread has cached the same key first.
        }

        return cached;
    }

    private sealed class WritingKey(ulong epoch, WriterId writer)
    {
        public readonly ulong Epoch = epoch;
        public readonly WriterId Writer = writer;
        public long Seals;
    }
}
