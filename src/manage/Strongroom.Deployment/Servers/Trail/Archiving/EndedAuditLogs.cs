using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>
/// Sends the logs of erased and removed HSMs to the repository. A removal tries at once, because the machine may be switched off next. If the repository
/// fails, the removal continues. The control plane then tries again, and reports failures. Not thread-safe.
/// </summary>
internal sealed class EndedAuditLogs(Layout layout)
{
    // Another machine can be waiting for the receipt.
    private static readonly TimeSpan ClosesWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SendWithin = TimeSpan.FromSeconds(8);

    // The repository that has the whole log, by the log's folder.
    private readonly Dictionary<string, LogRepository> _sent = [];

    /// <summary>Sends the log of an HSM that was just erased. The HSM signs and closes its log after it has answered.</summary>
    public Task TrySendErasedAsync(HsmRecord hsm, CancellationToken cancel) =>
        TrySendWithDeadlineAsync(
            hsm.Cluster,
            async (repository, limit) =>
            {
                var folder = LocalLogs.AuditFolder(layout, hsm);
                await new PollTimer(ClosesWithin).WaitUntilAsync(() => KeptAuditLogs.IsClosed(folder), limit);

                await SendAsync(repository, hsm.Hsm, folder, isExpired: _ => false, limit);
            },
            cancel
        );

    /// <summary>Sends a log that was just moved to the kept logs.</summary>
    public Task TrySendKeptAsync(string cluster, string hsm, CancellationToken cancel) =>
        TrySendWithDeadlineAsync(
            cluster,
            async (repository, limit) =>
            {
                if (KeptAuditLogs.ListFolders(layout, cluster).TryGetValue(hsm, out var folder))
                {
                    await SendAsync(repository, hsm, folder, isExpired: _ => false, limit);
                }
            },
            cancel
        );

    /// <summary>Sends each kept log that this object has not sent yet.</summary>
    public async Task SendAllAsync(DateTimeOffset now, CancellationToken cancel)
    {
        foreach (var cluster in DeploymentFile.Read(layout).Clusters)
        {
            if (LogRepository.FindFor(layout, cluster) is not { } repository)
            {
                continue;
            }

            foreach (var (hsm, folder) in KeptAuditLogs.ListFolders(layout, cluster.Cluster))
            {
                var isSent = _sent.TryGetValue(folder, out var sentTo) && sentTo.IsSameAs(repository);
                if (!isSent && new TrailRetention(layout).FindInRepository(cluster.Cluster) is { } ages)
                {
                    await SendAsync(repository, hsm, folder, written => now - written >= ages.Audit, cancel);
                    _sent[folder] = repository;
                }
            }
        }
    }

    /// <summary>Sends a log's folder, unless its newest file has expired or it would begin a new branch.</summary>
    internal static async Task SendAsync(LogRepository repository, string hsm, string folder, Func<DateTimeOffset, bool> isExpired, CancellationToken cancel)
    {
        var files = LocalLogs.ListAuditFiles(folder);
        var (newestPath, _) = files[^1];
        if (isExpired(LocalLogs.EndOf(newestPath)))
        {
            return;
        }

        // A new branch could hide the log of a new HSM that has the same id.
        var newestBranch = LogBranch.Newest(hsm, await repository.ListSourcesAsync(cancel));
        var paths = files.Select(file => file.Item1);
        if (await LogBranch.ChooseAsync(repository, hsm, paths, cancel) == newestBranch)
        {
            await new LogShipper(repository, hsm).RunAsync(files, isExpired, cancel);
        }
    }

    private async Task TrySendWithDeadlineAsync(string cluster, Func<LogRepository, CancellationToken, Task> send, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(SendWithin);
        try
        {
            if (LogRepository.FindFor(layout, Array.Find(DeploymentFile.Read(layout).Clusters, entry => entry.Cluster == cluster)) is { } repository)
            {
                await send(repository, limit.Token);
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or RefusalException or OperationCanceledException)
        {
            // The log stays on this machine, and the removal must go on.
        }
    }
}
