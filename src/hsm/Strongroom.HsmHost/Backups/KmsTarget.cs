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

    /// <summary>Deletes any KMS database that an interrupted restore has left in <see cref="Folder"/>.</summary>
    /// <exception cref="StateException">The restore is not repeated, and a database exists outside that folder.</exception>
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

    /// <summary>Restores the records, and then the files in backup order. Existing records in etcd are moved aside.</summary>
    /// <remarks>Fill the cluster's store first. That proves the backup complete, and keeps other HSMs out of that etcd.</remarks>
    /// <exception cref="StateException">The backup is damaged, or the files can't be written.</exception>
    public async Task RestoreAsync(BackupReader reader, BackupSeal seal, DateTimeOffset now, CancellationToken cancel)
    {
        Directory.CreateDirectory(Folder, OwnerOnly | UnixFileMode.UserExecute);
        if (RestoresKms)
        {
            await RestoreRecordsAsync(() => reader.ReadAsync(seal, BackupSeal.KmsPage, cancel), now, cancel);

            // This folder marks that a KMS was restored. No file creates it if the backup's machine had no KMS server.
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
            // The backup's KMS had never started. Its first start will need a location without a store.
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
