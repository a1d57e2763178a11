namespace Strongroom.Deployment.Disk.Servers;

/// <summary>The folders of a cluster's logs, in a backup repository that is a folder itself.</summary>
internal sealed class ShippedLogFolders(string repository, string cluster)
{
    /// <summary>Whether a missing folder only means that nothing was sent yet.</summary>
    public bool HasRepository => Directory.Exists(repository);

    public long FreeBytes => new DriveInfo(repository).AvailableFreeSpace;

    public void DeleteIfEmpty(string source)
    {
        var folder = Path.Combine(repository, "logs", cluster, source);
        if (Directory.Exists(folder) && !Directory.EnumerateFileSystemEntries(folder).Any())
        {
            Directory.Delete(folder);
        }
    }

    public void DeletePiecesFolder(string source, string growing) => IfPresent.DeleteFolder(Path.Combine(repository, "logs", cluster, source, growing));
}
