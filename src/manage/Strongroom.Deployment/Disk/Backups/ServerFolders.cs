using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>The folders of the <see cref="ServerPart"/>s, as backups see them. Dates are UTC, and are in 1601 if the file is missing.</summary>
internal sealed class ServerFolders(Layout layout)
{
    private const int MaxCopyLength = 2 << 20;

    // The servers rewrite these files although nobody changes anything.
    private static readonly string[] SelfChangingFiles = ["time.json", "key-uses.json"];

    private readonly KmsFiles _kms = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);

    public bool HasKms => Directory.Exists(_kms.Folder);

    public DateTime Started => File.GetLastWriteTimeUtc(layout.ServersSocket);

    public DateTime KmsConfigured => File.GetLastWriteTimeUtc(_kms.RecordFile);

    public DateTime AnchorWritten => File.GetLastWriteTimeUtc(_kms.Anchor);

    public static bool IsTooLarge(string copy) => new FileInfo(copy).Length > MaxCopyLength;

    /// <summary>Returns the names of the folders that exist, in the order of a restore.</summary>
    public string[] List() => [.. ServerPart.All.Select(part => part.Folder).Where(folder => Path.Exists(Path.Combine(layout.Root, folder)))];

    public string[] FilesOf(ServerPart part) => IfPresent.ListFiles(Path.Combine(layout.Root, part.Folder));

    /// <summary>Returns when each file that a restore needs was last written.</summary>
    public IEnumerable<DateTime> ReadDatesOfSettings() =>
        from file in ServerPart.All.SelectMany(part => part.ListBackedUpFiles(layout))
        let name = Path.GetFileName(file)
        where !SelfChangingFiles.Contains(name)
        // Skip the local copy of the records if the KMS already has all of its changes.
        let isSyncedCopy = name == DeploymentRecords.FileName && _endpoint.Records.Local is { Revision: > 0, Queue: [] }
        where !isSyncedCopy
        select File.GetLastWriteTimeUtc(file);

    public IEnumerable<WireBackupFile> FindForBackup(Func<string, bool> isNeedless)
    {
        string[] fixedFiles = [_endpoint.Authority, _kms.Anchor, new SetAsideRecords(_kms.Folder, records: null).PendingFile];
        var serverFiles = ServerPart.All.SelectMany(part => part.ListBackedUpFiles(layout)).Where(file => !isNeedless(file));
        var existing = fixedFiles.Concat(serverFiles).Where(File.Exists);
        return existing.Select(file => new WireBackupFile(Path.GetRelativePath(layout.Root, file), file));
    }

    /// <summary>Whether <paramref name="listed"/> lacks a file that the KMS has since created and a restore needs.</summary>
    public bool HasLateFile(WireBackupFile[] listed) => _kms.FilesCreatedLater.Where(File.Exists).Except(listed.Select(file => file.Path)).Any();

    /// <summary>Moves these folders and the copy of the KMS's anchor into a new folder, and returns its path.</summary>
    public string MoveAside(string[] folderNames, TimeProvider time)
    {
        // The name contains the Unix time. If that name is taken, the following seconds are tried.
        var target = Enumerable
            .InfiniteSequence(time.GetUtcNow().ToUnixTimeSeconds(), 1)
            .Select(unixTime => Path.Combine(layout.Root, $"{OldDataFolders.KmsPrefix}{unixTime}"))
            .First(folder => !Path.Exists(folder));
        Directory.CreateDirectory(target, PrivateFile.OwnerOnlyDirectory);
        if (File.Exists(_kms.AnchorCopy))
        {
            File.Move(_kms.AnchorCopy, Path.Combine(target, Path.GetFileName(_kms.AnchorCopy)));
        }

        foreach (var folder in folderNames)
        {
            Directory.Move(Path.Combine(layout.Root, folder), Path.Combine(target, folder));
        }

        _endpoint.Records.Invalidate();
        DiskSync.Directory(target);
        return target;
    }
}
