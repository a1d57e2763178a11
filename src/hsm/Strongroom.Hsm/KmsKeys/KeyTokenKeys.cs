using System.Buffers.Binary;
using System.Collections.Immutable;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// The domain keys that this HSM has. The file contains format 1 (1 byte), and then for each epoch its number (8 bytes) and its key (32
/// bytes), oldest first.
/// </summary>
internal sealed class KeyTokenKeys : IDisposable
{
    private const byte Format = 1;
    private const int CheckSize = 16;
    private const int NumberSize = sizeof(ulong);
    private const int EntrySize = NumberSize + ClusterKeys.KeyLength;

    private readonly StoreClusterId _cluster;
    private readonly ITokenKeyFile _file;
    private readonly Lock _changing = new();

    // Written under the lock, read without it.
    private volatile Opened _opened;

    // The previous value, because a request may still be using it.
    private Opened? _replaced;

    /// <exception cref="FormatException">This version does not know the format of the file.</exception>
    public KeyTokenKeys(StoreClusterId cluster, ITokenKeyFile file)
    {
        _cluster = cluster;
        _file = file;
        using SecretBuffer? stored = file.Read();
        _opened = new Opened(cluster);
        if (stored is not null)
        {
            _opened.Add(stored.Span);
        }
    }

    /// <summary>Encrypts key tokens. Each is bound to the id of its key.</summary>
    public Sealer Tokens => _opened.Tokens;

    /// <summary>Encrypts the private keys for imports that are not complete.</summary>
    public Sealer Imports => _opened.Imports;

    /// <summary>The newest epoch whose key this HSM has; 0 if there is none.</summary>
    public ulong Newest => _opened.Keys.CurrentEpoch;

    public IEnumerable<ulong> EpochsInFile => _opened.Checks.Keys;

    public bool Has(ulong epoch) => _opened.Keys.Has(epoch);

    /// <summary>Whether this HSM has the key that the cluster uses for this epoch.</summary>
    public bool Has(ulong epoch, ReadOnlyMemory<byte> check) =>
        _opened.Checks.GetValueOrDefault(epoch) is { } ownCheck && ownCheck.AsSpan().SequenceEqual(check.Span);

    /// <summary>Returns the value that identifies this HSM's key of an epoch.</summary>
    public ReadOnlyMemory<byte> CheckValueOf(ulong epoch) => _opened.Checks[epoch];

    /// <summary>Returns a value that identifies a key without revealing anything about it.</summary>
    public static byte[] CheckValueOf(ReadOnlySpan<byte> key)
    {
        using SecretBuffer check = Hkdf.DeriveKey(key, default, "strongroom token epoch check v1"u8, CheckSize);
        return check.Span.ToArray();
    }

    /// <summary>Derives the key that encrypts the KMS's records in an epoch after the first. The caller must dispose it.</summary>
    public SecretBuffer DeriveMetadataKey(ulong epoch) => _opened.Keys.Derive("kms metadata", epoch);

    /// <summary>Stores a key, and replaces another key of the same epoch.</summary>
    public void SaveToFile(ulong epoch, ReadOnlySpan<byte> key)
    {
        using SecretBuffer entry = SecretBuffer.Allocate(1 + EntrySize);
        entry.Span[0] = Format;
        BinaryPrimitives.WriteUInt64BigEndian(entry.Span[1..], epoch);
        key.CopyTo(entry.Span[(1 + NumberSize)..]);
        SaveToFile(entry.Span);
    }

    /// <summary>Stores the keys that another HSM has sent, in the form that <see cref="ReadFile"/> returns.</summary>
    /// <exception cref="FormatException">This version does not know their format.</exception>
    public void SaveToFile(ReadOnlySpan<byte> sent)
    {
        lock (_changing)
        {
            using SecretBuffer? stored = _file.Read();
            ImmutableHashSet<ulong> replaced = [.. ReadEpochNumbers(sent)];
            RewriteFile(stored is null ? default : stored.Span, number => !replaced.Contains(number), sent);
        }
    }

    /// <summary>Destroys the keys of the epochs that match. Returns whether there were any.</summary>
    public bool Destroy(Predicate<ulong> shouldDestroy)
    {
        lock (_changing)
        {
            using SecretBuffer? stored = _file.Read();
            if (stored is null || !ReadEpochNumbers(stored.Span).Any(number => shouldDestroy(number)))
            {
                return false;
            }

            ReadOnlySpan<byte> noKeys = [Format];
            RewriteFile(stored.Span, stays: number => !shouldDestroy(number), added: noKeys);
            return true;
        }
    }

    /// <summary>Returns everything that is stored, or null if there is nothing. The caller must dispose it.</summary>
    public SecretBuffer? ReadFile() => _file.Read();

    public void Dispose()
    {
        _replaced?.Dispose();
        _opened.Dispose();
    }

    private static List<ulong> ReadEpochNumbers(ReadOnlySpan<byte> keys)
    {
        // The layout is one format byte, then entries that each begin with an epoch's number.
        if (keys.IsEmpty || keys[0] != Format || keys.Length % EntrySize != 1)
        {
            throw new FormatException("The domain keys of the KMS have a format that this version does not know.");
        }

        var numbers = new List<ulong>();
        for (int offset = 1; offset < keys.Length; offset += EntrySize)
        {
            numbers.Add(BinaryPrimitives.ReadUInt64BigEndian(keys[offset..]));
        }

        return numbers;
    }

    // Writes the key file before it uses the keys. Otherwise a crash could lose a key that already encrypts a token.
    // `stored` (may be empty) and `added` have the file's layout: one format byte, then the entries.
    private void RewriteFile(ReadOnlySpan<byte> stored, Predicate<ulong> stays, ReadOnlySpan<byte> added)
    {
        using SecretBuffer content = SecretBuffer.Allocate(Math.Max(1, stored.Length) + added.Length - 1);
        content.Span[0] = Format;
        int length = 1;
        for (int offset = 1; offset < stored.Length; offset += EntrySize)
        {
            if (stays(BinaryPrimitives.ReadUInt64BigEndian(stored[offset..])))
            {
                stored.Slice(offset, EntrySize).CopyTo(content.Span[length..]);
                length += EntrySize;
            }
        }

        added[1..].CopyTo(content.Span[length..]);
        length += added.Length - 1;
        _file.Write(content.Span[..length]);
        var opened = new Opened(_cluster);
        opened.Add(content.Span[..length]);
        _replaced?.Dispose();
        _replaced = _opened; // not disposed yet, because a request may still be using it
        _opened = opened;
    }

    /// <summary>Domain keys in locked memory, with the objects that encrypt with them.</summary>
    private sealed class Opened : IDisposable
    {
        public Opened(StoreClusterId cluster)
        {
            Keys = new ClusterKeys(cluster);
            Tokens = new Sealer(Keys, "key token");
            Imports = new Sealer(Keys, "key import");
        }

        public ClusterKeys Keys { get; }

        public Sealer Tokens { get; }

        public Sealer Imports { get; }

        public ImmutableDictionary<ulong, byte[]> Checks { get; private set; } = ImmutableDictionary<ulong, byte[]>.Empty;

        public void Add(ReadOnlySpan<byte> fileContent)
        {
            List<ulong> numbers = ReadEpochNumbers(fileContent);
            for (int i = 0; i < numbers.Count; i++)
            {
                int keyOffset = 1 + (i * EntrySize) + NumberSize; // 1: the format byte
                Add(numbers[i], fileContent.Slice(keyOffset, ClusterKeys.KeyLength));
            }
        }

        private void Add(ulong epoch, ReadOnlySpan<byte> key)
        {
            Keys.Add(epoch, SecretBuffer.CopyOf(key));
            Checks = Checks.SetItem(epoch, CheckValueOf(key));
        }

        public void Dispose()
        {
            Tokens.Dispose();
            Imports.Dispose();
            Keys.Dispose();
        }
    }
}
