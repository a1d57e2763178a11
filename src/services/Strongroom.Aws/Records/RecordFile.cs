using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Strongroom.Aws.Identities;
using Strongroom.Files;

namespace Strongroom.Aws.Records;

/// <summary>
/// The file with this machine's <see cref="LocalRecords"/>, which several processes read and change. It consists of frames: a length, and content that is
/// encrypted under the root.key beside the file. The first frame has all records, and each further frame has one change. So a change takes the same time
/// however many records there are. A small file is always replaced as a whole.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class RecordFile(string folder)
{
    public const string Name = "records.sealed";

    private const int SmallFile = 256 << 10;
    private const int MarkSize = sizeof(int) + ServerRoot.HeaderSize; // Its salt and nonce are random, so the mark identifies the file.
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _root = Path.Combine(folder, "root.key");

    // The file as it was last read or written: its first bytes, the end of its last complete frame, and its content.
    private (byte[] Mark, long End, LocalRecords Records)? _last;

    public string FullName { get; } = Path.Combine(folder, Name);

    /// <summary>Lets only one process at a time change the file.</summary>
    public IDisposable Lock()
    {
        Directory.CreateDirectory(folder, OwnerOnly | UnixFileMode.UserExecute);
        return FileLock.Take(FullName + ".lock");
    }

    public ServerRoot OpenRoot() => File.Exists(FullName) ? ServerRoot.Open(_root) : ServerRoot.OpenOrCreate(_root);

    /// <summary>Reads the frames that are new since the last call. Returns null if there is no file.</summary>
    /// <exception cref="IdentityException">The file can't be read, or was changed.</exception>
    public LocalRecords? Read()
    {
        // Avoid the costly exception for a missing file. Even an idle server calls this several times a second.
        if (_last is null && !Path.Exists(FullName) && !Path.Exists(_root))
        {
            return null;
        }

        try
        {
            using var file = File.OpenHandle(FullName, share: FileShare.ReadWrite | FileShare.Delete);
            var mark = ReadAt(file, 0, MarkSize);
            var length = RandomAccess.GetLength(file);

            // Continue after the last known frame, unless the file was replaced or shortened.
            var isSameFile = _last is { } last && mark.AsSpan().SequenceEqual(last.Mark) && last.End <= length;
            var unchanged = isSameFile ? _last : null;
            var end = unchanged?.End ?? 0;
            var records = unchanged?.Records ?? LocalRecords.Empty;

            // The first frame is read even from an empty file, so that ReadFrame reports the damage.
            while ((end == 0 || end < length) && ReadFrame(file, mark, end, length) is { } frame)
            {
                end = frame.End;
                records = RecordFrame.Read(records, frame.Content, FullName);
            }

            _last = (mark, end, records);
            return records;
        }
        catch (Exception none) when (none is FileNotFoundException or DirectoryNotFoundException)
        {
            _last = null;
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IdentityException($"{FullName} can't be read: {error.Message}", error);
        }
    }

    /// <summary>Stores new content durably. The caller must have called <see cref="Lock"/>, and then <see cref="Read"/>.</summary>
    public void Write(LocalRecords records)
    {
        using var root = OpenRoot();

        // Append to a large file until it is twice as long as its first frame. Otherwise replace the file.
        // `mark` is the file's first bytes. They begin with the length of the first frame.
        static long FirstFrameLength(byte[] firstBytes) => BinaryPrimitives.ReadInt32BigEndian(firstBytes);
        if (_last is (var mark, var end, var before) && end > SmallFile && end < 2 * FirstFrameLength(mark))
        {
            var change = WithLengthPrefix(root.Seal(PurposeOf(mark, end), RecordFrame.Write(before, records)));
            using var file = File.OpenHandle(FullName, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            RandomAccess.SetLength(file, end); // An interrupted write may have left a part of a frame.
            RandomAccess.Write(file, change, end);
            DiskSync.File(file, FullName);
            _last = (mark, end + change.Length, records);
            return;
        }

        var all = WithLengthPrefix(root.Seal(PurposeOf([], 0), RecordFrame.Write(LocalRecords.Empty, records)));
        DurableFile.Replace(FullName, all, OwnerOnly);
        _last = (all[..MarkSize], all.Length, records);
    }

    /// <summary>Renames a file that can't be read. The caller must have called <see cref="Lock"/>.</summary>
    public void SetAside() => DurableFile.Rename(FullName, FullName + ".damaged");

    // A frame is encrypted for its file and offset, so it can't be moved to another place or file.
    private static string PurposeOf(byte[] mark, long offset) => offset == 0 ? "records" : $"records {Convert.ToHexString(mark)} {offset}";

    private static byte[] WithLengthPrefix(byte[] content)
    {
        var frame = new byte[sizeof(int) + content.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, content.Length);
        content.CopyTo(frame, sizeof(int));
        return frame;
    }

    private static byte[] ReadAt(SafeFileHandle file, long offset, int length)
    {
        var bytes = new byte[length];
        var read = RandomAccess.Read(file, bytes, offset);
        return read == length ? bytes : bytes[..read];
    }

    // Returns null if the last frame is incomplete. Another process is writing it, or that write was interrupted.
    // An incomplete first frame throws instead.
    private (byte[] Content, long End)? ReadFrame(SafeFileHandle file, byte[] mark, long offset, long fileLength)
    {
        var length = ReadAt(file, offset, sizeof(int)) is { Length: sizeof(int) } head ? BinaryPrimitives.ReadInt32BigEndian(head) : 0;
        var end = offset + sizeof(int) + length;
        var isComplete = length > 0 && end <= fileLength;
        using var root = ServerRoot.Open(_root);
        if (isComplete && root.Open(PurposeOf(mark, offset), ReadAt(file, offset + sizeof(int), length)) is { } content)
        {
            return (content, end);
        }

        var isLast = !isComplete || end == fileLength;
        if (offset > 0 && isLast)
        {
            return null;
        }

        throw new IdentityException($"{FullName} can't be decrypted: it was changed, or does not belong to the root.key in the same folder.");
    }
}
