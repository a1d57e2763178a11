using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Runtime.CompilerServices;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

/// <summary>Reads a backup. The header is readable at once, but items and records need the root of trust.</summary>
internal sealed class BackupReader : IDisposable
{
    /// <summary>The cluster's key pair in PKCS#8.</summary>
    public const string TlsKey = "cluster-tls-key";

    /// <summary>The cluster keys of all epochs, in the same format as in the state directory.</summary>
    public const string ClusterKey = "cluster-key";

    /// <summary>The cluster's certificate from the customer's CA, in PEM.</summary>
    public const string Certificate = "cluster.crt";

    /// <summary>The customer's CA in PEM.</summary>
    public const string TrustAnchor = "customerCA.crt";

    /// <summary>The keys of the KMS's token epochs, as in the state directory. Only from backup format 2 on.</summary>
    public const string TokenKeys = "kms-keys";

    // The longest frame contains 512 KiB of records and then a record of 1.5 MB, plus the overhead of CBOR.
    private const int MaxFrameLength = 4 << 20;

    private readonly FileStream _file;
    private readonly string _path;
    private readonly byte[] _sealedKey;
    private readonly Dictionary<string, byte[]> _items = [];
    private readonly long _firstPagePosition;

    private BackupReader(string path, FileStream file)
    {
        _path = path;
        _file = file;
        Header = BackupHeader.Parse(ReadLine(), path);
        Opener = ReadFrame();
        _sealedKey = ReadFrame();
        foreach (var item in PresentItems)
        {
            _items[item] = ReadFrame();
        }

        _firstPagePosition = file.Position;
    }

    /// <summary>The items that every backup has, in their order.</summary>
    public static IReadOnlyList<string> Items { get; } = [TlsKey, ClusterKey, Certificate, TrustAnchor];

    /// <summary>The first line of the backup. It is not authenticated until <see cref="TryOpen"/> succeeds.</summary>
    public BackupHeader Header { get; }

    /// <summary>The data from which the root of trust can be opened with its passphrase or key file.</summary>
    public byte[] Opener { get; }

    public IReadOnlyList<string> PresentItems => Header.HasTokenKeys ? [.. Items, TokenKeys] : Items;

    /// <exception cref="StateException">There is no backup, or it is incomplete.</exception>
    public static BackupReader Open(string path)
    {
        FileStream? file = null;
        try
        {
            file = File.OpenRead(path);
            return new BackupReader(path, file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StateException)
        {
            file?.Dispose();
            throw e is StateException ? e : new StateException($"{path} can't be read: {e.Message}", e);
        }
    }

    /// <summary>Opens the backup's key with the root of trust. Returns null if the backup was made with another root of trust.</summary>
    public BackupSeal? TryOpen(RootKey root) => BackupSeal.TryOpen(root, Header, Opener, _sealedKey);

    /// <summary>Opens one of the <see cref="Items"/>. The caller must dispose it.</summary>
    /// <exception cref="StateException">The item was changed.</exception>
    public SecretBuffer OpenItem(BackupSeal seal, string item) => seal.TryOpenItem(item, _items[item]) ?? throw Damaged($"its item {item} was changed");

    /// <summary>Returns the records in pages. The file is read and checked to its end.</summary>
    /// <param name="kind"><see cref="BackupSeal.Page"/> (cluster) or <see cref="BackupSeal.KmsPage"/> (KMS).</param>
    /// <exception cref="StateException">A page was changed, moved or removed, or the file is incomplete.</exception>
    public async IAsyncEnumerable<IReadOnlyList<StoredRecord>> ReadAsync(BackupSeal seal, byte kind, [EnumeratorCancellation] CancellationToken cancel)
    {
        foreach (var page in ReadPages(seal, kind))
        {
            cancel.ThrowIfCancellationRequested();
            yield return ParseRecords(page);
        }
    }

    /// <summary>Returns the files in parts. The parts of a file follow each other.</summary>
    /// <exception cref="StateException">See <see cref="ReadAsync"/>.</exception>
    public IEnumerable<(string Name, byte[] Part)> ReadFiles(BackupSeal seal) => ReadPages(seal, BackupSeal.FilePart).Select(ParseFilePart);

    public void Dispose() => _file.Dispose();

    // Authenticates every page up to the end frame, and yields those of the wanted kind.
    private IEnumerable<byte[]> ReadPages(BackupSeal seal, byte wanted)
    {
        _file.Position = _firstPagePosition;
        for (ulong number = 0; ; number++)
        {
            var frame = ReadFrame(); // One byte for the kind, and then the encrypted page.
            var kind = frame.Length > 0 ? frame[0] : (byte)0;
            var page = frame.Length > 0 ? seal.TryOpenPage(kind, number, frame.AsSpan(1)) : null;
            if (page is null || kind is not (BackupSeal.Page or BackupSeal.End or BackupSeal.KmsPage or BackupSeal.FilePart))
            {
                throw Damaged($"its page {number} was changed or is not in its place");
            }

            if (kind == BackupSeal.End)
            {
                if (_file.Position != _file.Length)
                {
                    throw Damaged("it has extra data after its end");
                }

                yield break;
            }

            if (kind == wanted)
            {
                yield return page;
            }
        }
    }

    private (string Name, byte[] Part) ParseFilePart(byte[] page)
    {
        try
        {
            var reader = new CborReader(page, CborConformanceMode.Canonical);
            reader.ReadStartArray();
            return (reader.ReadTextString(), reader.ReadByteString());
        }
        catch (Exception e) when (e is CborContentException or InvalidOperationException)
        {
            throw Damaged($"a page is not a valid part of a file ({e.Message})");
        }
    }

    private List<StoredRecord> ParseRecords(byte[] page)
    {
        try
        {
            var reader = new CborReader(page, CborConformanceMode.Canonical);
            var count = (reader.ReadStartArray() ?? 0) / 2; // Each record is two items: its path and its content.
            var records = new List<StoredRecord>();
            for (var i = 0; i < count; i++)
            {
                // A backup has no revisions, so each record gets revision 1.
                records.Add(new StoredRecord(reader.ReadTextString(), reader.ReadByteString(), new Revision(1)));
            }

            return records;
        }
        catch (Exception e) when (e is CborContentException or InvalidOperationException)
        {
            throw Damaged($"a page has no valid records ({e.Message})");
        }
    }

    private ReadOnlySpan<byte> ReadLine()
    {
        var line = new byte[BackupHeader.MaxLength];
        for (var length = 0; length < line.Length; length++)
        {
            var next = _file.ReadByte();
            if (next is '\n' or < 0)
            {
                return line.AsSpan(0, length);
            }

            line[length] = (byte)next;
        }

        return line;
    }

    private byte[] ReadFrame()
    {
        Span<byte> prefix = stackalloc byte[sizeof(int)];
        if (_file.ReadAtLeast(prefix, prefix.Length, throwOnEndOfStream: false) < prefix.Length)
        {
            throw Damaged("it is cut short");
        }

        var length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if (length is < 0 or > MaxFrameLength)
        {
            throw Damaged("a length in it was changed");
        }

        if (length > _file.Length - _file.Position)
        {
            throw Damaged("it is cut short");
        }

        var bytes = new byte[length];
        _file.ReadExactly(bytes);
        return bytes;
    }

    private StateException Damaged(string problem) => new($"{_path}: {problem}");
}
