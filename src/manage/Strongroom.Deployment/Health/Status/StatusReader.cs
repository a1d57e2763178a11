using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Kms.Machines;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Deployment.Health.Status;

/// <summary>Combines the information from strongroom.json, the supervisor and each HSM.</summary>
public sealed class StatusReader(Layout layout, TimeProvider? time = null)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly ServersReader _servers = new(layout);

    /// <summary>Whether to wait up to a minute for an HSM that runs but does not answer. Otherwise it counts as down after a few seconds.</summary>
    public bool WaitsForBusyHsms { get; init; }

    /// <summary>A shorter limit for the supervisor's answer than the usual one.</summary>
    internal TimeSpan SupervisorWithin { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Shared settings of other projects, which are checked too.</summary>
    public SharedSetting[] MoreSettings { get; init; } = [];

    public Task<DeploymentStatus> ReadAsync(CancellationToken cancel) => ReadAsync(ReadHsmsAsync(cancel), TimeBudget.Unlimited, cancel);

    /// <summary>Adds the servers, etcd, settings, backups and other machines to the HSMs' status.</summary>
    /// <remarks>A part that exceeds the time budget gets a fallback value.</remarks>
    internal async Task<DeploymentStatus> ReadAsync(Task<DeploymentStatus> hsms, TimeBudget budget, CancellationToken cancel)
    {
        // Start all requests before awaiting any, because each takes several seconds if an HSM does not answer.
        var serversTask = _servers.AskAsync(cancel);
        var elsewhereTask = ReadElsewhereAsync(cancel);
        var list = MachineList.Find(layout);
        var canAskMachines = list is { Member: { Transfer: null, Peers: not null } };
        var machines = canAskMachines ? MachinesReader.ReadAsync(list!, budget, cancel) : null;
        var forksTask = ForkStatus.ReadAsync(layout, machines, cancel);
        var hsmStatus = await hsms;
        var etcd = AddEtcdAsync(hsmStatus, cancel);
        var settings = Task.Run(() => CheckSettings(hsmStatus), cancel);
        var backups = Task.WhenAll(BackupCheck.Run(layout, _time.GetUtcNow(), hsmStatus.Hsms).Select(WithGapAsync));
        var withServers = _servers.AddServerStates(hsmStatus, await serversTask);
        var etcdInTime = budget.WaitOrFallBackAsync(etcd, hsmStatus, "etcd");
        var settingsInTime = budget.WaitOrFallBackAsync(settings, [], "the shared settings");
        var elsewhereInTime = budget.WaitOrFallBackAsync(elsewhereTask, [], machines is null ? "the HSMs of other machines" : null);
        return withServers with
        {
            OtherServers = ReadOtherServers(withServers),
            Etcd = (await etcdInTime).Etcd,
            Settings = await settingsInTime,
            Backups = await backups,
            Elsewhere = await elsewhereInTime,
            Machines = machines is null ? null : await machines,
            Forks = await forksTask,
            HasAskedOthers = machines is not null || elsewhereTask.IsCompleted,
        };

        Task<BackupStatus> WithGapAsync(BackupStatus backup) =>
            budget.WaitOrFallBackAsync(AddBackupGapAsync(backup, hsmStatus, cancel), WithUnknownGap(backup));
    }

    // Adds to the status whether keys or changes are newer than the last backup. Only an active HSM can tell.
    private async Task<BackupStatus> AddBackupGapAsync(BackupStatus backups, DeploymentStatus status, CancellationToken cancel)
    {
        var hasActiveHsm = status.Hsms.Any(hsm => hsm.Cluster == backups.Cluster && hsm.State == HsmRunState.Active);
        if (!hasActiveHsm || backups.Position is not { } position || LastBackupOf(backups) is not { } backupTime)
        {
            return WithUnknownGap(backups);
        }

        var gap = await BackupGap.FindAsync(layout, backups.Cluster, position, backupTime, AnswerWithin, cancel);
        return gap is { Keys: 0, IsCounted: false } ? WithUnknownGap(backups) : backups with { NewKeys = gap.Keys, MayLackChanges = gap.Exists };
    }

    // Without a backup, there is nothing to compare with.
    private static BackupStatus WithUnknownGap(BackupStatus backups) =>
        LastBackupOf(backups) is null ? backups : backups with { NewKeys = null, MayLackChanges = true };

    private static DateTimeOffset? LastBackupOf(BackupStatus backups) => backups.LastOfAnyMachine ?? backups.Last;

    /// <summary>Reads only the state of the HSMs. This does not read the configuration files of the servers, so it works even if they are invalid.</summary>
    public Task<DeploymentStatus> ReadHsmsAsync(CancellationToken cancel) => ReadHsmsAsync(only: null, cancel);

    /// <summary>Reads the state of the HSM with the id <paramref name="only"/>, or of all HSMs if it is null.</summary>
    internal async Task<DeploymentStatus> ReadHsmsAsync(string? only, CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var supervisorPid = PidFile.FindSupervisorPid(layout);
        var children = AskSupervisorAsync(supervisorPid, cancel);
        var clusters = deployment.Clusters.ToDictionary(cluster => cluster.Cluster);
        var asked = deployment.Hsms.Where(hsm => only is null || hsm.Hsm == only);
        var rows = await Task.WhenAll(asked.Select(hsm => ReadAsync(hsm, children, cancel)));
        var completedRows = rows.Select(row =>
            row with
            {
                JoinsHere = CanJoinLocalHsm(rows, row),
                JoinsFromElsewhere = clusters.GetValueOrDefault(row.Cluster) is { Mode: DeployedCluster.UnknownMode },
            }
        );
        return new DeploymentStatus(layout.Root, supervisorPid ?? 0, [.. completedRows])
        {
            Processes = await children,
            Unfinished = deployment.Clusters.Select(cluster => cluster.Member?.Unfinished).FirstOrDefault(command => command is not null),
        };
    }

    internal async Task<HsmStatus> ReadHsmAsync(string id, CancellationToken cancel) => (await ReadHsmsAsync(id, cancel)).Hsms.Single();

    /// <summary>Asks only this machine's HSMs and servers.</summary>
    internal async Task<DeploymentStatus> ReadThisMachineAsync(CancellationToken cancel)
    {
        var hsms = ReadHsmsAsync(cancel);
        var servers = _servers.AskAsync(cancel);
        return _servers.AddServerStates(await hsms, await servers);
    }

    /// <summary>Adds the endpoint, the KMS, the other servers and the backups that they make.</summary>
    public async Task<DeploymentStatus> AddServersAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var own = await AskServersAsync(status, cancel);
        return own with { OtherServers = ReadOtherServers(own), Backups = BackupCheck.Run(layout, _time.GetUtcNow(), own.Hsms), Settings = CheckSettings(own) };
    }

    private Finding[] CheckSettings(DeploymentStatus status) =>
        new SharedSettings(layout, MoreSettings).Check(_time.GetUtcNow(), cluster => status.Hsms.Any(hsm => hsm.Cluster == cluster && hsm.IsServing));

    /// <summary>Adds the members of etcd.</summary>
    /// <remarks>Skips clusters with one member per machine. The table of machines shows those members.</remarks>
    public async Task<DeploymentStatus> AddEtcdAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var ownEtcds = OwnEtcd.Of(layout, deployment).ToArray();
        if (ownEtcds.Length == 0)
        {
            var managed = deployment.Clusters.Where(cluster => cluster.Member is not null).Select(cluster => cluster.Cluster);
            return status with { Etcd = [.. ListForeignEtcdMembers(status.Hsms.Where(hsm => !managed.Contains(hsm.Cluster)))] };
        }

        var children = await AskSupervisorAsync(PidFile.FindSupervisorPid(layout), cancel);
        var ownMembers = await Task.WhenAll(
            from etcd in ownEtcds
            from member in etcd.Members
            select ReadAsync(etcd, member, children?.GetValueOrDefault(member.Name), cancel)
        );
        var unmanaged = deployment.Clusters.Where(cluster => cluster is { Etcd: null, Member: null }).Select(cluster => cluster.Cluster);
        return status with { Etcd = [.. ownMembers, .. ListForeignEtcdMembers(status.Hsms.Where(hsm => unmanaged.Contains(hsm.Cluster)))] };
    }

    // Returns the versions of the enrolled KMS servers other than this machine's. Empty unless the KMS serves here.
    private ServerVersion[] ReadOtherServers(DeploymentStatus status)
    {
        if (status.Kms is not { IsServing: true })
        {
            return [];
        }

        var enrolled = LaggingKmsServers.ListEnrolled(status).Select(server => server.Name);
        var others = enrolled.Except([new KmsFiles(layout).Read()?.Server]).ToArray();
        if (others is [])
        {
            return [];
        }

        var versions = new EndpointFiles(layout).Records.Read().All(ServerVersion.Kind);
        return [.. versions.Where(version => others.Contains(version.Server))];
    }

    /// <summary>Asks the HSMs of other machines.</summary>
    public async Task<HsmDescription[]> ReadElsewhereAsync(CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var queries = DeploymentFile.Read(layout).Clusters.Select(cluster => clusters.DescribeRemoteHsmsAsync(cluster, cancel));
        return [.. (await Task.WhenAll(queries)).SelectMany(hsms => hsms)];
    }

    // Lists the members of an external etcd. A member counts as up if at least one HSM gets an answer from it.
    private static IEnumerable<EtcdStatus> ListForeignEtcdMembers(IEnumerable<HsmStatus> hsms) =>
        from member in hsms.SelectMany(hsm => hsm.Report.Module.StoreMembers)
        group member.IsUp by (member.Name, member.Address) into views
        let isUp = views.Contains(true)
        let whyDown = views.Key.Address.Length == 0 ? "it was added, but has not started yet" : "it does not answer the HSMs of this machine"
        let state = isUp ? EtcdState.Healthy : EtcdState.Down
        select new EtcdStatus(views.Key.Name, state, views.Key.Address, Pid: 0, Starts: 0, Cause: isUp ? "" : whyDown);

    /// <summary>Whether an HSM is blank, and another HSM of its cluster is already set up.</summary>
    internal static bool CanJoinLocalHsm(HsmStatus[] all, HsmStatus hsm) =>
        hsm.State == HsmRunState.Blank && Array.Exists(all, other => other.Cluster == hsm.Cluster && other.State != HsmRunState.Blank);

    // Returns null if no supervisor answers.
    private async Task<Dictionary<string, ChildReport>?> AskSupervisorAsync(int? supervisor, CancellationToken cancel)
    {
        if (supervisor is null)
        {
            return null;
        }

        using var deadline = new AnswerDeadline(SupervisorWithin, _time, cancel);
        try
        {
            var children = await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, deadline.Token);
            return children?.ToDictionary(child => child.Name);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
    }

    private static async Task<EtcdStatus> ReadAsync(OwnEtcd etcd, EtcdMember member, ChildReport? child, CancellationToken cancel)
    {
        var state = EtcdState.Down;
        if (child is { State: ChildState.Running })
        {
            state = await etcd.IsHealthyAsync(member, cancel) ? EtcdState.Healthy : EtcdState.CutOff;
        }

        return new EtcdStatus(member.Name, state, member.Address, child?.Pid ?? 0, child?.Starts ?? 0, child?.Cause ?? "") { IsOwn = true };
    }

    /// <summary>Reads only the state of the endpoint, without asking the HSMs.</summary>
    public async Task<EndpointStatus?> ReadEndpointAsync(CancellationToken cancel)
    {
        var withoutHsms = new DeploymentStatus(layout.Root, PidFile.FindSupervisorPid(layout) ?? 0, Hsms: []);
        return (await AskServersAsync(withoutHsms, cancel)).Endpoint;
    }

    // Adds the servers' states. If their process does not answer, the supervisor's report supplies the cause.
    private async Task<DeploymentStatus> AskServersAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var answer = await _servers.AskAsync(cancel);
        if (answer is null)
        {
            status = status with { Processes = await AskSupervisorAsync(PidFile.FindSupervisorPid(layout), cancel) };
        }

        return _servers.AddServerStates(status, answer);
    }

    // Asks one HSM for its state. If it does not answer, it counts as down, and the supervisor's report says why.
    private async Task<HsmStatus> ReadAsync(HsmRecord hsm, Task<Dictionary<string, ChildReport>?> children, CancellationToken cancel)
    {
        var reportTask = DescribeAsync(hsm, cancel);
        var child = (await children)?.GetValueOrDefault(hsm.Hsm);
        try
        {
            var report = await reportTask;
            var isStarting = (HsmState)report.State == HsmState.Sealed && RootsOfTrust.IsStarting(report);
            var state = isStarting ? HsmRunState.Starting : (HsmRunState)report.State;

            // strongroom.json may still contain the address that the HSM had before it started.
            var address = HsmAddresses.ParseAddress(report.Address) ?? hsm.Address;
            var nextAddress = HsmSettings.ReadAddress(layout, hsm.Id);
            return CreateHsmStatus(hsm with { Address = address, RootOfTrust = report.RootOfTrust }, child, state, report.Cause) with
            {
                NextAddress = nextAddress == address ? null : nextAddress,
                Epoch = report.Epoch,
                Sequence = report.Sequence,
                UptimeSeconds = report.UptimeSeconds,
                Report = report,
            };
        }
        catch (HsmRefusedException refused)
        {
            return CreateHsmStatus(hsm, child, HsmRunState.Failed, refused.Cause);
        }
        catch (HsmUnreachableException unreachable)
        {
            // Silent means running without answering. The HSM runs if it got the request, or the supervisor says so.
            var isSilent = unreachable.MayHaveTakenEffect || child is { State: ChildState.Running, Cause: "" };
            var cause = isSilent && child is null ? unreachable.Message : ExplainWhyDown(child, unreachable.Message);
            return CreateHsmStatus(hsm, child, HsmRunState.Down, cause) with { IsSilent = isSilent };
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return CreateHsmStatus(hsm, child, HsmRunState.Down, $"it did not answer within {AnswerWithin.TotalSeconds:0} s") with { IsSilent = true };
        }
    }

    private async Task<HsmReport> DescribeAsync(HsmRecord hsm, CancellationToken cancel)
    {
        if (WaitsForBusyHsms)
        {
            return await new ClusterControl(layout) { Liveness = new(_time) }.ReportAsync(hsm, cancel);
        }

        using var deadline = new AnswerDeadline(AnswerWithin, _time, cancel);
        return await deadline.AskAsync<HsmReport, HsmUnreachableException>(limit => new ClusterControl(layout).ReportAsync(hsm, limit));
    }

    private static HsmStatus CreateHsmStatus(HsmRecord hsm, ChildReport? child, HsmRunState state, string cause) =>
        new(
            hsm.Hsm,
            hsm.Cluster,
            state,
            cause,
            hsm.RootOfTrust,
            hsm.Address,
            hsm.Ceremony,
            IsSupervised: child is not null,
            child?.Pid ?? 0,
            child?.Starts ?? 0,
            Epoch: 0,
            Sequence: 0,
            UptimeSeconds: 0,
            HsmReport.None
        );

    private static string ExplainWhyDown(ChildReport? child, string unreachable) =>
        child switch
        {
            null => "it is not started",
            { State: ChildState.Running } => $"process {child.Pid} runs but does not answer: {unreachable}",
            { Cause.Length: > 0 } => child.Cause,
            _ => unreachable,
        };
}
