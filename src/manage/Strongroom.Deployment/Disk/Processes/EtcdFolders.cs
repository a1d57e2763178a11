using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Gives etcd's user a member's data, its certificates and its key, and no other file. Every step can be repeated.</summary>
/// <param name="user">The id of etcd's user.</param>
internal sealed class EtcdFolders(Layout layout, uint user)
{
    // clusters/CLUSTER/machine/data-STORE. etcd's user can change only what is below that.
    private const int DepthOfData = 3;

    /// <summary>Returns why the folders can't be shared with etcd's user, or null.</summary>
    /// <remarks>That user can't influence the result.</remarks>
    public static string? FindObstacle(Layout layout) =>
        SharedFolder.CanShare(layout.Root) ? FindObstacle(new DirectoryInfo(layout.Clusters), DepthOfData) : DescribeMissingAcls(layout.Root);

    public void ShareSockets() => Share(layout.EtcdUserFolder);

    public void ShareData(string folder)
    {
        Share(folder);
        AllowReading(Path.GetDirectoryName(folder)!);
    }

    /// <summary>Lets the user reach and read a file in DIR/clusters, until the file is replaced.</summary>
    public void AllowReading(string file)
    {
        for (var path = file; path.StartsWith(layout.Clusters, StringComparison.Ordinal); path = Path.GetDirectoryName(path)!)
        {
            SharedFolder.Admit(path, UnixUser.Own, user);
        }
    }

    private static string DescribeMissingAcls(string folder) => $"The file system of {folder} has no POSIX ACLs. Turn them on";

    private static string? FindObstacle(DirectoryInfo folder, int depth)
    {
        if (folder.LinkTarget is not null)
        {
            return $"{folder.FullName} is a link. Replace it by a bind mount";
        }

        if (!SharedFolder.CanShare(folder.FullName))
        {
            return DescribeMissingAcls(folder.FullName);
        }

        try
        {
            var subfolders = depth == 0 ? [] : folder.GetDirectories();
            return subfolders.Select(subfolder => FindObstacle(subfolder, depth - 1)).FirstOrDefault(obstacle => obstacle is not null);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Share(string folder)
    {
        // Create the folder only if its parent exists, so that a DIR that was just removed is not created again.
        if (!Directory.Exists(folder) && Directory.Exists(Path.GetDirectoryName(folder)))
        {
            PrivateFiles.CreateDirectory(folder);
            DiskSync.DirectoryOf(folder);
        }

        SharedFolder.Share(folder, UnixUser.Own, user, canWrite: true);
    }
}
