using Strongroom.Audit;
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

        await SendAsync(store, id, FilesOf(folder), cancel);
    }

    public async Task SendAuditLogsAsync(CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        foreach (var hsm in deployment.Hsms)
        {
            var folder = Path.Combine(layout.Hsm(hsm.Id), "audit");
            var certificates = Path.Combine(folder, LogFiles.Certificates);
            if (File.Exists(certificates) && LogStore.Of(layout, Array.Find(deployment.Clusters, cluster => cluster.Cluster == hsm.Cluster)) is { } store)
            {
                var segments = LogFiles
                    .Segments(folder)
                    .Select(segment => (segment.Path, segment.Compressed ? (long?)null : new FileInfo(segment.Path).Length));
                await SendAsync(store, hsm.Hsm, [(certificates, null), .. segments], cancel);
            }
        }
    }

    internal static List<(string, long?)> FilesOf(string folder)
    {
        List<(string, long?)> files = [.. Directory.GetFiles(folder, "*.crt").Select(file => (file, (long?)null))];
        var marked = Array.FindAll(TrailPart.In(folder), part => File.Exists(part.Marks));
        foreach (var part in marked)
        {
            // This length is read first, so that it includes no mark of lines that are not sent.
            var marks = MarkFile.FinalLength(part);
            files.AddRange(
                part.Form == PartForm.Plain ? [(part.File, MarkFile.TryReadLast(part)?.Mark.Bytes ?? 0)]
                : part.Form == PartForm.Gone ? []
                : File.Exists(part.Index) ? [(part.File, null), (part.Index, null)]
                : [(part.File, null)]
            );
            files.Add((part.Marks, part == marked[^1] ? marks : null));
        }

        return files;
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
