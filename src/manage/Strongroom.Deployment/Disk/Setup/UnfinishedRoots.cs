namespace Strongroom.Deployment.Disk.Setup;

/// <summary>
/// A file that marks a folder while its roots are being created. The process keeps the file open until the roots are complete. If the process ends earlier, the
/// mark stays. It then shows that the files next to it can't have certified any HSM. An empty mark has no meaning.
/// </summary>
internal sealed class UnfinishedRoots(string mark, FileStream held) : IDisposable
{
    /// <summary>Whether the folder's roots are incomplete.</summary>
    public static bool AreIn(string folder) => new FileInfo(MarkFileIn(folder)) is { Exists: true, Length: > 0 };

    /// <summary>Prepares to create roots in a folder, and deletes the files that an interrupted run has left there.</summary>
    /// <param name="files">The names of the roots' files, without the folder.</param>
    /// <exception cref="RefusalException">Another command is creating roots there.</exception>
    public static UnfinishedRoots Begin(string folder, IReadOnlyCollection<string> files)
    {
        var held = LockMarkFile(folder, "creating");
        var wasInterrupted = held.Length > 0; // Mark writes into the file, and Finish empties it.
        if (wasInterrupted)
        {
            // Also deletes the temporary files of a killed process.
            var leftOvers = files.SelectMany(file => Directory.GetFiles(folder, file).Concat(Directory.GetFiles(folder, $"{file}.*.new")));
            Array.ForEach([.. leftOvers], File.Delete);
        }

        return new(MarkFileIn(folder), held);
    }

    /// <summary>Marks all roots in the folder as incomplete from now on. The caller must have checked that there are no roots.</summary>
    public void Mark()
    {
        held.Write("The roots in this folder are incomplete.\n"u8);
        DiskSync.File(held.SafeFileHandle, mark);
        DiskSync.DirectoryOf(mark);
    }

    /// <summary>Durably marks the roots as complete, so that a power failure can't undo that.</summary>
    public void Finish()
    {
        held.SetLength(0);
        DiskSync.File(held.SafeFileHandle, mark);
    }

    /// <summary>Closes the mark file. Deletes it if it is empty, which means that no roots are incomplete.</summary>
    public void Dispose()
    {
        if (held.Length == 0)
        {
            File.Delete(mark);
        }

        held.Dispose();
    }

    /// <summary>Locks the folder's keys against other commands, without marking the roots as incomplete.</summary>
    public static UnfinishedRoots Lock(string folder) => new(MarkFileIn(folder), LockMarkFile(folder, "changing"));

    private static FileStream LockMarkFile(string folder, string activity)
    {
        try
        {
            return new FileStream(MarkFileIn(folder), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException error) when (File.Exists(MarkFileIn(folder)))
        {
            throw new RefusalException($"Another command is {activity} identity CAs in {folder}. Wait until it has ended.", inner: error);
        }
    }

    private static string MarkFileIn(string folder) => Path.Combine(folder, "unfinished-roots");
}
