using System.Net;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes.UserSeparation;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Observes a deployment. It decides nothing: <see cref="HealthFacts.Diagnose"/> does.</summary>
/// <param name="consoleCertificates">Reads the certificates of the web console, which belongs to a higher layer.</param>
public sealed class HealthReader(Layout layout, TimeProvider time, Func<IEnumerable<DatedCertificate>> consoleCertificates, SharedSetting consoleSettings)
{
    private static readonly TimeSpan CertificateTimeout = TimeSpan.FromSeconds(3);

    // The rest of the five seconds is for the start of the program and for the files.
    private static readonly TimeSpan QuickReadTimeout = TimeSpan.FromSeconds(4.1);

    private static readonly IReadOnlyDictionary<string, StartTrial> NoTrials = new Dictionary<string, StartTrial>();

    private readonly StatusReader _status = new(layout, time) { MoreSettings = [consoleSettings] };
    private readonly CertificateTable _certificates = new(layout, consoleCertificates);

    private delegate Task<IReadOnlyDictionary<string, StartTrial>> StartTrialRunner(HsmStatus[] hsms, CancellationToken cancel);

    /// <summary>Reads the status of all machines, and tests whether this machine's HSMs could start again.</summary>
    public Task<HealthFacts> ReadAsync(CancellationToken cancel) => ReadAsync(CreateTrialRunner(isUnattended: true), TimeBudget.Unlimited, cancel);

    /// <summary>Like <see cref="ReadAsync(CancellationToken)"/>, but ends within five seconds.</summary>
    /// <remarks>Overload extends that limit. Unfinished checks are cancelled, and a finding lists them.</remarks>
    public async Task<HealthFacts> ReadQuicklyAsync(CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(QuickReadTimeout, CancellationToken.None);
        using var unfinishedChecks = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            return await ReadAsync(CreateTrialRunner(isUnattended: true), new TimeBudget(deadline.Token), unfinishedChecks.Token);
        }
        finally
        {
            await unfinishedChecks.CancelAsync();
        }
    }

    /// <summary>Asks only this machine's processes. That is enough for <see cref="FindingList.FindObstacle"/>.</summary>
    public async Task<HealthFacts> ReadOwnAsync(CancellationToken cancel)
    {
        var status = await _status.ReadThisMachineAsync(cancel);
        return ReadLocalFacts(status) with { Probes = await ProbeAsync(status, cancel) };
    }

    public Task<DeploymentStatus> ReadStatusAsync(CancellationToken cancel) => _status.ReadAsync(cancel);

    /// <summary>Completes a status that a command has already read. It asks no process.</summary>
    public HealthFacts AddFiles(DeploymentStatus status) =>
        ReadLocalFacts(status) with
        {
            Roots = status.Hsms.DistinctBy(hsm => hsm.Hsm).ToDictionary(hsm => hsm.Hsm, hsm => RootFacts.Read(layout, hsm)),
            Checked = FileChecks.Run(layout, status, time),
        };

    /// <summary>Returns the findings of <c>doctor</c>. It also checks a machine that has no deployment yet.</summary>
    /// <param name="searchPath">The folders in which programs are searched, in the form of PATH.</param>
    public async Task<FindingList> ExamineAsync(string searchPath, CancellationToken cancel)
    {
        var facts = await ReadAsync(CreateTrialRunner(isUnattended: false), TimeBudget.Unlimited, cancel);
        Finding[] checks = [.. HostChecks.Run(layout, searchPath, isRunning: !facts.Status.IsStopped), .. facts.Checked];
        if (!DeploymentFile.Exists(layout))
        {
            return new([.. checks, .. HostRules.CheckDisks(facts.Status, facts.Host), Finding.Passed($"there is no deployment in {layout.Root} yet")]);
        }

        var slowChecks = await FileChecks.RunSlowAsync(layout, facts.Status, facts.Now, cancel);
        return (facts with { Checked = [.. checks, .. slowChecks] }).Diagnose();
    }

    internal Task<HealthFacts> ReadWithoutTrialsAsync(CancellationToken cancel) => ReadAsync((_, _) => Task.FromResult(NoTrials), TimeBudget.Unlimited, cancel);

    internal HealthFacts ReadLocalFacts(DeploymentStatus status) =>
        new(status, time.GetUtcNow()) { Host = HostFacts.Read(layout, status), Certificates = _certificates.ReadFiles(status.Hsms) };

    private StartTrialRunner CreateTrialRunner(bool isUnattended) => (hsms, cancel) => StartTrial.RunAsync(layout, hsms, isUnattended, cancel);

    private async Task<HealthFacts> ReadAsync(StartTrialRunner tryStarts, TimeBudget budget, CancellationToken cancel)
    {
        var hsmsTask = _status.ReadHsmsAsync(cancel);
        var statusTask = _status.ReadAsync(hsmsTask, budget, cancel);

        // These reads run in parallel. One that exceeds the budget gives its fallback, and a finding with the given text.
        var outdated = budget.WaitOrFallBackAsync(new OutdatedProcesses(layout, time).FindAsync(cancel), [], "the versions of the processes");
        var changedLaunchers = budget.WaitOrFallBackAsync(new ChangedUnits(layout, time).FindLaunchersAsync(cancel), [], "the systemd units");
        var etcdCertificates = budget.WaitOrFallBackAsync(_certificates.AskMembersAsync(cancel), [], "etcd's certificates");
        var ownStatus = await hsmsTask;
        var probes = budget.WaitOrFallBackAsync(ProbeAsync(ownStatus, cancel), [], "the use of a key");
        var trials = budget.WaitOrFallBackAsync(tryStarts(ownStatus.Hsms, cancel), NoTrials, "external keys and FIPS modules");
        var status = await statusTask;
        var readFiles = Task.Run<HealthFacts?>(() => AddFiles(status), cancel);
        var facts = await budget.WaitOrFallBackAsync(readFiles, fallback: null, "the files and the jobs") ?? ReadLocalFacts(status);
        facts = facts with
        {
            Probes = await probes,
            Trials = await trials,
            Certificates = [.. facts.Certificates, .. await etcdCertificates],
            Outdated = await outdated,
            ChangedLaunchers = await changedLaunchers,
            MissingStart = MissingStart.Read(layout),
        };
        return facts with { Checked = [.. facts.Checked, .. budget.Findings] };
    }

    private async Task<Dictionary<string, HsmProbe?>> ProbeAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var servingByCluster = status.Hsms.Where(hsm => hsm is { IsServing: true, HasFullLog: false }).DistinctBy(hsm => hsm.Hsm).GroupBy(hsm => hsm.Cluster);
        var probesByCluster = await Task.WhenAll(servingByCluster.Select(cluster => ProbeAsync(cluster, cancel)));
        return probesByCluster.SelectMany(probes => probes).ToDictionary();
    }

    private async Task<(string Hsm, HsmProbe? Probe)[]> ProbeAsync(IGrouping<string, HsmStatus> cluster, CancellationToken cancel)
    {
        try
        {
            using var deadline = new AnswerDeadline(CertificateTimeout, cancel);
            var clusters = new ClusterControl(layout);
            var hsms = new RemoteHsms(await clusters.ClientOptionsAsync(clusters.Find(cluster.Key), deadline.Token));
            IPEndPoint EndPointOf(HsmStatus hsm) => new(IPAddress.Parse(hsm.Address), HsmAddress.Port);
            var probes = cluster.Select(async hsm => (hsm.Hsm, await hsms.ProbeAsync(EndPointOf(hsm), cancel)));
            return await Task.WhenAll(probes);
        }
        catch (Exception failed) when (PreventsProbe(failed) && !cancel.IsCancellationRequested)
        {
            // Without the certificates, this machine can't act as a client. That says nothing about the HSMs.
            return [.. cluster.Select(hsm => (hsm.Hsm, (HsmProbe?)null))];
        }
    }

    private static bool PreventsProbe(Exception failed) =>
        failed is HsmRefusedException or HsmUnreachableException or OperationCanceledException or CryptographicException || FileChecks.IsUnreadable(failed);
}
