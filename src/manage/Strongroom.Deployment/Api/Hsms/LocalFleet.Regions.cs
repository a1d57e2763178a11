using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Regions;
using Strongroom.Files;

namespace Strongroom.Deployment.Api.Hsms;

// Backups in regions that have a store outside DIR. Other deployments may share this store.
internal sealed partial class LocalFleet
{
    private readonly RegionFiles _regions = new(layout);

    public IReadOnlyList<string> StoredRegions => _regions.Stored;

    public bool IsWaiting(BackupEntry backup) => _regions.IsWaiting(backup);

    public DateTime StoreSet(string region) => File.GetLastWriteTimeUtc(_regions.RecordFile(region));

    public async Task<RegionSight> StoreAsync(string region, IReadOnlyList<BackupEntry> known, CancellationToken cancel)
    {
        if (_regions.Read(region) is not { } stored)
        {
            return RegionSight.Nothing;
        }

        var key = _regions.ReadKey(region);
        using var store = RegionFiles.Open(stored);
        foreach (var backup in known.Where(backup => backup.State == BackupState.Ready && File.Exists(BackupFileOf(backup))))
        {
            await RegionUpload.PutAsync(layout, store, backup, BackupFileOf(backup), cancel);

            // If the region has got another store meanwhile, the next step puts the file there.
            if (_regions.Read(region) == stored)
            {
                File.Delete(BackupFileOf(backup));
            }
        }

        var names = (await store.ListAsync(cancel)).ToHashSet();
        var there = names
            .Where(name => name.EndsWith(StoredBackupCard.Ending, StringComparison.Ordinal))
            .Select(name => name[..^StoredBackupCard.Ending.Length])
            .ToHashSet();
        var (found, unreadable) = (new List<BackupEntry>(), "");
        foreach (var id in there.Except(known.Select(backup => backup.Backup)))
        {
            try
            {
                found.Add(await TakeUpAsync(store, region, id, key, cancel));
            }
            catch (Exception refusal) when (refusal is IOException or DeploymentException)
            {
                unreadable = $"{id} in {stored.Store} can't be used: {refusal.Message}";
            }
        }

        return new RegionSight(
            [.. found],
            [.. known.Where(backup => backup.IsForeign && !there.Contains(backup.Backup)).Select(backup => backup.Backup)],
            unreadable
        )
        {
            Missing =
            [
                .. from backup in known
                where backup is { IsForeign: false, State: BackupState.Ready } && !IsWaiting(backup) && !RegionUpload.IsListed(names, backup)
                select backup.Backup,
            ],
        };
    }

    private async Task<BackupEntry> TakeUpAsync(IRegionStore store, string region, string id, byte[] key, CancellationToken cancel)
    {
        if (!ResourceName.IsOf(id, "backup-"))
        {
            throw new IOException("its name is not a backup's name");
        }

        Directory.CreateDirectory(layout.BackupKeys, PrivateFile.OwnerOnlyDirectory);
        var card = Path.Combine(layout.RegionBackups(region), id + ".card");
        await store.GetAsync(id + StoredBackupCard.Ending, card, cancel);
        var (backup, rootKey) = StoredBackupCard.Read(await File.ReadAllBytesAsync(card, cancel), key);
        File.Delete(card);
        if (backup.Backup != id || (backup.Hsm is { } hsm && HsmId.Parse(hsm).Value != hsm))
        {
            throw new IOException("its card belongs to another backup");
        }

        if (rootKey is not null && !File.Exists(BackupKey(backup.Hsm!)))
        {
            DurableFile.Replace(BackupKey(backup.Hsm!), rootKey, PrivateFile.OwnerOnly);
        }

        return backup;
    }

    // Calls the function with the path of the backup's file. If the file is in a store, it is downloaded first and the download is deleted afterwards.
    private async Task<T> UseAsync<T>(BackupEntry backup, Func<string, Task<T>> use, CancellationToken cancel)
    {
        var file = BackupFileOf(backup);
        if (File.Exists(file) || _regions.Read(backup.Region) is not { } stored)
        {
            return await use(file);
        }

        var fetched = file + ".fetched";
        using (var store = RegionFiles.Open(stored))
        {
            await store.GetAsync(backup.Backup + Ending, fetched, cancel);
        }

        try
        {
            return await use(fetched);
        }
        finally
        {
            File.Delete(fetched);
        }
    }
}
