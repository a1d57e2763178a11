using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The folder of one running <c>strongroom dev</c>. Disposing it releases the folder, and removes it if it is temporary.</summary>
public sealed class DevelopmentFolder : IDisposable
{
    private const string TemporaryPrefix = "strongroom-dev-";
    private const string LockName = "development.lock";

    // An empty file that marks a temporary folder, because --dir can have the same kind of name.
    // Only the holder of the lock creates or deletes it.
    private const string MarkName = "development.temporary";

    // A reset deletes only these, because people may keep other files beside them.
    private static readonly string[] OwnNames =
    [
        .. "strongroom.json cloudhsm-api.json time.json usage.json env ceremony customer client clusters hsms endpoint".Split(' '),
        .. "kms kms-anchor console xks vault kmip regions backups backup-keys audit-of-lost-hsms tested-backups".Split(' '),
    ];

    private readonly FileStream _lock;
    private readonly bool _isTemporary;

    private DevelopmentFolder(Layout layout, bool isTemporary)
    {
        Layout = layout;
        _isTemporary = isTemporary;
        var file = Path.Combine(Directory.CreateDirectory(layout.Root, PrivateFile.OwnerOnlyDirectory).FullName, LockName);
        _lock = ChangeLock.TryOpenExclusively(file)
            ?? throw new RefusalException($"Another `strongroom dev` runs in {layout.Root}.", "Stop it, or choose another --dir.");
    }

    public Layout Layout { get; }

    /// <param name="directory">Null for a temporary folder.</param>
    /// <param name="choose">Applies the user's options to the stored or default values.</param>
    public static DevelopmentFolder Open(string? directory, bool reset, Func<DevelopmentRecord, DevelopmentRecord> choose)
    {
        // Check the user's values before any folder is created or deleted.
        if (choose(DevelopmentRecord.Default).FindFault() is { } fault)
        {
            throw new RefusalException(fault);
        }

        if (directory is null)
        {
            DeleteAbandoned(Path.GetTempPath());
        }

        var layout = new Layout(directory ?? Path.Combine(Path.GetTempPath(), TemporaryPrefix + ResourceName.Generate()));
        var isOwnFolder = DevelopmentRecord.Exists(layout)
            ? DeploymentFile.Read(layout).Clusters.All(cluster => DevelopmentMode.IsDevelopmentCluster(cluster.Cluster))
            : IsEmpty(layout);
        if (!isOwnFolder)
        {
            throw new RefusalException(
                $"{layout.Root} has files that `strongroom dev` did not create. The mode of a deployment can't be changed.",
                "Choose a new or empty --dir."
            );
        }

        var folder = new DevelopmentFolder(layout, isTemporary: directory is null);
        try
        {
            folder.SetTemporaryMarker(isTemporary: directory is null);
            folder.ResetOrReuse(reset, choose);
            return folder;
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Deletes all keys and users. Nothing may run in the folder.</summary>
    public void Clear(DevelopmentRecord values)
    {
        var incomplete = values with { IsComplete = false, ClockAhead = TimeSpan.Zero, ClockUndone = TimeSpan.Zero };
        incomplete.Write(Layout);
        foreach (var path in OwnNames.Select(name => Path.Combine(Layout.Root, name)))
        {
            IfPresent.DeleteFolder(path);
            File.Delete(path);
        }
    }

    public void Dispose()
    {
        using (_lock)
        {
            // Remove the marker while the lock is held, so that no other start deletes the folder at the same time.
            SetTemporaryMarker(isTemporary: false);
        }

        if (_isTemporary)
        {
            IfPresent.DeleteFolder(Layout.Root);
        }
    }

    /// <summary>Deletes the temporary folders that this user's killed runs have left.</summary>
    internal static void DeleteAbandoned(string parent)
    {
        if (!Directory.Exists(parent))
        {
            return;
        }

        var options = new EnumerationOptions { IgnoreInaccessible = true };
        foreach (var folder in Directory.GetDirectories(parent, TemporaryPrefix + "*", options))
        {
            try
            {
                DeleteIfAbandoned(folder);
            }
            catch (Exception undeletable) when (undeletable is IOException or UnauthorizedAccessException)
            {
                // Usually, a running `strongroom dev` has the lock. No old folder may prevent this start.
            }
        }
    }

    private static void DeleteIfAbandoned(string folder)
    {
        // Another user could redirect the deletion by replacing a subfolder with a link.
        var isOwn = FileOwner.Find(folder, followsLink: false)?.User == UnixUser.Own;
        var mark = Path.Combine(folder, MarkName);
        if (!isOwn || !File.Exists(mark))
        {
            return;
        }

        using var heldLock = File.Open(Path.Combine(folder, LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None);

        // Check the mark again under the lock. The HSM of a killed run may also still use the folder for a moment.
        if (File.Exists(mark) && !IsOnAnyCommandLine(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static bool IsOnAnyCommandLine(string folder) =>
        ProcFiles.ListProcesses().Any(pid => ProcFiles.ReadCommandLine(pid).Contains(folder, StringComparison.Ordinal));

    // A later start deletes folders with this marker. If --dir names the folder of a killed run, the marker is removed.
    private void SetTemporaryMarker(bool isTemporary)
    {
        var mark = Path.Combine(Layout.Root, MarkName);
        if (isTemporary)
        {
            File.Create(mark).Dispose();
        }
        else if (File.Exists(mark))
        {
            File.Delete(mark);
        }
    }

    private void ResetOrReuse(bool reset, Func<DevelopmentRecord, DevelopmentRecord> choose)
    {
        var stored = !reset && DevelopmentRecord.Exists(Layout) ? DevelopmentRecord.Read(Layout) : null;
        if (stored is not { IsComplete: true })
        {
            Clear(choose(DevelopmentRecord.Default));
            return;
        }

        // Only the choice of endpoints may differ from the earlier run.
        var withStoredEndpoints = choose(stored) with { SetsOnlyOwnEndpoints = stored.SetsOnlyOwnEndpoints, SetsOnlyKmsEndpoint = stored.SetsOnlyKmsEndpoint };
        if (withStoredEndpoints != stored)
        {
            throw new RefusalException(
                $"{Layout.Root} keeps its account {stored.Account}, its region {stored.Region}, its label and its PIN.",
                "Leave these options out. Or add --reset, which deletes its keys."
            );
        }

        choose(stored).Write(Layout);
    }

    private static bool IsEmpty(Layout layout) => !Directory.Exists(layout.Root) || new DirectoryInfo(layout.Root).EnumerateFileSystemInfos().All(IsIgnored);

    // The "development." files are the lock and the drafts, which `strongroom dev` creates before anything else.
    private static bool IsIgnored(FileSystemInfo entry) =>
        entry.Name == "lost+found" || entry.Name.TrimStart('.').StartsWith("development.", StringComparison.Ordinal);
}
