using Strongroom.Client;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Regions;
using Strongroom.Files;

namespace Strongroom.Deployment.Api.Hsms;

// Writes backups, and keeps the root keys that open them. A region is a directory. LocalFleet.Regions.cs handles regions with a store outside DIR.
internal sealed partial class LocalFleet
{
    private const string Ending = RegionUpload.Ending;

    private readonly RootKeyCopies _rootKeys = new(layout);

    public async Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel)
    {
        _rootKeys.Keep(Hsms(cluster.Cluster));
        var file = BackupFileOf(backup);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!, PrivateFile.OwnerOnlyDirectory);
        var (deployed, hasKms) = (Deployed(cluster), HasKms(cluster.Cluster));
        var isKmsElsewhere = !hasKms && await new ManualBackups(layout).HasKmsServerAsync(deployed, cancel);
        try
        {
            return await WriteAsync(hasKms);
        }
        catch (Exception refused) when (hasKms && refused is HsmRefusedException or DeploymentException && !cancel.IsCancellationRequested)
        {
            // A damaged KMS must not prevent a backup of the cluster.
            return await WriteAsync(withKms: false) with { KmsFault = (refused as HsmRefusedException)?.Cause ?? refused.Message };
        }

        async Task<WrittenBackup> WriteAsync(bool withKms)
        {
            var made = await _clusters.BackupAsync(deployed, file, withKms, report: null, cancel);
            return Written(file) with { Position = new(made.Epoch, made.Sequence), HasKms = made.KmsRecords is not null, IsKmsElsewhere = isKmsElsewhere };
        }
    }

    public bool HasKms(string cluster)
    {
        try
        {
            return Read().Clusters.Any(known => known.Cluster == cluster) && new KmsFiles(layout).Read()?.Cluster == cluster;
        }
        catch (DeploymentException)
        {
            return true; // The attempt to back it up reports the error.
        }
    }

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
        _rootKeys.Keep(Read().Hsms.Where(hsm => found.Any(backup => backup.File.Hsm == hsm.Hsm)));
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
            await RegionUpload.DeleteAsync(store, backup, cancel);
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

        var backups = Directory.GetFiles(layout.Regions, "*" + Ending, SearchOption.AllDirectories).Select(BackupFile.ReadOrNull).ToArray();
        if (backups.Contains(null))
        {
            return;
        }

        var used = backups
            .Select(backup => backup!.Hsm)
            .Concat(Read().Hsms.Select(hsm => hsm.Hsm))
            .Concat(kept.Select(backup => backup.Hsm).OfType<string>())
            .Select(BackupKey)
            .ToHashSet();
        foreach (var key in Directory.GetFiles(layout.BackupKeys).Where(key => !used.Contains(key)))
        {
            File.Delete(key);
        }
    }

    private static WrittenBackup Written(string file)
    {
        var header = BackupFile.Read(file);
        return new(header.Hsm, new FileInfo(file).Length) { HasKms = header.HasKms };
    }

    private string BackupFileOf(BackupEntry backup) => Path.Combine(layout.RegionBackups(backup.Region), backup.Backup + Ending);

    private string BackupKey(string hsm) => _rootKeys.FileOf(hsm);
}
