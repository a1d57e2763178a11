using Strongroom.Client;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Regions;

namespace Strongroom.Deployment.Api.Backups;

/// <summary>
/// Writes backups, and keeps the root keys that open them. Each region is a folder in DIR. It can also have a store outside DIR, which other deployments may
/// share.
/// </summary>
public sealed class LocalBackupFiles(Layout layout) : IBackupFiles
{
    private const string Ending = RegionUpload.Ending;
    private const string LostKms =
        "this deployment does not have the KMS's records. If the KMS is no longer needed, withdraw its servers: strongroom kms withdraw";

    private readonly RootKeyCopies _rootKeys = new(layout);
    private readonly RegionFiles _regions = new(layout);
    private readonly ClusterControl _clusters = new(layout);

    public async Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel)
    {
        var deployed = cluster.DeployedIn(layout);
        _rootKeys.Keep(_clusters.Hsms(deployed));
        var file = BackupFileOf(backup);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!, PrivateFile.OwnerOnlyDirectory);
        var hasKms = HasKms(cluster.Cluster) || await new KmsInBackups(layout).FindStoreAsync(deployed, cancel) is not null;
        var fault = !hasKms && await new ManualBackups(layout).LacksKmsAsync(deployed, cancel) ? LostKms : null;
        try
        {
            return await WriteAsync(hasKms) with { KmsFault = fault };
        }
        catch (Exception refused) when (hasKms && refused is HsmRefusedException or DeploymentException && !cancel.IsCancellationRequested)
        {
            // A damaged KMS must not prevent a backup of the cluster.
            return await WriteAsync(withKms: false) with { KmsFault = (refused as HsmRefusedException)?.Cause ?? refused.Message };
        }

        async Task<WrittenBackup> WriteAsync(bool withKms)
        {
            var made = await _clusters.BackupAsync(deployed, file, withKms, report: null, cancel);
            return Written(file) with { Position = new(made.Epoch, made.Sequence), HasKms = made.KmsRecords is not null };
        }
    }

    public bool HasKms(string cluster)
    {
        try
        {
            return DeploymentFile.Read(layout).Clusters.Any(known => known.Cluster == cluster) && new KmsFiles(layout).Read()?.Cluster == cluster;
        }
        catch (DeploymentException)
        {
            return true; // The attempt to back it up reports the error.
        }
    }

    public string[] RootVersions(IEnumerable<string> hsms) =>
        [.. hsms.Select(hsm => Hsms.RootsOfTrust.VersionOf(layout.Hsm(HsmId.Parse(hsm)))).OfType<string>()];

    public IReadOnlyList<FoundBackup> FindBackups(IReadOnlySet<string> known)
    {
        if (!Directory.Exists(layout.Regions))
        {
            return [];
        }

        FoundBackup[] found =
        [
            .. from region in Directory.EnumerateDirectories(layout.Regions).Select(folder => Path.GetFileName(folder))
            where Directory.Exists(layout.RegionBackups(region))
            from file in new DirectoryInfo(layout.RegionBackups(region)).EnumerateFiles("backup-*" + Ending)
            let id = file.Name[..^Ending.Length]
            where !known.Contains(id) && ResourceName.IsOf(id, "backup-")
            let backup = BackupFile.ReadOrNull(file.FullName)
            where backup is not null
            select new FoundBackup(id, region, backup, file.Length, backup.Made ?? file.LastWriteTimeUtc)
            {
                Position = BackupPosition.Find(layout, file.FullName),
            },
        ];
        _rootKeys.Keep(DeploymentFile.Read(layout).Hsms.Where(hsm => found.Any(backup => backup.File.Hsm == hsm.Hsm)));
        return found;
    }

    public async Task<WrittenBackup> CopyBackupAsync(BackupEntry source, BackupEntry copy, CancellationToken cancel)
    {
        var file = BackupFileOf(copy);
        var draft = file + ".copying";
        Directory.CreateDirectory(Path.GetDirectoryName(file)!, PrivateFile.OwnerOnlyDirectory);
        return await UseAsync(
            source,
            async from =>
            {
                await DurableCopy.WriteAsync(from, draft, cancel);
                DurableFile.Rename(draft, file);
                return Written(file);
            },
            cancel
        );
    }

    public async Task DeleteBackupAsync(BackupEntry backup, CancellationToken cancel)
    {
        if (_regions.Read(backup.Region) is { } stored)
        {
            using var store = RegionFiles.Open(stored);
            await RegionUpload.DeleteAsync(store, backup.Backup, cancel);
        }

        if (Directory.Exists(layout.RegionBackups(backup.Region)))
        {
            File.Delete(BackupFileOf(backup));
            File.Delete(BackupFileOf(backup) + ".copying");
        }
    }

    // Checks the existing backup files too, not only the API's records, because backups without their key would be lost. A file that can't be read may need any
    // of the keys, so then no key is deleted.
    public void DeleteUnusedKeys(IEnumerable<BackupEntry> kept)
    {
        if (!Directory.Exists(layout.BackupKeys) || !Directory.Exists(layout.Regions))
        {
            return;
        }

        var backups = new[] { layout.Regions, layout.Backups }
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.GetFiles(folder, "*" + Ending, SearchOption.AllDirectories))
            .Select(BackupFile.ReadOrNull)
            .ToArray();
        if (backups.Contains(null))
        {
            return;
        }

        var used = backups
            .Select(backup => backup!.Hsm)
            .Concat(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm))
            .Concat(kept.Select(backup => backup.Hsm).OfType<string>())
            .Select(_rootKeys.FileOf)
            .ToHashSet();
        foreach (var key in Directory.GetFiles(layout.BackupKeys).Where(key => !used.Contains(key)))
        {
            PrivateFile.Shred(key);
        }
    }

    public IReadOnlyList<string> StoredRegions => _regions.Stored;

    public bool IsWaiting(BackupEntry backup) => _regions.IsWaiting(backup);

    public DateTime StoreSet(string region) => File.GetLastWriteTimeUtc(_regions.RecordFile(region));

    public async Task<RegionSnapshot> StoreAsync(string region, IReadOnlyList<BackupEntry> known, CancellationToken cancel)
    {
        if (_regions.Read(region) is not { } stored)
        {
            return RegionSnapshot.Nothing;
        }

        var key = _regions.ReadKey(region);
        using var store = new VerifiedRegionStore(RegionFiles.Open(stored));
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
        await LostBackups.ObjectAsync(store, names, known, cancel);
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

        return new RegionSnapshot(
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

    public Task<IReadOnlyList<string>> DeleteLostAsync(string region, ApiRecord record, PassedTime passed, CancellationToken cancel) =>
        new LostBackups(layout, region).DeleteDueAsync(record, passed, cancel);

    /// <summary>Calls the function with the path of the backup's file. A file in a store is downloaded first, and deleted afterwards.</summary>
    public async Task<T> UseAsync<T>(BackupEntry backup, Func<string, Task<T>> use, CancellationToken cancel)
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

    private async Task<BackupEntry> TakeUpAsync(VerifiedRegionStore store, string region, string id, byte[] key, CancellationToken cancel)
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

        if (rootKey is not null && !File.Exists(_rootKeys.FileOf(backup.Hsm!)))
        {
            DurableFile.Replace(_rootKeys.FileOf(backup.Hsm!), rootKey, PrivateFile.OwnerOnly);
        }

        return backup;
    }

    private static WrittenBackup Written(string file)
    {
        var header = BackupFile.Read(file);
        return new(header.Hsm, new FileInfo(file).Length) { HasKms = header.HasKms };
    }

    private string BackupFileOf(BackupEntry backup) => Path.Combine(layout.RegionBackups(backup.Region), backup.Backup + Ending);
}
