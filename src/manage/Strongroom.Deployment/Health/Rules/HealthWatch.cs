using System.ComponentModel;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines.Speed;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Keeps the list of findings inside the control plane, for the metrics, the console, the health URLs and the other machines.</summary>
public sealed class HealthWatch(Layout layout, HealthReader reader, SpeedWatch speed, ILogger log) : IDisposable
{
    private static readonly TimeProvider Time = TimeProvider.System;

    // The owner of an external key sees each trial in a log, so this is also the shortest time between two trials.
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    // Anybody can read the metrics. This pause limits how many checks their readers can cause.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(3);

    // Prometheus waits ten seconds by default.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan CertificatesEvery = TimeSpan.FromSeconds(2);

    private readonly PeerWatch _peers = new(layout);
    private readonly SemaphoreSlim _requests = new(0);

    // Each of these is replaced as a whole.
    private volatile IReadOnlyDictionary<string, StartTrial> _trials = new Dictionary<string, StartTrial>();
    private volatile CheckResult _lastCheck = new(new([]), Time.GetTimestamp());
    private volatile CheckResult? _certificates;
    private volatile TaskCompletionSource _nextCheck = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The loops, for <see cref="Aws.Serving.WatchedLoops"/>. A device that hangs delays only the trials.</summary>
    public (string Name, Func<CancellationToken, Task> Run)[] Loops =>
        [
            ("checking the health", stop => Background.RepeatAsync(MinPause, Time, CheckWhenDueAsync, stop)),
            ("trying external keys and FIPS modules", stop => Background.RepeatAfterPauseAsync(Interval, Time, RunStartTrialsAsync, stop)),
            ("asking the other machines", _peers.RunAsync),
            .. speed.Loops,
        ];

    /// <summary>The findings of <see cref="PeerWatch"/> and <see cref="SpeedWatch"/>.</summary>
    public Finding[] PeerFindings => [.. _peers.Findings, .. speed.Findings];

    public SpeedWatch Speed => speed;

    /// <summary>Returns the faults of clock, ports, speed and certificates, without waiting for a process.</summary>
    /// <remarks>These faults make calls fail although the servers work.</remarks>
    public IEnumerable<Finding> ListOutages()
    {
        var cached = _certificates;
        if (cached is null || Time.GetElapsedTime(cached.Ended) > CertificatesEvery)
        {
            var certificateFindings = CertificateRules.Find(layout, CertificateTable.ReadServerCertificates(layout), Time.GetUtcNow());
            cached = new CheckResult(new FindingList(certificateFindings), Time.GetTimestamp());
            _certificates = cached;
        }

        var findings = new FindingList([.. PeerFindings, .. cached.Findings.AtLeast(Severity.Fault)]);
        return findings.AtLeast(Severity.Fault).Union(findings.OfKinds(FindingKind.TooSlow));
    }

    /// <summary>Reads the current facts. Only the results of the HSMs' start tests are cached, for a minute.</summary>
    public async Task<HealthFacts> ReadAsync(CancellationToken cancel) => await reader.ReadWithoutTrialsAsync(cancel) with { Trials = _trials };

    /// <summary>Returns this machine's own findings for a status that was just read.</summary>
    public FindingList Diagnose(DeploymentStatus own)
    {
        var facts = reader.ReadLocalFacts(own) with { Trials = _trials, Checked = FileChecks.FindLostFiles(layout, own) };
        return facts.Diagnose();
    }

    /// <summary>Requests a new check, and returns its findings.</summary>
    /// <remarks>If the check takes too long, as when a machine is unreachable, returns the previous findings.</remarks>
    public async Task<FindingList> ReadRecentAsync(CancellationToken cancel)
    {
        var next = _nextCheck.Task;
        if (!next.IsCompleted && _requests.CurrentCount == 0)
        {
            _requests.Release(); // wakes CheckWhenDueAsync
        }

        await next.WaitAsync(MaxWait, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Time.GetElapsedTime(_lastCheck.Ended) < MaxAge ? _lastCheck.Findings : FailedCheck("the checks have not finished for five minutes");
    }

    public void Dispose() => _requests.Dispose();

    private static FindingList FailedCheck(string cause) => new([new Finding(FindingKind.CheckFailed, "health", cause)]);

    private static (string Code, string Subject) KeyOf(Finding finding) => (finding.Kind.Code, finding.Subject);

    /// <summary>Waits for a request or the interval, then checks, and logs which findings began or ended.</summary>
    internal async Task CheckWhenDueAsync(CancellationToken cancel)
    {
        if (_nextCheck.Task.IsCompleted)
        {
            _nextCheck = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        await _requests.WaitAsync(Interval, cancel);
        var earlierFindings = _lastCheck.Findings.AtLeast(Severity.Warning);
        var current = await CheckAsync(cancel);
        foreach (var finding in current.AtLeast(Severity.Warning).ExceptBy(earlierFindings.Select(KeyOf), KeyOf))
        {
            log.FindingBegan(finding.IsFault ? LogLevel.Error : LogLevel.Warning, finding.Kind.Code, finding.Text);
        }

        foreach (var finding in earlierFindings.ExceptBy(current.AtLeast(Severity.Warning).Select(KeyOf), KeyOf))
        {
            log.FindingEnded(finding.Kind.Code, finding.Subject);
        }

        _lastCheck = new(current, Time.GetTimestamp());
        _nextCheck.SetResult();
    }

    private async Task<FindingList> CheckAsync(CancellationToken cancel)
    {
        try
        {
            var facts = await ReadAsync(cancel);
            ReturnedKmsServers.RememberEnrolled(layout, facts.Status.Hsms);
            return facts.Diagnose();
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested)
        {
            // Whatever stops the checks, an alert must say so.
            return FailedCheck(failed.Message);
        }
    }

    private async Task RunStartTrialsAsync(CancellationToken cancel)
    {
        try
        {
            _trials = await StartTrial.RunAsync(layout, (await new StatusReader(layout).ReadHsmsAsync(cancel)).Hsms, isUnattended: true, cancel);
        }
        catch (Exception unread) when (FileChecks.IsUnreadable(unread) || unread is HsmRefusedException or Win32Exception)
        {
            // Another finding names the file or the missing program.
        }
    }

    private sealed record CheckResult(FindingList Findings, long Ended);
}
