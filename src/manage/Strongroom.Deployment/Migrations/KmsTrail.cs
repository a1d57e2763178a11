using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Deployment.Migrations;

/// <summary>Before 0.5.0, only the KMS had a log of calls, in DIR/kms/trail.</summary>
internal static class KmsTrail
{
    public static bool IsInKmsFolder(Layout layout) => !Path.Exists(new TrailFolders(layout).LocalLog) && Directory.Exists(FolderIn(layout));

    /// <summary>Moves the log to DIR/trail. A log on another disk stays there, and DIR/trail becomes a link.</summary>
    public static void Move(Layout layout)
    {
        var former = FolderIn(layout);
        var present = new TrailFolders(layout).LocalLog;
        if (new DirectoryInfo(former).LinkTarget is not null || !TryMove(former, present))
        {
            Directory.CreateSymbolicLink(present, Path.GetRelativePath(layout.Root, former));
        }

        DiskSync.Directory(layout.Root);
    }

    private static bool TryMove(string from, string to)
    {
        try
        {
            Directory.Move(from, to);
            return true;
        }
        catch (IOException)
        {
            return false; // It is a mount point, or on another file system.
        }
    }

    private static string FolderIn(Layout layout) => Path.Combine(new KmsFiles(layout).Folder, "trail");
}
