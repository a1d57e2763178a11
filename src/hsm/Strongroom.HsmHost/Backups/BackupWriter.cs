using System.Buffers.Binary;
using System.Formats.Cbor;
using Strongroom.Files;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

/// <summary>
/// Writes a backup. It consists of the header line and frames. Each frame is a 4-byte big-endian length and that many bytes. The frames
/// are, in this order:
/// 1. the data to open the root of trust, the encrypted key, and the cluster's items (<see cref="BackupReader.Items"/>);
/// 2. the KMS's files and pages of its records, and then pages of the cluster's records;
/// 3. the end.
/// From the second group on, each frame begins with a byte for its type. The file gets its final name only when it is complete and safely
/// on disk.
/// </summary>
internal sealed class BackupWriter : IDisposable
{
    // A page is written when its records have this many bytes. A single record has at most 1.5 MB (StoreLimits).
    private const int PageBytes = 512 * 1024;

    private readonly string _path;
    private readonly FileStream _file;
    private readonly BackupSeal _seal;
    private readonly List<StoredRecord> _page = [];
    private byte _kind;
    private int _pageBytes;
    private ulong _nextPageNumber;
    private bool _finished;

    /// <exception cref="StateException">The file already exists or can't be written.</exception>
    public BackupWriter(string path, BackupHeader header, byte[] opener, byte[] sealedKey, BackupSeal seal)
    {
        _path = path;
        _seal = seal;
        if (File.Exists(path))
        {
            throw new StateException($"{path} already exists; a backup never overwrites a file");
        }

        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            BufferSize = 1 << 16,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        _file = new FileStream(DraftPath, options);
        _file.Write(header.Encode());
        WriteFrame(opener);
        WriteFrame(sealedKey);
    }

    /// <summary>The number of records written so far, including those of the KMS.</summary>
    public ulong Records { get; private set; }

    private string DraftPath => _path + ".new";

    /// <summary>Writes an item, in the order of <see cref="BackupReader.Items"/>.</summary>
    public void WriteItem(string item, ReadOnlySpan<byte> plaintext) => WriteFrame(_seal.SealItem(item, plaintext));

    /// <summary>Writes a file in page-sized parts. An empty file gets one empty part.</summary>
    public void WriteFile(string name, ReadOnlySpan<byte> content)
    {
        do
        {
            var part = content[..Math.Min(content.Length, PageBytes)];
            var cbor = new CborWriter(CborConformanceMode.Canonical);
            cbor.WriteStartArray(2);
            cbor.WriteTextString(name);
            cbor.WriteByteString(part);
            cbor.WriteEndArray();
            WritePage(BackupSeal.FilePart, cbor.Encode());
            content = content[part.Length..];
        } while (content.Length > 0);
    }

    /// <param name="kind">The type of the records, see <see cref="BackupReader.ReadAsync"/>.</param>
    public void WriteRecords(IReadOnlyList<StoredRecord> records, byte kind)
    {
        if (kind != _kind)
        {
            FlushPage();
            _kind = kind;
        }

        foreach (var record in records)
        {
            _page.Add(record);
            _pageBytes += record.Path.Length + record.Value.Length;
            if (_pageBytes >= PageBytes)
            {
                FlushPage();
            }
        }

        Records += (ulong)records.Count;
    }

    /// <summary>Completes the file and writes it to disk. <see cref="Keep"/> then gives it its final name.</summary>
    /// <returns>The temporary path of the file.</returns>
    public string Finish()
    {
        FlushPage();
        WritePage(BackupSeal.End, []);
        _file.Flush();
        DiskSync.File(_file.SafeFileHandle, _path);
        _file.Dispose();
        return DraftPath;
    }

    /// <summary>Gives the complete and verified file its final name.</summary>
    public void Keep()
    {
        File.Move(DraftPath, _path);
        DiskSync.DirectoryOf(_path);
        _finished = true;
    }

    public void Dispose()
    {
        _file.Dispose();
        if (!_finished)
        {
            File.Delete(DraftPath);
        }
    }

    private void FlushPage()
    {
        if (_page.Count == 0)
        {
            return;
        }

        var cbor = new CborWriter(CborConformanceMode.Canonical);
        cbor.WriteStartArray(2 * _page.Count);
        foreach (var record in _page)
        {
            cbor.WriteTextString(record.Path);
            cbor.WriteByteString(record.Value.Span);
        }

        cbor.WriteEndArray();
        WritePage(_kind, cbor.Encode());
        _page.Clear();
        _pageBytes = 0;
    }

    private void WritePage(byte kind, ReadOnlySpan<byte> plaintext) => WriteFrame([kind, .. _seal.SealPage(kind, _nextPageNumber++, plaintext)]);

    private void WriteFrame(ReadOnlySpan<byte> bytes)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, bytes.Length);
        _file.Write(length);
        _file.Write(bytes);
    }
}
