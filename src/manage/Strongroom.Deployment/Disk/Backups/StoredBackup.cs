using System.Text;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>A backup of the deployment.</summary>
/// <param name="Cluster">The cluster that it contains.</param>
/// <param name="Bytes">The size of its file.</param>
public sealed record StoredBackup(string Cluster, long Bytes, DateTimeOffset Written)
{
    private const string Head = "strongroom-backup";

    /// <summary>The backups that commands and the CloudHSM API made, including copies in other regions and in repositories outside DIR.</summary>
    public static IEnumerable<StoredBackup> All(Layout layout)
    {
        ArgumentNullException.ThrowIfNull(layout);
        string[] folders =
        [
            layout.Backups,
            .. Directory.Exists(layout.Regions) ? Directory.EnumerateDirectories(layout.Regions).Select(region => Path.Combine(region, "backups")) : [],
        ];
        var regions = new RegionFiles(layout);
        return folders
            .Where(Directory.Exists)
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles())
            .Select(Read)
            .OfType<StoredBackup>()
            .Concat(
                new ApiRecordFile(layout)
                    .Read()
                    .Backups.Where(backup => !backup.IsForeign && regions.RepositoryOf(backup) is not null && !regions.HasFileOf(backup))
                    .Select(backup => new StoredBackup(backup.Content, backup.Bytes, backup.Created))
            );
    }

    // Recognizes a backup by its first line, which names the cluster. Null if the file is not a backup.
    private static StoredBackup? Read(FileInfo file)
    {
        var head = new byte[128];
        using var backup = File.OpenHandle(file.FullName);
        return Encoding.ASCII.GetString(head, 0, RandomAccess.Read(backup, head, 0)).Split(' ') is [Head, _, var cluster, ..]
            ? new StoredBackup(cluster, file.Length, file.LastWriteTimeUtc)
            : null;
    }
}
