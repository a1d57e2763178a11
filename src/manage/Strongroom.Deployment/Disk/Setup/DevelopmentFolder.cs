using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The folder of one running <c>strongroom dev</c>. Disposing it releases the folder, and removes it if it is temporary.</summary>
public sealed class DevelopmentFolder : IDisposable
{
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
        var file = Path.Combine(Directory.CreateDirectory(layout.Root, PrivateFile.OwnerOnlyDirectory).FullName, "development.lock");
        try
        {
            _lock = new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(file))
        {
            throw new RefusalException($"Another `strongroom dev` runs in {layout.Root}.", "Stop it, or choose another --dir.");
        }
    }

    public Layout Layout { get; }

    /// <param name="directory">Null for a temporary folder.</param>
    /// <param name="choose">Gets the stored or the default values, and returns them with those that the user has named.</param>
    public static DevelopmentFolder Open(string? directory, bool reset, Func<DevelopmentRecord, DevelopmentRecord> choose)
    {
        if (choose(DevelopmentRecord.Default).FindFault() is { } fault)
        {
            throw new RefusalException(fault);
        }

        var layout = new Layout(directory ?? Path.Combine(Path.GetTempPath(), "strongroom-dev-" + ResourceName.Draw()));
        var isOwnFolder = DevelopmentRecord.Exists(layout)
            ? DeploymentFile.Read(layout).Clusters.All(cluster => DevelopmentMode.IsOf(cluster.Cluster))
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
            folder.Prepare(reset, choose);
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
        (values with { IsComplete = false, ClockAhead = TimeSpan.Zero, ClockUndone = TimeSpan.Zero }).Write(Layout);
        foreach (var path in OwnNames.Select(name => Path.Combine(Layout.Root, name)))
        {
            IfPresent.DeleteFolder(path);
            File.Delete(path);
        }
    }

    public void Dispose()
    {
        _lock.Dispose();
        if (_isTemporary)
        {
            IfPresent.DeleteFolder(Layout.Root);
        }
    }

    private void Prepare(bool reset, Func<DevelopmentRecord, DevelopmentRecord> choose)
    {
        var stored = !reset && DevelopmentRecord.Exists(Layout) ? DevelopmentRecord.Read(Layout) : null;
        if (stored is not { IsComplete: true })
        {
            Clear(choose(DevelopmentRecord.Default));
            return;
        }

        // Only the choice of endpoints may differ from the earlier run.
        var fixedValues = choose(stored) with { SetsOnlyOwnEndpoints = stored.SetsOnlyOwnEndpoints, SetsOnlyKmsEndpoint = stored.SetsOnlyKmsEndpoint };
        if (fixedValues != stored)
        {
            throw new RefusalException(
                $"{Layout.Root} keeps its account {stored.Account}, its region {stored.Region}, its label and its PIN.",
                "Leave these options out. Or add --reset, which deletes its keys."
            );
        }

        choose(stored).Write(Layout);
    }

    // Ignores lost+found, and the lock and drafts that `strongroom dev` creates first.
    private static bool IsEmpty(Layout layout) =>
        !Directory.Exists(layout.Root)
        || new DirectoryInfo(layout.Root)
            .EnumerateFileSystemInfos()
            .All(entry => entry.Name == "lost+found" || entry.Name.TrimStart('.').StartsWith("development.", StringComparison.Ordinal));
}
