using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Lists the audit logs in the backup repository, and those that this machine has kept of removed HSMs. It downloads a segment only when that is read.</summary>
public static class ArchivedAuditLogs
{
    /// <summary>Does not throw if a place can't be read, but sets <see cref="AuditArchive.Unreachable"/>.</summary>
    public static async Task<AuditArchive> ListAsync(Layout layout, string cluster, CancellationToken cancel)
    {
        var archive = new AuditArchive();
        try
        {
            archive.Segments.AddRange(KeptAuditLogs.ListSegments(layout, cluster));
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            archive.Unreachable = $"This machine's logs of removed HSMs can't be read: {failed.Message}";
        }

        try
        {
            var store = LogRepository.FindFor(layout, Array.Find(DeploymentFile.Read(layout).Clusters, entry => entry.Cluster == cluster));
            archive.ExpiredBefore = TimeProvider.System.GetUtcNow() - FindRetention(layout, cluster, hasRepository: store is not null);
            if (store is not null)
            {
                await AddRepositoryCopiesAsync(archive, store, cancel);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException)
        {
            archive.Unreachable = $"The backup repository can't be read: {failed.Message}";
        }

        archive.HasFailed = archive.Unreachable is not null;
        return archive;
    }

    internal static async Task AddRepositoryCopiesAsync(AuditArchive archive, LogRepository store, CancellationToken cancel)
    {
        if (store.IncompleteReason is { } uncopied)
        {
            archive.Unreachable = $"The backup repository is incomplete: {uncopied}.";
        }

        var sources = await store.ListSourcesAsync(cancel);
        if (sources.Length == 0)
        {
            await store.ReadClockAsync(cancel); // fails for a folder that is not mounted
        }

        var branches = sources.Select(LogBranch.Parse).Where(branch => !TrailLink.IsLogId(branch.Log));
        foreach (var log in branches.OrderByDescending(branch => branch.Number).GroupBy(branch => branch.Log))
        {
            // The newest branch comes first. Branches reuse segment numbers for different events, so an older branch
            // contributes only the segments below the lowest number so far.
            var lowestNumber = uint.MaxValue;
            foreach (var branch in log)
            {
                var (pieces, growing) = await store.ListFilesAsync(branch.Source, cancel);
                var finished = pieces.ToLookup(piece => piece.File);
                var copies = CopiesOf(store, branch, finished, growing).Where(copy => copy.Number < lowestNumber).ToArray();
                archive.Segments.AddRange(copies);
                lowestNumber = copies.Select(copy => copy.Number).Append(lowestNumber).Min();
                if (finished.Contains(LogFiles.Certificates))
                {
                    archive.Certificates.TryAdd(log.Key, (to, stop) => DownloadAsync(store, branch, finished[LogFiles.Certificates], to, long.MaxValue, stop));
                }
            }
        }
    }

    private static IEnumerable<SegmentCopy> CopiesOf(LogRepository store, LogBranch branch, ILookup<string, LogPiece> finished, string[] growing)
    {
        foreach (var file in finished)
        {
            if (LogFiles.NumberOf(file.Key) is { } number)
            {
                yield return new(branch.Log, number, (to, needed, stop) => DownloadAsync(store, branch, file, to, needed, stop));
            }
        }

        foreach (var name in growing)
        {
            if (LogFiles.NumberOf(name) is { } number)
            {
                yield return new(branch.Log, number, async (to, needed, stop) =>
                    await DownloadAsync(store, branch, await store.ListPiecesAsync(branch.Source, name, stop), to, needed, stop)
                );
            }
        }
    }

    // Downloads the stored version of a file that has the most contiguous bytes. That version's pieces can overlap.
    private static async Task DownloadAsync(
        LogRepository store,
        LogBranch branch,
        IEnumerable<LogPiece> pieces,
        Stream to,
        long neededBytes,
        CancellationToken cancel
    )
    {
        var versions = pieces.GroupBy(piece => piece.Total);
        var fullest = versions.MaxBy(LogPiece.FindContiguousLength)?.ToArray() ?? [];
        foreach (var piece in LogPiece.ChainFrom(0, fullest).TakeWhile(piece => piece.Offset < neededBytes))
        {
            if (await store.TryGetAsync(branch.Source, piece, cancel) is not { } content)
            {
                return; // The piece is damaged. The reader notices that the file ends too early.
            }

            to.Position = piece.Offset;
            await to.WriteAsync(content, cancel);
        }
    }

    private static TimeSpan? FindRetention(Layout layout, string cluster, bool hasRepository)
    {
        var retention = new TrailRetention(layout);
        var age = hasRepository
            ? retention.FindInRepository(cluster)?.Audit
            : DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster).Max(hsm => (TimeSpan?)retention.ReadAuditLimits(hsm).Age);

        // A retention that reaches back before 1970 counts as none, because subtracting it from a date could overflow.
        return age < TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch ? age : null;
    }
}
