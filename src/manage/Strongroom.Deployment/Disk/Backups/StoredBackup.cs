using System.Text;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A backup of the deployment.</summary>
public sealed record StoredBackup(string Cluster, long Bytes, DateTimeOffset Written)
{
    private const string Magic = "strongroom-backup";

    /// <summary>The backups that commands and the CloudHSM API made, including copies in other regions and in repositories outside DIR.</summary>
    public static IEnumerable<StoredBackup> All(Layout layout)
    {
        var regionFolders = IfPresent.ListFolders(layout.Regions).Select(region => Path.Combine(region, "backups"));
        var folders = regionFolders.Prepend(layout.Backups).Where(Directory.Exists);
        var local = folders.SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles()).Select(Read);
        var regions = new RegionFiles(layout);
        var ownBackups = new ApiRecordFile(layout).Read().Backups.Where(backup => !backup.IsForeign);
        var uploaded = ownBackups.Where(backup => regions.FindRepositoryRegion(backup) is not null && !regions.HasFileOf(backup));
        return local.OfType<StoredBackup>().Concat(uploaded.Select(backup => new StoredBackup(backup.Content, backup.Bytes, backup.Created)));
    }

    // Recognizes a backup by its first line, which names the cluster. Null if the file is not a backup.
    private static StoredBackup? Read(FileInfo file)
    {
        var words = Encoding.ASCII.GetString(BackupFile.ReadStart(file.FullName, maxBytes: 128)).Split(' ');
        return words is [Magic, _, var cluster, ..] ? new StoredBackup(cluster, file.Length, file.LastWriteTimeUtc) : null;
    }
}
