using Strongroom.Audit.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Files;

namespace Strongroom.Evidence.Gathering;

/// <summary>The audit log of one HSM in a folder: an export, or the log that was kept when the HSM was removed.</summary>
/// <param name="Hsm">The HSM that the log's first record names.</param>
/// <param name="Folder">The folder with the segments and hsm.crt.</param>
/// <param name="End">The signed end of an export. Null if the folder has none.</param>
/// <param name="IsRestoreTest">Whether the HSM was only created to test a backup. Its other events are not part of the cluster's history.</param>
internal sealed record StoredLog(HsmId Hsm, string Folder, AuditHead? End, bool IsRestoreTest)
{
    /// <exception cref="RefusalException">The folder is not an export of this cluster.</exception>
    public static IReadOnlyList<StoredLog> ReadExport(string export, string cluster, bool isRestoreTest)
    {
        const string Remedy = "Create an export with: cloudhsm-cli audit export --path FOLDER";
        var logs = new List<StoredLog>();
        var folders = Directory.Exists(export) ? Directory.GetDirectories(export, "hsm-*").Prepend(export) : [];
        foreach (var (log, logCluster) in ReadAll(folders, isRestoreTest))
        {
            if (logCluster != cluster)
            {
                throw new RefusalException($"The log in {log.Folder} is from {logCluster}, not from {cluster}.");
            }

            logs.Add(log);
        }

        return logs.Count > 0 ? logs : throw new RefusalException($"{export} does not contain an audit log.", Remedy);
    }

    /// <summary>Returns the logs that the deployment has kept of the cluster's removed HSMs.</summary>
    public static IReadOnlyList<StoredLog> OfRemovedHsms(Layout layout, string cluster) =>
        // Every HSM's folder has the same parent, so any id gives it.
        ReadSubfolders(Path.GetDirectoryName(layout.LostAudit(HsmId.New()))!, cluster, isRestoreTest: false);

    /// <summary>Returns the logs that <c>strongroom backup verify</c> has kept.</summary>
    public static IReadOnlyList<StoredLog> OfBackupTests(Layout layout, string cluster) => ReadSubfolders(layout.TestedBackups, cluster, isRestoreTest: true);

    public IEnumerable<string> ListFiles()
    {
        string[] others = [Path.Combine(Folder, LogFiles.Certificates), Path.Combine(Folder, LogFiles.End)];
        return LogFiles.Segments(Folder).Select(file => file.Path).Concat(others).Where(File.Exists);
    }

    /// <summary>Returns the logs of this cluster in the subfolders of a folder that need not exist.</summary>
    public static StoredLog[] ReadSubfolders(string parent, string cluster, bool isRestoreTest)
    {
        var folders = Directory.Exists(parent) ? Directory.GetDirectories(parent) : [];
        return [.. ReadAll(folders, isRestoreTest).Where(read => read.Cluster == cluster).Select(read => read.Log)];
    }

    private static IEnumerable<(StoredLog Log, string Cluster)> ReadAll(IEnumerable<string> folders, bool isRestoreTest) =>
        folders.Select(folder => Read(folder, isRestoreTest)).OfType<(StoredLog, string)>();

    // Returns null if the folder has no segments.
    private static (StoredLog Log, string Cluster)? Read(string folder, bool isRestoreTest)
    {
        if (LogFiles.Segments(folder) is not [var first, ..])
        {
            return null;
        }

        try
        {
            using var reader = LogFiles.Open(first);
            if (reader.Next() != SegmentStep.Record || RecordReader.Read(reader.Record) is not OpeningRecord opening)
            {
                throw new AuditFormatException($"{Path.GetFileName(first.Path)} does not begin like a segment");
            }

            if (!File.Exists(Path.Combine(folder, LogFiles.Certificates)))
            {
                throw new AuditFormatException($"{LogFiles.Certificates} is missing");
            }

            var end = Path.Combine(folder, LogFiles.End);
            var head = File.Exists(end) ? AuditHead.FromJson(SavedText.ReadFile(end)) : null;
            return (new StoredLog(HsmId.Parse(opening.Hsm), folder, head, isRestoreTest), opening.Cluster);
        }
        catch (AuditFormatException error)
        {
            throw new RefusalException($"Cannot read the audit log in {folder}: {error.Message}.", "Use an undamaged copy of the folder.", error);
        }
    }
}
