using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers;
using Strongroom.Deployment.Trail;

namespace Strongroom.Deployment.Separation;

/// <summary>Gives the servers' user the folders that it needs, and no others. Every step can be repeated. Thread-safe.</summary>
/// <param name="user">The id of the servers' user.</param>
public sealed class ServersFolders(Layout layout, uint user)
{
    private readonly LentFiles _lent = new(layout);
    private readonly TrailFolders _trail = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);

    public uint User => user;

    /// <summary>Call this before the servers start. The first call moves a deployment that had only one user.</summary>
    /// <param name="ofConsole">Returns the files that the console's settings name.</param>
    public void Prepare(Func<string?[]> ofConsole)
    {
        Share(Create(_lent.Folder), canWrite: false);
        if (!layout.HasServersUser)
        {
            // Only the owner could write these settings so far.
            foreach (var file in new[] { OfKms, OfXks, ofConsole }.SelectMany(ReadIfValid).Where(file => file is { Length: > 0 }))
            {
                _lent.Lend(file!);
            }

            Create(layout.Servers);
            DiskSync.Directory(layout.Root);
        }

        Move(Path.Combine(layout.Root, "kms-anchor"), new KmsFiles(layout).AnchorCopy);
        if (!SharedFolder.IsShared(_endpoint.Folder) && !File.Exists(_endpoint.Environment))
        {
            Move(Path.Combine(_endpoint.Folder, "env"), _endpoint.Environment);
        }

        ShellEnvironment.LeaveSharedFolder(layout);
        Share(Create(_trail.Prepare()), canWrite: true);
        Follow();
    }

    /// <summary>Shares what commands have created or restored since the last call.</summary>
    public void Follow()
    {
        ReadEarlierFiles();

        // The endpoint is served as soon as it can be read, so its folder comes after the KMS's.
        string[] folders =
        [
            Create(_trail.Commands),
            new KmsFiles(layout).Folder,
            XksSetup.FolderOf(layout),
            Path.GetDirectoryName(ConsoleProgram.SettingsFile(layout))!,
            _endpoint.Folder,
            layout.Servers,
        ];
        foreach (var folder in folders.Where(Directory.Exists))
        {
            Share(folder, canWrite: true);
        }

        // The log has many files, and only the servers add some.
        if (!SharedFolder.IsShared(_trail.Present))
        {
            Share(Create(_trail.Present), canWrite: true);
        }
    }

    private static string Create(string folder)
    {
        // This must not bring back a DIR that was just removed.
        if (!Path.Exists(folder) && Directory.Exists(Path.GetDirectoryName(folder)))
        {
            PrivateFiles.CreateDirectory(folder);
        }

        return folder;
    }

    private static void Move(string from, string to)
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
        catch (Exception invalid) when (invalid is DeploymentException or IdentityException)
        {
            return [];
        }
    }

    // The files of release 0.1 include some that the servers can't read. So the owner turns them into records first.
    private void ReadEarlierFiles()
    {
        try
        {
            if (!SharedFolder.IsShared(_endpoint.Folder) && _endpoint.Records.Local is { Version: 0 } local && local.Committed.Folders.Any())
            {
                _endpoint.Records.Update(earlier => earlier);
            }
        }
        catch (IdentityException)
        {
            // The KMS repairs a damaged copy of the records, and needs the folder for that.
        }
    }

    private void Share(string folder, bool canWrite) => SharedFolder.Share(folder, UnixUser.Own, user, canWrite);

    private string?[] OfKms() =>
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

    private string?[] OfXks() => XksSetup.FileOf(layout).Read() is { } xks ? [xks.Certificate, xks.CertificateKey, xks.ClientAuthority] : [];
}
