using Strongroom.Audit;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Sends this machine's log of calls and the audit logs of its HSMs to the store for backups. One loop uses this class.</summary>
internal sealed class LogShipping(Layout layout, Func<DateTimeOffset, bool> isExpired)
{
    // A snapshot can preserve this process with its memory. Its clock then jumps, and the shippers must ask the store again.
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (LogShipper Shipper, DateTimeOffset Used)> _shippers = [];

    /// <summary>Sends the log up to its newest mark, so the store has only lines that are durable here.</summary>
    public async Task SendCallsAsync(CancellationToken cancel)
    {
        var folder = new TrailFolders(layout).Own;
        if (
            LogStore.Of(layout, new TrailAnchoring(layout).Cluster) is not { } store
            || MarkFile.FindSigned(folder) is not { Mark.Log: var id }
            || !TrailLink.IsLogId(id)
        )
        {
            return;
        }

        await SendAsync(store, id, LocalLogs.ListCallFiles(folder), cancel);
    }

    public async Task SendAuditLogsAsync(CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        foreach (var hsm in deployment.Hsms)
        {
            if (
                LocalLogs.HasAuditLog(layout, hsm)
                && LogStore.Of(layout, Array.Find(deployment.Clusters, cluster => cluster.Cluster == hsm.Cluster)) is { } store
            )
            {
                await SendAsync(store, hsm.Hsm, LocalLogs.ListAuditFiles(layout, hsm), cancel);
            }
        }
    }

    private async Task SendAsync(LogStore store, string source, List<(string, long?)> files, CancellationToken cancel)
    {
        var isCurrent =
            _shippers.Remove(source, out var known) && known.Shipper.Store.Record == store.Record && (DateTimeOffset.UtcNow - known.Used).Duration() < MaxPause;
        var shipper = isCurrent ? known.Shipper : new LogShipper(store, source);
        try
        {
            await shipper.RunAsync(files, isExpired, cancel);
        }
        catch (FileNotFoundException)
        {
            // A file got its next form meanwhile. The next round sends that.
        }

        _shippers[source] = (shipper, DateTimeOffset.UtcNow);
    }
}
