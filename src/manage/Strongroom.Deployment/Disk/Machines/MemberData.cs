using System.Globalization;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The data of this machine's member of etcd. After other machines went back to old disks, it may be the only complete copy of the store.</summary>
internal sealed class MemberData(MemberFiles files, string store)
{
    // etcd needs room for its log, and for a second database when it gets a snapshot.
    private const long ReserveBytes = 512 << 20;

    // A new etcd allocates two log files of 64 MB.
    private const long NewLogBytes = 128 << 20;

    private readonly string _folder = files.DataFolderOf(store);

    public string Database => Path.Combine(_folder, "member", "snap", "db");

    /// <summary>
    /// The database as it was before the member started, because a leader with another history can overwrite the original. It is kept until this machine's
    /// HSM and KMS have checked the majority's store.
    /// </summary>
    public string DatabaseAtStart => Path.Combine(_folder, "member", "db-at-start");

    /// <summary>Whether the member must not run, because its database does not fit those of the majority.</summary>
    public bool IsSuspended => File.Exists(SuspendedFile);

    public bool HasDatabase => File.Exists(Database);

    public bool HasCopyAtStart => File.Exists(DatabaseAtStart);

    /// <summary>The present database and the copy from the start, as far as they exist.</summary>
    public IEnumerable<string> Databases => new[] { Database, DatabaseAtStart }.Where(File.Exists);

    private string SuspendedFile => Path.Combine(_folder, "member", "suspended");

    /// <summary>Copies the database, unless a copy exists or the disk is too full. The member must not run.</summary>
    public async Task CopyAtStartAsync(CancellationToken cancel)
    {
        if (HasCopyAtStart || !HasDatabase)
        {
            return;
        }

        var draft = DatabaseAtStart + ".new";
        try
        {
            try
            {
                var hasRoom = new DriveInfo(_folder).AvailableFreeSpace > (2 * new FileInfo(Database).Length) + ReserveBytes;
                if (hasRoom)
                {
                    await DurableCopy.WriteAsync(Database, draft, cancel);
                    DurableFile.Rename(draft, DatabaseAtStart);
                }
            }
            finally
            {
                File.Delete(draft);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            // The copy is only a precaution. The member must start and vote even without it.
        }
    }

    /// <summary>Throws if the disk has no room to run a second etcd on a copy of this database.</summary>
    /// <remarks>Without this check, that etcd would crash.</remarks>
    public void RequireRoomForCopy(string database)
    {
        var needed = (4 * new FileInfo(database).Length) + NewLogBytes;
        var free = new DriveInfo(files.Folder).AvailableFreeSpace;
        if (free < needed)
        {
            throw new RefusalException(
                $"The disk of {files.Folder} has {free >> 20} MiB free, but a copy of the store needs {needed >> 20} MiB. Make room, and try again."
            );
        }
    }

    public void DeleteCopyAtStart() => File.Delete(DatabaseAtStart);

    public void Suspend() => PrivateFile.Write(SuspendedFile, "");

    public void Resume() => File.Delete(SuspendedFile);

    /// <summary>Renames the data folder, which is then kept until an operator deletes it. The member must not run.</summary>
    /// <returns>The new name; null if there is nothing to keep.</returns>
    public string? SetAside(DateTimeOffset now)
    {
        if (!HasDatabase && !HasCopyAtStart && !IsSuspended)
        {
            return null;
        }

        var newFolder = Path.Combine(files.Folder, string.Create(CultureInfo.InvariantCulture, $"{OldDataFolders.EtcdPrefix}{now:yyyyMMdd'T'HHmmss'Z'}"));
        files.SetLearnerMarker(isLearner: false);
        if (SharedFolder.IsShared(_folder))
        {
            // This mode disables the folder's ACL, so etcd's user loses access.
            File.SetUnixFileMode(_folder, PrivateFile.OwnerOnlyDirectory);
        }

        Directory.Move(_folder, newFolder);
        DiskSync.Directory(files.Folder);
        return newFolder;
    }
}
