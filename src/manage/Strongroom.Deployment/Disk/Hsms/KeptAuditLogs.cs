using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.Audit.Records;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>The audit logs of HSMs that have left their cluster. They are part of the cluster's history, so only a person deletes them.</summary>
internal static class KeptAuditLogs
{
    /// <summary>Moves the log out of an HSM's folder before that is deleted. The HSM's process must have ended.</summary>
    public static void Keep(Layout layout, HsmId hsm)
    {
        var log = Path.Combine(layout.Hsm(hsm), "audit");
        var kept = layout.LostAudit(hsm);
        if (!Directory.Exists(log))
        {
            return;
        }

        // A new HSM can be given the id of a removed one.
        for (var number = 2; Directory.Exists(kept); number++)
        {
            kept = $"{layout.LostAudit(hsm)}.{number}";
        }

        var folder = Directory.CreateDirectory(Path.GetDirectoryName(kept)!, PrivateFile.OwnerOnlyDirectory);
        DiskSync.DirectoryOf(folder.FullName);
        Directory.Move(log, kept);
        DiskSync.DirectoryOf(kept);
    }

    /// <summary>Returns the segments of a cluster's removed HSMs.</summary>
    public static List<SegmentCopy> ListSegments(Layout layout, string cluster) =>
        [.. ListFolders(layout, cluster).SelectMany(log => ListNonEmptySegments(log.Value).Select(file => SegmentCopy.Of(log.Key, file)))];

    /// <summary>Returns the folder for the id of each removed HSM. If several HSMs had the same id, it takes the last one.</summary>
    public static Dictionary<string, string> ListFolders(Layout layout, string cluster)
    {
        var allFolders = IfPresent.ListFolders(layout.LostAudits);
        Dictionary<string, string> folders = [];

        // The names are ID, ID.2, … ID.10. Sorting by length and then by name puts the newest first.
        foreach (var folder in allFolders.OrderByDescending(name => name.Length).ThenByDescending(name => name, StringComparer.Ordinal))
        {
            var opening = ListNonEmptySegments(folder).Select(ReadOpening).FirstOrDefault(record => record is not null);
            if (opening?.Cluster == cluster)
            {
                folders.TryAdd(opening.Hsm, folder);
            }
        }

        return folders;
    }

    public static bool IsClosed(string folder) => ListNonEmptySegments(folder) is [.., var last] && SegmentScan.Of(LogFiles.Open(last)).IsClosed;

    // A file can be empty or gone: an HSM creates its next segment in advance, and deletes it again when it stops.
    private static SegmentFile[] ListNonEmptySegments(string folder) =>
        [.. LogFiles.Segments(folder).Where(file => new FileInfo(file.Path) is { Exists: true, Length: > 0 })];

    private static OpeningRecord? ReadOpening(SegmentFile file)
    {
        using var reader = LogFiles.Open(file);
        return SegmentScan.ReadOpening(reader);
    }
}
