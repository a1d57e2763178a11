using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Deployment.Upgrades;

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

    /// <summary>Call this before the servers start. The first call moves a deployment that had only one user.</summary>
    public void Prepare()
    {
        Func<string?[]>[] readers = [ListKmsFiles, ListXksFiles, ofConsole];
        _lent.Begin(() => layout.HasServersUser ? [] : readers.SelectMany(ReadIfValid).OfType<string>().Where(file => file.Length > 0));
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

        ShellEnvironment.LeaveSharedFolder(layout);
        Share(CreateIfMissing(_trail.Prepare()), canWrite: true);
        Follow();
    }

    /// <summary>Shares what commands have created or restored since the last call.</summary>
    public void Follow()
    {
        CreateIfMissing(_trail.Commands);
        var existing = ListSharedFolders(layout).Where(Directory.Exists);
        foreach (var folder in existing.Where(folder => folder != _trail.Present && (folder != _endpoint.Folder || TryPrepareRecords())))
        {
            Share(folder, canWrite: true);
        }

        // The log has many files, and only the servers add some.
        if (!SharedFolder.IsShared(_trail.Present))
        {
            Share(CreateIfMissing(_trail.Present), canWrite: true);
        }
    }

    /// <summary>Takes back the files that no settings name any more. The servers can keep a file this way, but can't get one.</summary>
    public void EndLoans()
    {
        TakeBackEtcdKeys();
        try
        {
            var named = ListKmsFiles().Concat(ListXksFiles()).Concat(ofConsole()).Concat(KmsStores().Select(store => store.MembersFile));
            _lent.KeepOnly([.. named.OfType<string>()], DateTime.UtcNow.AddMinutes(-5));
        }
        catch (Exception invalid) when (invalid is RefusalException or IdentityException)
        {
            // The files may be needed again when the settings are repaired.
        }
    }

    /// <summary>Returns why the folders can't be shared, or null. Call this only before the first move, because the servers can change the answer afterwards.</summary>
    internal static string? FindObstacle(Layout layout)
    {
        var trailLink = Path.Combine(new KmsFiles(layout).Folder, "trail");
        var folders = ListSharedFolders(layout).Where(Directory.Exists).Select(folder => new DirectoryInfo(folder));
        foreach (var entry in folders.SelectMany(Walk).Prepend(new DirectoryInfo(layout.Root)))
        {
            var target = entry.FullName == layout.Root ? null : entry.LinkTarget;
            if (target is not null && (entry.FullName != trailLink || target != "../trail"))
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

    /// <summary>Whether an endpoint or an XKS proxy is set up.</summary>
    internal static bool HasServers(Layout layout) => new EndpointFiles(layout).Exist || Directory.Exists(XksSetup.FolderOf(layout));

    // The endpoint is served as soon as it can be read, so its folder comes after the KMS's.
    private static string[] ListSharedFolders(Layout layout) =>
        [
            new TrailFolders(layout).Present,
            new TrailFolders(layout).Commands,
            new KmsFiles(layout).Folder,
            XksSetup.FolderOf(layout),
            Path.GetDirectoryName(ConsoleProgram.SettingsFile(layout))!,
            new EndpointFiles(layout).Folder,
            layout.Servers,
        ];

    private static string CreateIfMissing(string folder)
    {
        // This must not bring back a DIR that was just removed.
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

    // A server with invalid settings does not serve, and the status says why.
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

    // The files of release 0.1 include some that the servers can't read, so the owner turns them into records first. If that fails, the status says why.
    private bool TryPrepareRecords()
    {
        try
        {
            if (!SharedFolder.IsShared(_endpoint.Folder) && _endpoint.Records.Local is { Version: 0 } local && local.Committed.Folders.Any())
            {
                _endpoint.Records.Update(earlier => earlier);
            }

            return true;
        }
        catch (IdentityException)
        {
            // The KMS repairs a damaged copy of the records, and needs the folder for that.
            return File.Exists(Path.Combine(_endpoint.Folder, DeploymentRecords.FileName)) || !new EarlierReleases(layout).HasEndpointFiles;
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

    private IEnumerable<(string Location, string? MembersFile)> KmsStores() =>
        DeploymentFile.Read(layout).Clusters.Select(cluster => new ClusterStore(layout, cluster).FollowedKmsLocation);

    // Releases up to 0.9.0 lent these keys. The servers could keep them by naming them in their settings.
    private void TakeBackEtcdKeys()
    {
        foreach (var key in ReadIfValid(() => [.. KmsStores().Select(store => EtcdAccess.Parse(store.Location)?.Key)]).OfType<string>())
        {
            _lent.TakeBack(key);
        }
    }

    private string?[] ListXksFiles() => XksSetup.FileOf(layout).Read() is { } xks ? [xks.Certificate, xks.CertificateKey, xks.ClientAuthority] : [];
}
