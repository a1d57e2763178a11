using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Backups contain the location and the key of each region's repository, so that the backups of a restored cluster leave its machine again.</summary>
public sealed class RepositoriesInBackups(Layout layout, DeployedCluster cluster)
{
    /// <summary>The folder of these files in a backup. The HSM's program knows it too.</summary>
    internal const string Folder = "regions";

    // Stands for the name of the cluster's region, because the restored cluster may be in another one.
    private const string OwnRegionName = "own";

    // A backup can have 64 files, including those of the KMS.
    private const int MaxRegions = 12;

    private readonly RegionFiles _regions = new(layout);

    /// <summary>The folder into which an HSM restores these files if it restores no KMS.</summary>
    public string RestoreFolder { get; } = Path.Combine(layout.Clusters, cluster.Cluster);

    /// <summary>Returns each repository's key and record for a backup. The cluster's own region is first.</summary>
    internal IEnumerable<WireBackupFile> ListFilesForBackup()
    {
        var ownRegion = _regions.RegionsWithRepository.Count == 0 ? null : _regions.RegionOf(cluster);
        var ownFirst = _regions.RegionsWithRepository.OrderByDescending(region => region == ownRegion);
        return from region in ownFirst.Take(MaxRegions)
            from file in new[] { _regions.KeyFile(region), _regions.RecordFile(region) }
            where File.Exists(file)
            select new WireBackupFile($"{Folder}/{(region == ownRegion ? OwnRegionName : region)}/{Path.GetFileName(file)}", file);
    }

    /// <summary>Moves the files that an HSM has restored together with a KMS to <see cref="RestoreFolder"/>.</summary>
    public void TakeFrom(string kmsArrival)
    {
        if (Directory.Exists(Path.Combine(kmsArrival, Folder)))
        {
            Discard();
            Directory.Move(Path.Combine(kmsArrival, Folder), Path.Combine(RestoreFolder, Folder));
        }
    }

    /// <summary>Sets the restored repositories for the regions that have none. This can be repeated after an interruption.</summary>
    public void Install()
    {
        foreach (var restored in IfPresent.ListFolders(Path.Combine(RestoreFolder, Folder)))
        {
            var name = Path.GetFileName(restored);
            var region = name == OwnRegionName ? _regions.RegionOf(cluster) : name;
            if (_regions.RegionsWithRepository.Contains(region))
            {
                continue;
            }

            Directory.CreateDirectory(layout.RegionBackups(region), PrivateFile.OwnerOnlyDirectory);
            foreach (var file in new[] { _regions.KeyFile(region), _regions.RecordFile(region) })
            {
                var source = Path.Combine(restored, Path.GetFileName(file));
                if (File.Exists(source))
                {
                    DurableFile.Rename(source, file);
                }
            }
        }

        Discard();
    }

    public void Discard() => IfPresent.DeleteFolder(Path.Combine(RestoreFolder, Folder));
}
