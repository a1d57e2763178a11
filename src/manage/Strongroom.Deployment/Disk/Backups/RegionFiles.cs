using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>DIR/regions/REGION: the backups that are being written, and the repository's location and key.</summary>
/// <remarks>All deployments that use the repository share that key.</remarks>
public sealed class RegionFiles(Layout layout)
{
    private const string CopyDraftEnding = ".copying";

    /// <summary>The regions that have a repository outside DIR.</summary>
    public IReadOnlyList<string> RegionsWithRepository => [.. ListRegions().Where(region => File.Exists(RecordFile(region))).Order(StringComparer.Ordinal)];

    /// <summary>Returns the path for a new backup in a region's folder, where the CloudHSM API finds it.</summary>
    /// <remarks>Also copies the root keys that open the backup, so that they outlive the HSMs.</remarks>
    /// <param name="hsms">The cluster's HSMs. One of them writes the backup.</param>
    public static string PrepareBackupPath(Layout layout, string region, IEnumerable<HsmRecord> hsms)
    {
        new RootKeyCopies(layout).CopyKeys(hsms);
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        return Path.Combine(layout.RegionBackups(region), $"backup-{ResourceName.Generate()}.backup");
    }

    /// <summary>The region in which a deployment's repository is set if the operator names none.</summary>
    public string HomeRegion => new EndpointFiles(layout).Read()?.Region ?? EndpointRecord.DefaultRegion;

    /// <summary>Returns the region whose repository gets this region's new backups. Null if none has one.</summary>
    /// <remarks>The order of preference is: this region, the <see cref="HomeRegion"/>, the first region.</remarks>
    public string? FindTargetRegion(string region)
    {
        if (File.Exists(RecordFile(region)))
        {
            return region;
        }

        var candidates = RegionsWithRepository;
        var firstOrNull = candidates.Count == 0 ? null : candidates[0];
        return candidates.Count > 1 && candidates.Contains(HomeRegion) ? HomeRegion : firstOrNull;
    }

    /// <summary>Returns the region whose repository has a backup, or will get it. Returns null if it stays in DIR.</summary>
    public string? FindRepositoryRegion(BackupEntry backup) =>
        backup.Store is { } name && File.Exists(RecordFile(name)) ? name : FindTargetRegion(backup.Region);

    /// <summary>Returns the regions whose repositories have backups of an HSM.</summary>
    /// <remarks>If the HSM's root key was stored in a file, each backup's manifest contains that key.</remarks>
    internal string[] FindRegionsWith(string hsm) =>
        [.. new ApiRecordFile(layout).Read().Backups.Where(backup => backup.Hsm == hsm).Select(FindRepositoryRegion).OfType<string>().Distinct()];

    /// <summary>Returns the repository that gets a region's new backups. Returns null if they stay in DIR.</summary>
    public RegionRecord? ReadTarget(string region) => FindTargetRegion(region) is { } name ? Read(name) : null;

    /// <returns>Null if the region has no repository of its own.</returns>
    /// <exception cref="RefusalException">The region's record can't be read.</exception>
    public RegionRecord? Read(string region) => ReadFile(RecordFile(region));

    /// <summary>Returns what this machine must still copy to a region's repository from a former one: "backups", "logs", both or nothing.</summary>
    public IEnumerable<string> ListUncopied(string region)
    {
        if (new FormerRepositoryFiles(layout, region).Pending is not [])
        {
            yield return "backups";
        }

        if (FormerLogFiles.ListComplete(layout, region) is not [])
        {
            yield return "logs";
        }
    }

    /// <summary>The region of a cluster's automatic backups. It is the home region if no account owns it.</summary>
    public string RegionOf(DeployedCluster cluster) =>
        new ApiRecordFile(layout).Read().Find(cluster.Cluster) is { Deleted: null, Account: not Ownership.Nobody } entry ? entry.Region : HomeRegion;

    internal IEnumerable<string> ListClustersOf(string region) =>
        DeploymentFile.Read(layout).Clusters.Where(cluster => FindTargetRegion(RegionOf(cluster)) == region).Select(cluster => cluster.Cluster);

    /// <summary>Sets a region's repository on this machine. Call <see cref="FormerRepositories.CopyToAsync"/> afterwards.</summary>
    /// <param name="hasLogs">Whether the repository already has the logs: it is the former one or a copy.</param>
    internal void Replace(string region, RegionRecord record, string key, bool hasLogs = false)
    {
        Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
        if (ReadIfIntact(region) is { } former && former != record)
        {
            new FormerRepositoryFiles(layout, region).Add(former);
        }

        if (!hasLogs)
        {
            KeepFormerLogAccess(region, record, key);
        }

        PrivateFile.Write(KeyFile(region), key + "\n");
        PrivateFile.WriteJson(RecordFile(region), record, RegionJson.Default.RegionRecord);
        RequestCheck(region);
    }

    internal static RegionRecord? ReadFile(string file)
    {
        if (!File.Exists(file))
        {
            return null;
        }

        var record = VersionedFile.Read(file, RegionJson.Default.RegionRecord);
        if (record is not { Format: RegionRecord.CurrentFormat or RegionRecord.FormatWithKey, Store: not null })
        {
            throw VersionedFile.Unusable(file, record?.Format, RegionRecord.FormatWithKey);
        }

        return record;
    }

    /// <summary>Whether a backup's file is still in DIR, and waits to be moved to its repository.</summary>
    internal bool AwaitsUpload(BackupEntry backup) => HasFileOf(backup) && FindRepositoryRegion(backup) is not null;

    internal string FileOf(BackupEntry backup) => FileOf(backup.Region, backup.Backup);

    internal byte[] ReadKey(string region) => Convert.FromHexString(File.ReadAllText(KeyFile(region)).Trim());

    internal string RecordFile(string region) => Path.Combine(layout.Regions, region, "region.json");

    internal string KeyFile(string region) => Path.Combine(layout.Regions, region, "region.key");

    /// <exception cref="RefusalException">region.key does not contain a region key.</exception>
    internal string ReadKeyText(string region) => RegionKeyFile.Parse(File.ReadAllText(KeyFile(region)), KeyFile(region));

    /// <summary>When the region got its repository, UTC. A date in 1601 if it has none.</summary>
    internal DateTime ReadRepositoryChangeTime(string region) => File.GetLastWriteTimeUtc(RecordFile(region));

    /// <summary>Asks the servers to list a region's repository and to read its newest backups now.</summary>
    internal void RequestCheck(string region)
    {
        try
        {
            PrivateFile.Write(RequestFile(region), ResourceName.Generate() + "\n");
        }
        catch (IOException full) when (DiskRoom.IsMissing(full))
        {
            // The servers still check the repository at the regular time.
        }
    }

    /// <summary>Returns a text that changes with the repository's settings, and with each <see cref="RequestCheck"/>.</summary>
    internal string ReadVersion(string region)
    {
        try
        {
            return File.ReadAllText(RecordFile(region)) + IfPresent.ReadText(RequestFile(region));
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return ""; // The next use of the repository reports settings that can't be read.
        }
    }

    internal bool HasFileOf(BackupEntry backup) => HasFileOf(backup.Region, backup.Backup);

    internal bool HasFileOf(string region, string backup) => File.Exists(FileOf(region, backup));

    internal string PrepareFileOf(BackupEntry backup)
    {
        Directory.CreateDirectory(layout.RegionBackups(backup.Region), PrivateFile.OwnerOnlyDirectory);
        return FileOf(backup);
    }

    /// <summary>The temporary name of a new backup. The servers ignore it until <see cref="Publish"/> is called.</summary>
    internal static string DraftOf(string file) => file + ".made";

    internal static void Publish(string file) => DurableFile.Rename(DraftOf(file), file);

    /// <summary>Copies a file atomically to a backup's place. Call <see cref="PrepareFileOf"/> first.</summary>
    internal async Task WriteCopyAsync(string source, BackupEntry copy, CancellationToken cancel)
    {
        var draft = FileOf(copy) + CopyDraftEnding;
        await DurableCopy.WriteAsync(source, draft, cancel);
        DurableFile.Rename(draft, FileOf(copy));
    }

    /// <summary>Moves a backup's file to another region's folder. Returns whether the file is now there.</summary>
    /// <remarks>A backup in a repository outside DIR has no such file, and is not moved.</remarks>
    internal bool TryMove(BackupEntry backup, string region)
    {
        var moved = backup with { Region = region };
        if (backup.Region != region && HasFileOf(backup))
        {
            DurableFile.Rename(FileOf(backup), PrepareFileOf(moved));
        }

        return HasFileOf(moved);
    }

    /// <summary>Deletes a backup's file in DIR, and the draft of an interrupted copy.</summary>
    internal void DeleteFileOf(BackupEntry backup)
    {
        if (Directory.Exists(layout.RegionBackups(backup.Region)))
        {
            File.Delete(FileOf(backup));
            File.Delete(FileOf(backup) + CopyDraftEnding);
        }
    }

    internal string[] ListBackups(string region, string cluster) =>
        [
            .. from file in IfPresent.ListFiles(layout.RegionBackups(region), "*" + RegionUpload.Ending)
            let id = Path.GetFileNameWithoutExtension(file)
            where ResourceName.IsValid(id, "backup-") && BackupFile.ReadOrNull(file)?.Cluster == cluster
            select id,
        ];

    internal FoundBackup[] FindBackups(IReadOnlySet<string> knownIds) =>
        [
            .. from region in ListRegions()
            where Directory.Exists(layout.RegionBackups(region))
            from file in new DirectoryInfo(layout.RegionBackups(region)).EnumerateFiles("backup-*" + RegionUpload.Ending)
            let id = file.Name[..^RegionUpload.Ending.Length]
            where !knownIds.Contains(id) && ResourceName.IsValid(id, "backup-")
            let backup = BackupFile.ReadOrNull(file.FullName)
            where backup is not null
            select new FoundBackup(id, region, backup, file.Length, backup.Made ?? file.LastWriteTimeUtc)
            {
                Position = BackupPosition.Find(layout, file.FullName),
            },
        ];

    private IEnumerable<string> ListRegions() => IfPresent.ListFolders(layout.Regions).Select(folder => Path.GetFileName(folder));

    private string FileOf(string region, string backup) => Path.Combine(layout.RegionBackups(region), backup + RegionUpload.Ending);

    private string RequestFile(string region) => Path.Combine(layout.Regions, region, "check-request");

    // A damaged file must not prevent its replacement.
    private RegionRecord? ReadIfIntact(string region)
    {
        try
        {
            return Read(region);
        }
        catch (RefusalException damaged) when (damaged.Problem != Problem.NewerFormat)
        {
            return null;
        }
    }

    // Saves where the region's logs were until now. That may be another region's repository, if it had none itself.
    private void KeepFormerLogAccess(string region, RegionRecord record, string key)
    {
        try
        {
            if (FindTargetRegion(region) is { } target && Read(target) is { } former)
            {
                FormerLogFiles.Add(layout, region, (former, ReadKeyText(target)), (record, key));
            }
        }
        catch (Exception damaged) when (damaged is RefusalException or FileNotFoundException)
        {
            // A damaged file must not prevent its replacement.
        }
    }
}
