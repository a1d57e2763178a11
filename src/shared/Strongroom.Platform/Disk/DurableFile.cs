namespace Strongroom.Files;

/// <summary>Writes files completely or not at all, even if the power fails. When a method returns, the file is durable.</summary>
public static class DurableFile
{
    private enum Rights
    {
        OfMode,
        OfFormerFile,
        OfDirectory,
    }

    /// <summary>Replaces a file: writes a new file in the same directory, fsyncs it, renames it, and fsyncs the directory.</summary>
    /// <param name="mode">The mode of the file, independent of the umask; null: 0666 with the umask.</param>
    /// <param name="draft">The temporary file, in the same directory; null: a name unique to this thread.</param>
    /// <exception cref="IOException">A step failed. The old file still exists, unless only the fsync of the directory failed.</exception>
    public static void Replace(string path, ReadOnlySpan<byte> content, UnixFileMode? mode, string? draft = null) =>
        Write(path, content, mode, draft, Rights.OfMode);

    /// <summary>Like <see cref="Replace"/> for an existing file. On Linux, its owner, group, mode and ACL stay. An unchanged file is not written.</summary>
    /// <exception cref="IOException">A step failed, or this user can't give a file that owner.</exception>
    public static void Update(string path, ReadOnlySpan<byte> content)
    {
        if (!content.SequenceEqual(File.ReadAllBytes(path)))
        {
            Write(path, content, UnixFileMode.UserRead | UnixFileMode.UserWrite, draft: null, Rights.OfFormerFile);
        }
    }

    /// <summary>Like <see cref="Replace"/>. Every user can read the file. On Linux, the users who can write its directory can also write it.</summary>
    /// <exception cref="IOException">A step failed.</exception>
    public static void Publish(string path, ReadOnlySpan<byte> content) =>
        Write(path, content, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead, draft: null, Rights.OfDirectory);

    /// <summary>Renames an fsynced file within its directory, and replaces any file with the new name.</summary>
    /// <exception cref="IOException">The file could not be renamed, or the new name is not durable.</exception>
    public static void Rename(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        DiskSync.DirectoryOf(to);
    }

    /// <summary>Writes a command's output to a file, link, pipe or terminal. A file is made durable.</summary>
    /// <exception cref="IOException">The output was not written, or is not durable.</exception>
    public static void WriteOutput(string path, ReadOnlySpan<byte> content)
    {
        using (var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 0))
        {
            file.Write(content);
            DiskSync.Output(file.SafeFileHandle, path);
            if (OperatingSystem.IsWindows() && !file.CanSeek)
            {
                return; // Devices and pipes have no directory.
            }
        }

        if (File.ResolveLinkTarget(path, returnFinalTarget: true) is null)
        {
            DiskSync.DirectoryOf(path);
        }
    }

    private static FileStream Create(string path, UnixFileMode? mode)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.None,
            BufferSize = 0,
        };
        if (mode is not { } wanted)
        {
            return new FileStream(path, options);
        }

        var file = PrivateFiles.Open(path, options, wanted);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file.SafeFileHandle, SharedFolder.ModeOf(path, wanted)); // sets the bits that the umask has removed
        }

        return file;
    }

    private static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode? mode, string? draft, Rights rights)
    {
        var draftPath = draft ?? $"{path}.{Environment.ProcessId}-{Environment.CurrentManagedThreadId}.new";
        File.Delete(draftPath); // a killed process may have left it
        try
        {
            using (var file = Create(draftPath, mode))
            {
                file.Write(content);
                if (rights == Rights.OfDirectory && OperatingSystem.IsLinux())
                {
                    FileRights.AddWriters(Path.GetDirectoryName(Path.GetFullPath(path))!, file.SafeFileHandle);
                }

                if (rights == Rights.OfFormerFile && OperatingSystem.IsLinux())
                {
                    FileRights.Copy(path, file.SafeFileHandle);
                }

                DiskSync.File(file.SafeFileHandle, path);
            }

            File.Move(draftPath, path, overwrite: true);
        }
        catch
        {
            File.Delete(draftPath);
            throw;
        }

        DiskSync.DirectoryOf(path);
    }
}
