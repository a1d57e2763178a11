using Strongroom.Files;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

/// <summary>The location to which the KMS in a backup is restored.</summary>
/// <param name="Location">The location of the KMS's records, in the same format as a store in hsm.json. Empty: restore only the settings.</param>
/// <param name="Folder">The folder for the KMS's files. It is created, and only its owner can access it.</param>
internal sealed record KmsTarget(string Location, string Folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // The start of the names of the files that are settings of the deployment, and not a part of the KMS.
    private const string SettingsPrefix = "regions/";

    // Lists the places to which the present records were moved. KmsInBackups reads it.
    private const string MovedRecords = "moved-records";

    private bool RestoresKms => Location.Length > 0;

    /// <summary>Removes the files that an interrupted restore has left in the folder. Refuses to overwrite anything else.</summary>
    /// <exception cref="StateException">There is already a database at another location.</exception>
    public async Task PrepareAsync(bool isRepeated, CancellationToken cancel)
    {
        if (!RestoresKms)
        {
            return;
        }

        var isInFolder = Location.StartsWith(Folder + "/", StringComparison.Ordinal);
        if (isInFolder && Path.GetDirectoryName(Location) is { } recordsFolder && Directory.Exists(recordsFolder))
        {
            foreach (var leftover in Directory.GetFiles(recordsFolder, Path.GetFileName(Location) + "*"))
            {
                File.Delete(leftover);
            }
        }

        var location = new StoreLocation(Location);
        var isDatabase = location.Folder is not null; // Records in an etcd are moved aside later instead.
        if (!isRepeated && isDatabase && await location.ExistsAsync(cancel))
        {
            throw new StateException(
                $"a KMS has its records at {location.Name} already. If a restore was interrupted, remove them ({location.RemovalCommand}) and try again"
            );
        }
    }

    /// <summary>Writes the records, and then the files in the order in which they were backed up. Records that are in etcd already are moved aside.</summary>
    /// <remarks>Call this only after the cluster's store was filled. Then the backup is known to be complete, and no other HSM restores into that etcd.</remarks>
    /// <exception cref="StateException">The backup is damaged, or the files can't be written.</exception>
    public async Task RestoreAsync(BackupReader reader, BackupSeal seal, DateTimeOffset now, CancellationToken cancel)
    {
        Directory.CreateDirectory(Folder, OwnerOnly | UnixFileMode.UserExecute);
        if (RestoresKms)
        {
            await RestoreRecordsAsync(() => reader.ReadAsync(seal, BackupSeal.KmsPage, cancel), now, cancel);

            // This folder shows that a KMS has arrived. The backup of a machine without a KMS server has no file in it.
            Directory.CreateDirectory(Path.Combine(Folder, "kms"), OwnerOnly | UnixFileMode.UserExecute);
            DiskSync.Directory(Folder);
        }

        try
        {
            var parts = reader.ReadFiles(seal).Where(part => RestoresKms || part.Name.StartsWith(SettingsPrefix, StringComparison.Ordinal));
            foreach (var file in parts.GroupBy(part => part.Name))
            {
                WriteFile(file.Key, file.Select(part => part.Part));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"the KMS's files can't be written: {e.Message}", e);
        }
    }

    private async Task RestoreRecordsAsync(Func<IAsyncEnumerable<IReadOnlyList<StoredRecord>>> readPages, DateTimeOffset now, CancellationToken cancel)
    {
        var location = new StoreLocation(Location);
        if (!await readPages().AnyAsync(cancel))
        {
            // The KMS of the backup had not started yet. It can't begin in a store that exists.
            if (await location.ExistsAsync(cancel))
            {
                throw new StateException($"the backup has no records of the KMS, but there are some at {location.Name}. Restore it with --without-kms");
            }

            return;
        }

        if (location.Folder is null) // The store is in etcd, not in a local file.
        {
            var restOfLocation = Location[location.Name.Length..];
            var aside = new StoreLocation($"{location.Name}-before-restore-{now.ToUnixTimeMilliseconds()}{restOfLocation}");
            void RecordMove() => File.AppendAllLines(Path.Combine(Folder, MovedRecords), [aside.Name]);
            await location.MoveForeignRecordsAsync(readPages, aside, RecordMove, cancel);
        }

        await location.FillAsync(readPages, claim: null, cancel);
    }

    private void WriteFile(string name, IEnumerable<byte[]> parts)
    {
        if (name.Split('/').Any(segment => segment is "" or "." or "..")) // it could lead out of the folder
        {
            throw new StateException($"the backup has a file of the name '{name}'");
        }

        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly | UnixFileMode.UserExecute);
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            UnixCreateMode = OwnerOnly,
        };
        using (var file = new FileStream(path, options))
        {
            foreach (var part in parts)
            {
                file.Write(part);
            }

            file.Flush();
            DiskSync.File(file.SafeFileHandle, path);
        }

        DiskSync.DirectoryOf(path);
    }
}
