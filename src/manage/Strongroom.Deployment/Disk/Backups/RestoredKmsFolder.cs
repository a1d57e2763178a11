using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>The folder in which a backup's KMS waits until it is put into use.</summary>
internal sealed class RestoredKmsFolder(Layout layout)
{
    private readonly string _folder = layout.RestoredKms.Root;

    public bool Exists => Directory.Exists(_folder);

    public string? Cluster => File.Exists(ClusterFile) && HasArrived ? File.ReadAllText(ClusterFile).Trim() : null;

    public bool ReplacesKms => IsUntouched && File.Exists(ReplacesFile);

    // After a failed restore, the folder has only the cluster's id. Folders from earlier releases lack the id.
    public bool HasArrived => Directory.Exists(_folder) && Directory.EnumerateDirectories(_folder).Any();

    // The folder kms is moved first. Once it has left, the folders in DIR are those of the backup.
    public bool IsUntouched => Directory.Exists(Path.Combine(_folder, "kms"));

    private string ClusterFile => Path.Combine(_folder, "cluster");

    // Exists if the waiting KMS replaces the one that the deployment had for the same cluster.
    private string ReplacesFile => Path.Combine(_folder, "replaces-kms");

    /// <summary>The backup's endpoint.json, after <see cref="HoldBackEndpoint"/>.</summary>
    public EndpointFiles FormerEndpoint => new(new Layout(Path.Combine(_folder, "former")));

    public bool Has(string serverFolder) => Path.Exists(Path.Combine(_folder, serverFolder));

    public string[] ReadMovedRecords() => IfPresent.ReadLines(Path.Combine(_folder, "moved-records"));

    public void Reserve(string cluster, bool replacesKms)
    {
        Directory.CreateDirectory(_folder, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(ClusterFile, cluster + "\n");
        if (replacesKms)
        {
            PrivateFile.Write(ReplacesFile, "");
        }
        else
        {
            File.Delete(ReplacesFile);
        }
    }

    /// <summary>Creates a subfolder that is not moved, so that <see cref="HasArrived"/> stays true afterwards.</summary>
    public void BeginMove() => Directory.CreateDirectory(layout.RestoredKms.Client);

    /// <summary>Puts the endpoint's CA into use, unless an earlier run has done that.</summary>
    public void MoveAuthority()
    {
        var target = new EndpointFiles(layout).Authority;
        var restored = Path.Combine(_folder, Path.GetRelativePath(layout.Root, target));
        if (File.Exists(restored))
        {
            PrivateFile.Write(target, File.ReadAllText(restored), PrivateFile.Everyone);
            File.Delete(restored);
        }
    }

    /// <summary>Takes endpoint.json out of the restored folders before they are moved into DIR.</summary>
    /// <remarks>Otherwise the servers could listen on the former address before the restore has chosen one.</remarks>
    public void HoldBackEndpoint()
    {
        if (new EndpointFiles(layout.RestoredKms) is { Exist: true } restored)
        {
            FormerEndpoint.CreateFolder();
            DiskSync.Directory(_folder);
            DiskSync.DirectoryOf(FormerEndpoint.Folder);
            DurableFile.Rename(restored.RecordFile, FormerEndpoint.RecordFile);
            DiskSync.Directory(restored.Folder);
        }
    }

    /// <summary>Writes the file that keeps a restored XKS proxy from serving.</summary>
    /// <remarks>The proxy starts even without endpoint.json, and would otherwise listen on its former address.</remarks>
    public void HoldBackProxy()
    {
        if (Has("xks"))
        {
            PrivateFile.Write(XksSetup.FileOf(layout.RestoredKms).HoldFile, "");
        }
    }

    /// <summary>Lets the moved XKS proxy serve.</summary>
    public void ReleaseProxy() => IfPresent.DeleteFileDurably(XksSetup.FileOf(layout).HoldFile);

    public void MoveServerFolders()
    {
        foreach (var folder in ServerPart.All.Select(part => part.Folder).Where(folder => Directory.Exists(Path.Combine(_folder, folder))))
        {
            Directory.Move(Path.Combine(_folder, folder), Path.Combine(layout.Root, folder));
        }

        new EndpointFiles(layout).Records.Invalidate();
        DiskSync.Directory(layout.Root);
    }

    public void Delete() => Directory.Delete(_folder, recursive: true);
}
