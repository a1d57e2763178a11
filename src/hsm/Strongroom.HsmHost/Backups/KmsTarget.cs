using Strongroom.Files;
using Strongroom.HsmHost.Clusters;

namespace Strongroom.HsmHost.Backups;

/// <summary>The location to which the KMS in a backup is restored.</summary>
/// <param name="Location">The location of the KMS's records, in the same format as a store in hsm.json. Empty: restore only the settings.</param>
/// <param name="Folder">The folder for the KMS's files. It is created, and only its owner can access it.</param>
internal sealed record KmsTarget(string Location, string Folder)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // The start of the names of the files that are settings of the deployment, and not a part of the KMS.
    private const string Settings = "regions/";

    private bool TakesKms => Location.Length > 0;

    /// <summary>Removes the files that an interrupted restore has left in the folder. Refuses to overwrite anything else.</summary>
    /// <exception cref="StateException">There are already records at another location.</exception>
    public async Task PrepareAsync(bool isRepeated, CancellationToken cancel)
    {
        if (!TakesKms)
        {
            return;
        }

        if (Location.StartsWith(Folder + "/", StringComparison.Ordinal) && Path.GetDirectoryName(Location) is { } records && Directory.Exists(records))
        {
            foreach (var left in Directory.GetFiles(records, Path.GetFileName(Location) + "*"))
            {
                File.Delete(left);
            }
        }

        var place = new StoreLocation(Location);
        if (!isRepeated && await place.ExistsAsync(cancel))
        {
            throw new StateException(
                $"a KMS has its records at {place.Name} already. If a restore was interrupted, remove them ({place.Removal}) and try again"
            );
        }
    }

    /// <summary>Writes the records, and then the files in the order in which they were backed up.</summary>
    /// <exception cref="StateException">The backup is damaged, or the files can't be written.</exception>
    public async Task TakeAsync(BackupReader reader, BackupSeal seal, CancellationToken cancel)
    {
        Directory.CreateDirectory(Folder, OwnerOnly | UnixFileMode.UserExecute);
        if (TakesKms && await reader.ReadAsync(seal, BackupSeal.KmsPage, cancel).AnyAsync(cancel))
        {
            await new StoreLocation(Location).FillAsync(() => reader.ReadAsync(seal, BackupSeal.KmsPage, cancel), claim: null, cancel);
        }

        try
        {
            foreach (
                var file in reader
                    .ReadFiles(seal)
                    .Where(part => TakesKms || part.Name.StartsWith(Settings, StringComparison.Ordinal))
                    .GroupBy(part => part.Name)
            )
            {
                Write(file.Key, file.Select(part => part.Part));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"the KMS's files can't be written: {e.Message}", e);
        }
    }

    private void Write(string name, IEnumerable<byte[]> parts)
    {
        if (name.Split('/').Any(word => word is "" or "." or ".."))
        {
            throw new StateException($"the backup has a file of the name '{name}'");
        }

        var path = Path.Combine(Folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!, OwnerOnly | UnixFileMode.UserExecute);
        using (
            var file = new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = FileMode.Create,
                    Access = FileAccess.Write,
                    UnixCreateMode = OwnerOnly,
                }
            )
        )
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
