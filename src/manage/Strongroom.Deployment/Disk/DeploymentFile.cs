using System.Text.Json;

namespace Strongroom.Deployment.Disk;

/// <summary>strongroom.json. Each change replaces the whole file, so readers need no lock.</summary>
/// <remarks>Writers take a lock, so that concurrent commands don't overwrite each other's changes.</remarks>
public static class DeploymentFile
{
    private const long MaxFileLength = 16 << 20;
    private const string RepairHint = "Put back a good copy of the file. Without one, replace the machine, or restore a backup into an empty folder.";

    private static readonly ParsedFile<DeploymentRecord> Parsed = new(DeploymentJson.Default.DeploymentRecord);

    /// <summary>Reads the record. It is empty if DIR does not have the file yet.</summary>
    public static DeploymentRecord Read(Layout layout)
    {
        var file = new FileInfo(layout.DeploymentFile);
        if (!file.Exists)
        {
            if (HasRunHsms(layout))
            {
                throw new RefusalException(
                    $"{file.FullName} is missing, although {layout.Root} has HSMs. Put back a copy, or restore a backup into an empty folder."
                );
            }

            return DeploymentRecord.Empty;
        }

        if (file.Length > MaxFileLength)
        {
            throw new RefusalException($"{layout.DeploymentFile} is larger than {MaxFileLength} bytes; it was not written by strongroom.", RepairHint);
        }

        try
        {
            var record = Parsed.Read(file);
            return record switch
            {
                { Clusters: not null, Hsms: not null, Format: DeploymentRecord.CurrentFormat } => record,
                { Format: > DeploymentRecord.CurrentFormat } => throw new RefusalException(
                    $"{layout.DeploymentFile} has format {record.Format}; this version knows {DeploymentRecord.CurrentFormat}.",
                    Problem.NewerFormat
                ),
                _ => throw new RefusalException($"{layout.DeploymentFile} is incomplete.", RepairHint),
            };
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{layout.DeploymentFile} can't be read: {error.Message}", RepairHint, inner: error);
        }
    }

    public static DeploymentRecord Change(Layout layout, Func<DeploymentRecord, DeploymentRecord> change)
    {
        using var heldLock = Lock(layout.DeploymentFile + ".lock");
        var changed = change(Read(layout));
        PrivateFile.WriteJson(layout.DeploymentFile, changed, DeploymentJson.Default.DeploymentRecord);
        return changed;
    }

    /// <summary>Changes a cluster's entry, and returns it. A missing entry is added first.</summary>
    internal static DeployedCluster Change(Layout layout, DeployedCluster cluster, Func<DeployedCluster, DeployedCluster> change)
    {
        var changed = Change(layout, deployment => deployment with { Clusters = ChangeOrAdd(deployment.Clusters) });
        return changed.Clusters.First(IsSame);

        bool IsSame(DeployedCluster listed) => listed.Cluster == cluster.Cluster;

        DeployedCluster[] ChangeOrAdd(DeployedCluster[] clusters)
        {
            var withCluster = clusters.Any(IsSame) ? clusters : [.. clusters, cluster];
            return [.. withCluster.Select(listed => IsSame(listed) ? change(listed) : listed)];
        }
    }

    public static bool Exists(Layout layout) => File.Exists(layout.DeploymentFile);

    /// <summary>Returns why the file can't be written. Null if it can, or if it does not exist.</summary>
    internal static string? FindWriteFault(Layout layout)
    {
        try
        {
            using var file = File.OpenHandle(layout.DeploymentFile, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            return null;
        }
        catch (Exception error) when (error is UnauthorizedAccessException or IOException)
        {
            return error is FileNotFoundException or DirectoryNotFoundException ? null : error.Message;
        }
    }

    // An hsm.log proves that strongroom.json has existed, because the supervisor starts only the HSMs that it lists.
    // Development mode is left out, because its reset deletes strongroom.json first.
    private static bool HasRunHsms(Layout layout) =>
        !File.Exists(layout.DevelopmentFile)
        && Directory.Exists(layout.Hsms)
        && Directory.EnumerateDirectories(layout.Hsms).Any(folder => File.Exists(Path.Combine(folder, "hsm.log")));

    private static IDisposable Lock(string path)
    {
        try
        {
            return FileLock.Take(path);
        }
        catch (IOException error)
        {
            throw new RefusalException($"{path} could not be locked: {error.Message}", inner: error);
        }
    }
}
