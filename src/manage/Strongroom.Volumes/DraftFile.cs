using Strongroom.Files;

namespace Strongroom.Volumes;

/// <summary>
/// A new volume file, which gets its final name only when it is complete. All attempts write to the same temporary file, so the next
/// attempt replaces the rest of an interrupted one.
/// </summary>
internal sealed class DraftFile : IDisposable
{
    private readonly string _target;
    private readonly long _size;
    private readonly FileStream _file;
    private bool _isFinished;

    /// <exception cref="VolumeException">The name already exists, another command is creating this volume now, or the disk has no room.</exception>
    public DraftFile(string target, long size)
    {
        _target = target;
        _size = size;
        Path = target + ".unfinished";
        if (File.Exists(Path))
        {
            using var leftoverLock = VolumeHeader.OpenLocked(Path); // Fails if another command is still writing the file.
            File.Delete(Path);
        }

        _file = new FileStream(
            Path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                Share = FileShare.None,
                BufferSize = 0,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }
        );
        if (File.Exists(target) || Directory.Exists(target))
        {
            Dispose();
            throw AlreadyExists(target);
        }

        try
        {
            _file.SetLength(size);
            ReserveSpace();
        }
        catch (ArgumentOutOfRangeException)
        {
            Dispose();
            throw new VolumeException($"{target} can't have {size >> 30} GiB: its file system does not allow files of that size.", "Choose a smaller --size.");
        }
        catch (IOException refusal)
        {
            Dispose();
            throw new VolumeException(
                $"{target} can't have {size >> 20} MiB: {refusal.Message}",
                "Free some space, or choose another disk or a smaller --size."
            );
        }
    }

    public string Path { get; }

    /// <summary>Writes the header, makes the whole file durable, and gives it its final name.</summary>
    /// <exception cref="VolumeException">Another file with this name exists now. It is not replaced.</exception>
    /// <exception cref="IOException">The file does not have its final name.</exception>
    public void Finish(VolumeHeader header)
    {
        DiskRoom.SetAside(_file.SafeFileHandle, Path, _size); // Again, because copying into the file has freed its space.
        header.Write(_file.SafeFileHandle, Path);
        try
        {
            File.Move(Path, _target);
        }
        catch (IOException) when (File.Exists(_target) || Directory.Exists(_target))
        {
            throw AlreadyExists(_target);
        }

        _isFinished = true;
        DiskSync.DirectoryOf(_target);
    }

    // A volume loses writes when its disk is full. The free space is checked first, because not every file system can
    // reserve space, and because a failing reservation fills the disk for a moment.
    private void ReserveSpace()
    {
        var free = new DriveInfo(System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(Path))!).AvailableFreeSpace;
        if (free < _size)
        {
            throw new IOException($"its disk has only {free >> 20} MiB free.");
        }

        DiskRoom.SetAside(_file.SafeFileHandle, Path, _size);
    }

    private static VolumeException AlreadyExists(string target) => new($"{target} already exists.");

    /// <summary>Deletes the temporary file if the volume is not finished.</summary>
    public void Dispose()
    {
        if (!_isFinished)
        {
            File.Delete(Path);
        }

        _file.Dispose();
    }
}
