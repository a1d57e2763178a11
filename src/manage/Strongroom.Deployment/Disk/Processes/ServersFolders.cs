using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Gives the servers' user the folders that it needs, and no others. Every step can be repeated. Thread-safe.</summary>
/// <param name="user">The id of the servers' user.</param>
/// <param name="ofConsole">Returns the files that the console's settings name.</param>
public sealed class ServersFolders(Layout layout, uint user, Func<string?[]> ofConsole)
{
    private readonly LentFiles _lent = new(layout);
    private readonly TrailFolders _trail = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);

    public uint User => user;

    /// <summary>Shares the folders before the servers start. The first call migrates a one-user deployment.</summary>
    public void Prepare()
    {
        // Once the servers have their own user, they can edit their settings. So the files that the settings name are
        // copied for them only before that.
        Func<string?[]>[] readers = [ListKmsFiles, ListXksFiles, ofConsole];
        var namedFiles = readers.SelectMany(ReadIfValid).OfType<string>().Where(file => file.Length > 0);
        _lent.CreateFolderOnce(() => layout.HasServersUser ? [] : namedFiles);
        TakeBackEtcdKeys();
        Share(_lent.Folder, canWrite: false);
        CreateIfMissing(layout.Servers);
        DiskSync.Directory(layout.Root);
        _lent.Refresh();

        MoveIfPresent(Path.Combine(layout.Root, "kms-anchor"), new KmsFiles(layout).AnchorCopy);
        if (!SharedFolder.IsShared(_endpoint.Folder) && !File.Exists(_endpoint.Environment))
        {
            MoveIfPresent(Path.Combine(_endpoint.Folder, "env"), _endpoint.Environment);
        }

        ShellEnvironment.UseProtectedEndpointFile(layout);
        Share(CreateIfMissing(_trail.LocalLog), canWrite: true);
        ShareNewFolders();
    }

    /// <summary>Shares what commands have created or restored since the last call.</summary>
    public void ShareNewFolders()
    {
        CreateIfMissing(_trail.Commands);
        var existing = ListSharedFolders(layout).Where(Directory.Exists);
        foreach (var folder in existing.Where(folder => folder != _trail.LocalLog))
        {
            Share(folder, canWrite: true);
        }

        // The trail is shared only once, because it has many files, and only the servers add new ones.
        if (!SharedFolder.IsShared(_trail.LocalLog))
        {
            Share(CreateIfMissing(_trail.LocalLog), canWrite: true);
        }
    }

    /// <summary>Deletes the file copies that were made for the servers and are no longer named in any settings.</summary>
    /// <remarks>It never creates a copy, even if the settings name a new file.</remarks>
    public void DeleteUnusedCopies()
    {
        TakeBackEtcdKeys();
        try
        {
            var namedFiles = ListKmsFiles().Concat(ListXksFiles()).Concat(ofConsole()).Concat(ListKmsStores().Select(store => store.MembersFile));
            _lent.KeepOnly([.. namedFiles.OfType<string>()], lentSince: DateTime.UtcNow.AddMinutes(-5));
        }
        catch (Exception invalid) when (invalid is RefusalException or IdentityException)
        {
            // The files may be needed again when the settings are repaired.
        }
    }

    /// <summary>Returns why the folders can't be shared with the servers' user, or null.</summary>
    /// <remarks>Call this only before the folders are first shared. Afterwards, the servers can change the answer.</remarks>
    internal static string? FindObstacle(Layout layout)
    {
        var trailLink = Path.Combine(new KmsFiles(layout).Folder, "trail");
        var folders = ListSharedFolders(layout).Where(Directory.Exists).Select(folder => new DirectoryInfo(folder));
        foreach (var entry in folders.SelectMany(Walk).Prepend(new DirectoryInfo(layout.Root)))
        {
            var target = entry.FullName == layout.Root ? null : entry.LinkTarget; // DIR itself may be a link.
            var isTrailLink = entry.FullName == trailLink && target == "../trail";
            if (target is not null && !isTrailLink)
            {
                return $"{entry.FullName} is a link. Replace it by a copy or a bind mount";
            }

            if (target is null && entry is DirectoryInfo && !SharedFolder.CanShare(entry.FullName))
            {
                return $"The file system of {entry.FullName} has no POSIX ACLs. Turn them on";
            }
        }

        return null;

        static IEnumerable<FileSystemInfo> Walk(FileSystemInfo entry) =>
            entry is DirectoryInfo { LinkTarget: null, Exists: true } folder ? folder.GetFileSystemInfos().SelectMany(Walk).Prepend(entry) : [entry];
    }

    internal static bool HasServers(Layout layout) => new EndpointFiles(layout).Exist || Directory.Exists(XksSetup.FolderOf(layout));

    // The folders are shared in this order. The endpoint starts serving once its folder is shared, and needs the KMS's.
    private static string[] ListSharedFolders(Layout layout) =>
        [
            new TrailFolders(layout).LocalLog,
            new TrailFolders(layout).Commands,
            new KmsFiles(layout).Folder,
            XksSetup.FolderOf(layout),
            Path.GetDirectoryName(ConsoleProgram.SettingsFile(layout))!,
            new EndpointFiles(layout).Folder,
            layout.Servers,
        ];

    private static string CreateIfMissing(string folder)
    {
        // Create the folder only if its parent exists, so that a DIR that was just removed is not created again.
        if (!Path.Exists(folder) && Directory.Exists(Path.GetDirectoryName(folder)))
        {
            PrivateFiles.CreateDirectory(folder);
        }

        return folder;
    }

    private static void MoveIfPresent(string from, string to)
    {
        if (File.Exists(from))
        {
            DurableFile.Rename(from, to);
            DiskSync.DirectoryOf(from);
        }
    }

    // Returns no paths if the settings are invalid. That server then does not serve, and the status says why.
    private static string?[] ReadIfValid(Func<string?[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception invalid) when (invalid is RefusalException or IdentityException)
        {
            return [];
        }
    }

    private void Share(string folder, bool canWrite) => SharedFolder.Share(folder, UnixUser.Own, user, canWrite);

    private string?[] ListKmsFiles() =>
        new KmsFiles(layout).Read() is { } kms
            ?
            [
                kms.ProxyAuthorities,
                kms.ProxyClientCertificate,
                kms.ProxyClientKey,
                kms.ClusterClientCertificate,
                kms.ClusterClientKey,
                kms.AttestationAuthorities,
            ]
            : [];

    private IEnumerable<(string Location, string? MembersFile)> ListKmsStores() =>
        DeploymentFile.Read(layout).Clusters.Select(cluster => new ClusterStore(layout, cluster).FollowedKmsLocation);

    // The servers must have no copy of etcd's client keys. The general clean-up would keep one that they name in their settings.
    private void TakeBackEtcdKeys()
    {
        var keys = ReadIfValid(() => [.. ListKmsStores().Select(store => EtcdAccess.Parse(store.Location)?.Key)]);
        foreach (var key in keys.OfType<string>())
        {
            _lent.TakeBack(key);
        }
    }

    private string?[] ListXksFiles() => XksSetup.FileOf(layout).Read() is { } xks ? [xks.Certificate, xks.CertificateKey, xks.ClientAuthority] : [];
}
