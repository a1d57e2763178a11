using System.Collections.Concurrent;
using Strongroom.Audit;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Archiving;

/// <summary>Sends this machine's trail and the audit logs of its HSMs to the repository. One loop sends, and any thread can read the properties.</summary>
internal sealed class LogShipping(Layout layout, TimeProvider time)
{
    private const string TrailSubject = "trail";

    private readonly TrailFolders _folders = new(layout);
    private readonly TrailRetention _retention = new(layout);
    private readonly EndedAuditLogs _ended = new(layout);

    // By the HSM's id, or by TrailSubject.
    private readonly ConcurrentDictionary<string, LogArchive> _archives = [];
    private volatile ReportedFinding[] _forecasts = [];

    /// <summary>The local parts of the trail that were read back from the repository, oldest first.</summary>
    public string[] StoredParts => _archives.GetValueOrDefault(TrailSubject)?.Confirmed ?? [];

    /// <summary>The logs that will soon lose records.</summary>
    public ReportedFinding[] Forecasts => _forecasts;

    private LogLimits TrailLimits => new(_folders.Retention, _folders.MaxBytes);

    /// <summary>Sends the log up to its newest mark, so the repository has only lines that are durable here.</summary>
    public async Task SendCallsAsync(CancellationToken cancel)
    {
        var id = MarkFile.FindSigned(_folders.LocalLog)?.Mark.Log;
        if (id is not null && TrailLink.IsLogId(id) && OpenArchive(TrailSubject, id, new TrailAnchoring(layout).Cluster) is { } archive)
        {
            await archive.SendAsync(LocalLogs.ListCallFiles(_folders.LocalLog), TrailLimits, cancel);
        }
    }

    /// <summary>A failure for one HSM does not stop the others' logs from being sent.</summary>
    public Task SendAuditLogsAsync(CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var sends =
            from hsm in deployment.Hsms
            where LocalLogs.HasAuditLog(layout, hsm)
            select SendAuditLogAsync(hsm, Array.Find(deployment.Clusters, cluster => cluster.Cluster == hsm.Cluster), cancel);
        return Task.WhenAll(sends.Append(_ended.SendAllAsync(time.GetUtcNow(), cancel)));
    }

    /// <summary>Whether the trail must free disk space. If there is a repository, but no part is verified as stored in
    /// it yet, the trail may exceed its limit by 5 %.</summary>
    public bool IsTrailTooLarge(long bytes)
    {
        if (_retention.FindTrailLimits() is not { Bytes: var limit } || bytes <= limit)
        {
            return false;
        }

        var isExtraSpaceUsed = bytes > limit + (limit / 20);
        return isExtraSpaceUsed || StoredParts is not [] || LogRepository.FindFor(layout, new TrailAnchoring(layout).Cluster) is null;
    }

    public void UpdateForecasts()
    {
        try
        {
            var trailRisk = FindRisk(TrailSubject, "the trail", () => TrailPart.ListIn(_folders.LocalLog).Select(part => part.File), TrailLimits);
            var auditLogRisks =
                from hsm in DeploymentFile.Read(layout).Hsms
                where LocalLogs.HasAuditLog(layout, hsm)
                let limits = _retention.ReadAuditLimits(hsm)
                select FindRisk(hsm.Hsm, $"the audit log of {hsm.Hsm}", () => ListAuditPaths(hsm), limits);
            _forecasts = [.. auditLogRisks.Prepend(trailRisk).OfType<ReportedFinding>()];
        }
        catch (FileNotFoundException)
        {
            // A file was compressed or thinned meanwhile. The last forecast stays until the next round.
        }

        IEnumerable<string> ListAuditPaths(HsmRecord hsm) => LocalLogs.ListAuditFiles(layout, hsm).Select(file => file.Item1);
    }

    private async Task SendAuditLogAsync(HsmRecord hsm, DeployedCluster? cluster, CancellationToken cancel)
    {
        var receipt = new AuditReceiptFile(layout, hsm);
        if (OpenArchive(hsm.Hsm, hsm.Hsm, cluster) is not { } archive)
        {
            receipt.Delete();
            return;
        }

        try
        {
            await archive.SendAsync(LocalLogs.ListAuditFiles(layout, hsm), _retention.ReadAuditLimits(hsm), cancel);
        }
        finally
        {
            var confirmed = archive.Confirmed.ToHashSet();
            receipt.Write(path => confirmed.Contains(LogPiece.PartNameOf(Path.GetFileName(path))));
        }
    }

    // Returns the cached archive, or a new one if the log or the repository has changed. Null without a repository.
    private LogArchive? OpenArchive(string subject, string log, DeployedCluster? cluster)
    {
        if (LogRepository.FindFor(layout, cluster) is not { } repository)
        {
            _archives.TryRemove(subject, out _);
            return null;
        }

        if (_archives.TryGetValue(subject, out var archive) && archive.Log == log && archive.Repository.IsSameAs(repository))
        {
            return archive;
        }

        return _archives[subject] = new(repository, log, time);
    }

    private ReportedFinding? FindRisk(string subject, string title, Func<IEnumerable<string>> listFiles, LogLimits limits)
    {
        var archive = _archives.GetValueOrDefault(subject);
        if (archive is { IsFailing: false, Differing: { } file })
        {
            var mismatch = $"{file} differs from its copy in the backup repository, which stays unchanged. Verify {title}";
            return new(FindingKind.TrailJobFailing.Code, subject, mismatch);
        }

        if (archive?.Loss is { } loss && time.GetUtcNow() - loss.Noticed < TimeSpan.FromDays(1))
        {
            var lost = $"{title} has lost records after {loss.Sent:u}: their files were deleted before they reached the backup repository";
            return new(FindingKind.RecordsAtRisk.Code, subject, $"{lost}. A search of that log names the gap");
        }

        if (archive is { IsFailing: false })
        {
            return null;
        }

        // The open file is left out, because it will shrink when it is compressed.
        var parts =
            from path in listFiles()
            where LogPiece.HasAllRecords(path) && Path.GetExtension(path) == ".gz"
            let isStored = string.CompareOrdinal(Path.GetFileName(path), archive?.LastSent) < 0
            select (LocalLogs.EndOf(path), LocalLogs.ReadLength(path), isStored);
        if (LogForecast.FindDaysUntilLoss([.. parts], limits, time.GetUtcNow()) is not { } days)
        {
            return null;
        }

        var risk = $"{title} does not reach a backup repository. At the present rate, its size limit costs records {LogForecast.Describe(days)}";
        return new(FindingKind.RecordsAtRisk.Code, subject, risk);
    }
}
