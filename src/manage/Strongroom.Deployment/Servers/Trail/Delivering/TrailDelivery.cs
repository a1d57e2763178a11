using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Delivering;

/// <summary>
/// The control plane's work for this machine's trail: it has marks signed, and sends the log to the store and to receivers. Each job has its own loop,
/// so that a slow store or receiver does not delay the others.
/// </summary>
/// <param name="time">The clock of the log. Pauses use the real one.</param>
public sealed class TrailDelivery(Layout layout, ILogger log, TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShipEvery = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan FetchEvery = TimeSpan.FromMinutes(5);
    private readonly TrailFolders _folders = new(layout);
    private readonly TrailRetention _retention = new(layout);
    private readonly LogShipping _shipping = new(layout, time);
    private readonly RepositoryKeeping _repository = new(layout, time);
    private readonly TrailAnchoring _anchoring = new(layout);
    private readonly TrailJobs _jobs = new(log);
    private readonly TrailReceivers _receivers = new(layout, log, time);
    private readonly TaskCompletionSource _lastMark = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Counts the signatures, so that each is sent on at once.
    private long _signatureCount;

    // Runs since the first mark that no HSM has signed. The servers send one mark at a time.
    private PollTimer? _signingOutage;

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("expiring logs in the repository", ExpireAsync),
            ("sending logs to the repository", ShipAsync),
            ("fetching other logs", FetchAsync),
            ("copying logs from a former repository", CopyFormerAsync),
            ("forwarding calls", ForwardAsync),
        ];

    /// <summary>The jobs that fail now, each with its cause, and the logs that will soon lose records.</summary>
    public ReportedFinding[] Failures => [.. _jobs.Failures, .. _receivers.Findings, .. _shipping.Forecasts, .. _repository.Forecasts];

    /// <summary>The machine's name in the log.</summary>
    public string Machine
    {
        get
        {
            var memberNames = DeploymentFile.Read(layout).Clusters.Select(cluster => cluster.Member?.Name);
            var name = memberNames.OfType<string>().FirstOrDefault() ?? Environment.MachineName;
            return string.Concat(name.Where(letter => letter is > ' ' and <= '~').Take(64));
        }
    }

    public void AddTo(ControlAnswers answers)
    {
        answers.Add(ControlRequests.SignMark, SignAsync);
        answers.Add(ControlRequests.IsExpired, IsExpired);
        answers.Add(ControlRequests.IsTrailTooLarge, _shipping.IsTrailTooLarge);
        answers.Add(ControlRequests.ListStoredParts, _ => _shipping.StoredParts.Take(1000).ToArray());
        answers.AddAction(ControlRequests.EndTrail, MarkEnded);
        AuditArchiveRelay.AddTo(answers, (cluster, cancel) => ArchivedAuditLogs.ListAsync(layout, cluster, cancel));
    }

    /// <summary>Says that the log gets no more marks, so that its end is sent.</summary>
    public void MarkEnded() => _lastMark.TrySetResult();

    // Returns null if no HSM signs the mark. Throws instead once signing has failed for a minute.
    private async Task<string?> SignAsync(TrailMark mark, CancellationToken cancel)
    {
        var signature = await _anchoring.SignAsync(_folders.LocalLog, mark, cancel);
        if (signature is { } signed)
        {
            Interlocked.Increment(ref _signatureCount);
            _signingOutage = null;
            return signed.Text;
        }

        _signingOutage ??= new PollTimer(TimeSpan.FromMinutes(1));
        return _signingOutage is { IsOver: true } ? throw new IOException(_anchoring.Cause) : null;
    }

    // The local retention is tested first, because reading the approved one costs a call to the HSM.
    private bool IsExpired(DateTimeOffset written) =>
        HasRetentionPassed(written, _folders.Retention) && _retention.FindTrailLimits() is { } limits && HasRetentionPassed(written, limits.Age);

    private bool HasRetentionPassed(DateTimeOffset written, TimeSpan retention) =>
        written + retention <= time.GetUtcNow() && PassedTime.Read(layout.TimeFile)?.IsOver(written + retention, retention) == true;

    private Task ExpireAsync(CancellationToken stop)
    {
        const string Job = "expiring logs in the backup repository";
        var timer = new PollTimer(TimeSpan.FromMinutes(1));
        return Background.RepeatAfterPauseAsync(ShipEvery, TimeProvider.System, StepAsync, stop);

        // Runs once an hour, because it lists all logs. After a failure, it runs again at the next step.
        async Task StepAsync(CancellationToken cancel)
        {
            if (timer.IsOver || _jobs.IsFailing(Job))
            {
                timer = new(TimeSpan.FromHours(1));
                await _jobs.TryAsync(Job, _repository.RunAsync, cancel);
            }
        }
    }

    private Task CopyFormerAsync(CancellationToken stop)
    {
        const string Job = "copying logs from the former backup repository";
        var former = new FormerLogs(layout);
        var retry = new PollTimer(TimeSpan.Zero);
        return Background.RepeatAfterPauseAsync(2 * Second, TimeProvider.System, StepAsync, stop);

        async Task StepAsync(CancellationToken cancel)
        {
            if (retry.IsOver || !_jobs.IsFailing(Job))
            {
                var start = TimeProvider.System.GetTimestamp();
                await _jobs.TryAsync(Job, former.CopyAsync, cancel);

                // A retry reads all copied pieces again. So the longer this attempt took, the longer the pause.
                retry = new(ShipEvery + TimeProvider.System.GetElapsedTime(start));
            }
        }
    }

    private async Task ShipAsync(CancellationToken stop)
    {
        const string Job = "sending logs to the backup repository";
        var signaturesSent = 0L;
        var timer = new PollTimer(TimeSpan.Zero);
        await Background.RepeatAsync(Second / 2, TimeProvider.System, StepAsync, stop);

        // The machine may stop for good, so wait for the last mark and send once more. Each step gets four seconds.
        using var finalDeadline = new CancellationTokenSource(4 * Second);
        await _lastMark.Task.WaitAsync(finalDeadline.Token);
        finalDeadline.CancelAfter(4 * Second);
        await SendAsync(withAuditLogs: true, finalDeadline.Token);

        // Sends the trail after each new signature, and all logs when the timer ends. After a failure, only the timer
        // starts the next attempt.
        Task StepAsync(CancellationToken cancel)
        {
            var signatures = Interlocked.Read(ref _signatureCount);
            var isTimerOver = timer.IsOver;
            var hasNewSignature = signatures != signaturesSent && !_jobs.IsFailing(Job);
            timer = isTimerOver ? new PollTimer(ShipEvery) : timer;
            signaturesSent = signatures;
            return isTimerOver || hasNewSignature ? SendAsync(withAuditLogs: isTimerOver, cancel) : Task.CompletedTask;
        }

        async Task SendAsync(bool withAuditLogs, CancellationToken cancel)
        {
            await _jobs.TryAsync(Job, _shipping.SendCallsAsync, cancel);
            if (withAuditLogs)
            {
                // This is a separate job, so that the audit logs are sent even if the servers have damaged the trail.
                await _jobs.TryAsync("sending audit logs to the backup repository", _shipping.SendAuditLogsAsync, cancel);
                await _jobs.TryAsync("measuring the logs", limit => Task.Run(_shipping.UpdateForecasts, limit), cancel);
            }
        }
    }

    private Task FetchAsync(CancellationToken stop) => Background.RepeatAfterPauseAsync(FetchEvery, TimeProvider.System, CacheOtherLogsAsync, stop);

    // Caches the other machines' logs in advance. That keeps commands quick, and gives each log more copies.
    private async Task CacheOtherLogsAsync(CancellationToken cancel)
    {
        if (DeploymentLogs.FindSignedMark(_folders.LocalLog) is { Mark.Log: var ownLog })
        {
            await DeploymentLogs.TryFetchAsync(layout, ownLog, cancel);
            await _jobs.TryAsync("deleting old copies of logs", _ => Task.Run(() => LogCopy.Expire(_folders.Copies, IsExpired), cancel), cancel);
        }
    }

    private async Task ForwardAsync(CancellationToken stop)
    {
        await _jobs.RepeatAsync("forwarding calls", Second, _ => _receivers.UpdateAsync(() => Machine), stop);
        await _receivers.StopAsync();
    }
}
