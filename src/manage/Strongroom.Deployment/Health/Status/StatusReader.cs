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

    /// <summary>Shared settings of other projects, which are checked too.</summary>
    public SharedSetting[] MoreSettings { get; init; } = [];

    public Task<DeploymentStatus> ReadAsync(CancellationToken cancel) => ReadAsync(ReadHsmsAsync(cancel), TimeBudget.Unlimited, cancel);

    /// <param name="hsms">From <see cref="ReadHsmsAsync(CancellationToken)"/>.</param>
    internal async Task<DeploymentStatus> ReadAsync(Task<DeploymentStatus> hsms, TimeBudget budget, CancellationToken cancel)
    {
        // All questions run at the same time, because each takes several seconds if an HSM does not answer.
        var servers = _servers.AskAsync(cancel);
        var elsewhere = ReadElsewhereAsync(cancel);
        var list = MachineList.Find(layout);
        var machines = list is { Member: { Transfer: null, Peers: not null } } ? MachinesReader.ReadAsync(list, budget, cancel) : null;
        var forks = ForkStatus.ReadAsync(layout, machines, cancel);
        var own = await hsms;
        var etcd = AddEtcdAsync(own, cancel);
        var settings = Task.Run(() => CheckSettings(own), cancel);
        var backups = Task.WhenAll(BackupCheck.Run(layout, _time.GetUtcNow(), own.Hsms).Select(one => budget.OrAsync(AddGapAsync(one, own, cancel), one)));
        var here = _servers.Add(own, await servers);
        var late = (
            Etcd: budget.OrAsync(etcd, own, "etcd"),
            Settings: budget.OrAsync(settings, [], "the shared settings"),
            Elsewhere: budget.OrAsync(elsewhere, [], machines is null ? "the HSMs of other machines" : null)
        );
        return here with
        {
            OtherServers = ReadOtherServers(here),
            Etcd = (await late.Etcd).Etcd,
            Settings = await late.Settings,
            Backups = await backups,
            Elsewhere = await late.Elsewhere,
            Machines = machines is null ? null : await machines,
            Forks = await forks,
            HasAskedOthers = machines is not null || elsewhere.IsCompleted,
        };
    }

    private async Task<BackupStatus> AddGapAsync(BackupStatus backups, DeploymentStatus status, CancellationToken cancel)
    {
        if (
            (backups.Position, backups.LastOfAnyMachine ?? backups.Last) is not ({ } position, { } made)
            || !status.Hsms.Any(hsm => hsm.Cluster == backups.Cluster && hsm.State == HsmRunState.Active)
        )
        {
            return backups;
        }

        var gap = await BackupGap.FindAsync(layout, backups.Cluster, position, made, AnswerWithin, cancel);
        return backups with { NewKeys = gap.Keys, MayLackChanges = gap.Exists };
    }

    /// <summary>Reads only the state of the HSMs. This does not read the configuration files of the servers, so it works even if they are invalid.</summary>
    public Task<DeploymentStatus> ReadHsmsAsync(CancellationToken cancel) => ReadHsmsAsync(only: null, cancel);

    /// <param name="only">The id of the HSM to ask. Null: all HSMs.</param>
    internal async Task<DeploymentStatus> ReadHsmsAsync(string? only, CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var supervisor = PidFile.Holder(layout);
        var children = ChildrenAsync(supervisor, cancel);
        var clusters = deployment.Clusters.ToDictionary(cluster => cluster.Cluster);
        var asked = deployment.Hsms.Where(hsm => only is null || hsm.Hsm == only);
        var rows = await Task.WhenAll(asked.Select(hsm => ReadAsync(hsm, children, cancel)));
        return new DeploymentStatus(
            layout.Root,
            supervisor ?? 0,
            [
                .. rows.Select(row =>
                    row with
                    {
                        JoinsHere = JoinsOneOf(rows, row),
                        JoinsFromElsewhere = clusters.GetValueOrDefault(row.Cluster) is { Mode: DeployedCluster.UnknownMode },
                    }
                ),
            ]
        )
        {
            Processes = await children,
            Unfinished = deployment.Clusters.Select(cluster => cluster.Member?.Unfinished).FirstOrDefault(command => command is not null),
        };
    }

    /// <summary>Asks only this machine's HSMs and servers.</summary>
    internal async Task<DeploymentStatus> ReadOwnAsync(CancellationToken cancel)
    {
        var hsms = ReadHsmsAsync(cancel);
        var servers = _servers.AskAsync(cancel);
        return _servers.Add(await hsms, await servers);
    }

    /// <summary>Adds the endpoint, the KMS, the other servers and the backups that they make.</summary>
    public async Task<DeploymentStatus> AddServersAsync(DeploymentStatus status, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(status);
        var own = await AskServersAsync(status, cancel);
        return own with { OtherServers = ReadOtherServers(own), Backups = BackupCheck.Run(layout, _time.GetUtcNow(), own.Hsms), Settings = CheckSettings(own) };
    }

    private Finding[] CheckSettings(DeploymentStatus status) =>
        new SharedSettings(layout, MoreSettings).Check(_time.GetUtcNow(), cluster => status.Hsms.Any(hsm => hsm.Cluster == cluster && hsm.IsServing));

    /// <summary>Adds the members of etcd.</summary>
    public async Task<DeploymentStatus> AddEtcdAsync(DeploymentStatus status, CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var etcd = OwnEtcd.Of(layout, deployment).ToArray();
        if (etcd.Length == 0)
        {
            return status with
            {
                Etcd =
                [
                    .. Foreign(status.Hsms.Where(hsm => !deployment.Clusters.Any(cluster => cluster.Cluster == hsm.Cluster && cluster.Member is not null))),
                ],
            };
        }

        var children = await ChildrenAsync(PidFile.Holder(layout), cancel);
        return status with
        {
            Etcd =
            [
                .. await Task.WhenAll(
                    etcd.SelectMany(own => own.Members.Select(member => ReadAsync(own, member, children?.GetValueOrDefault(member.Name), cancel)))
                ),
                .. Foreign(
                    status.Hsms.Where(hsm => deployment.Clusters.Any(cluster => cluster.Cluster == hsm.Cluster && cluster is { Etcd: null, Member: null }))
                ),
            ],
        };
    }

    private ServerVersion[] ReadOtherServers(DeploymentStatus status)
    {
        if (status.Kms is not { IsServing: true })
        {
            return [];
        }

        var others = LaggingKmsServers.Enrolled(status).Select(server => server.Name).Except([new KmsFiles(layout).Read()?.Server]).ToArray();
        return others is [] ? [] : [.. new EndpointFiles(layout).Records.Read().All(ServerVersion.Kind).Where(one => others.Contains(one.Server))];
    }

    /// <summary>Asks the HSMs of other machines.</summary>
    public async Task<HsmDescription[]> ReadElsewhereAsync(CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var found = DeploymentFile.Read(layout).Clusters.Select(cluster => clusters.DescribeElsewhereAsync(cluster, cancel));
        return [.. (await Task.WhenAll(found)).SelectMany(hsms => hsms)];
    }

    // The members of an etcd that `up` does not run, as the HSMs see them. If one HSM gets an answer from a member, that member runs.
    private static IEnumerable<EtcdStatus> Foreign(IEnumerable<HsmStatus> hsms) =>
        from member in hsms.SelectMany(hsm => hsm.Report.Module.StoreMembers)
        group member.IsUp by (member.Name, member.Address) into seen
        let isUp = seen.Any(one => one)
        let whyDown = seen.Key.Address.Length == 0 ? "it was added, but has not started yet" : "it does not answer the HSMs of this machine"
        select new EtcdStatus(seen.Key.Name, isUp ? EtcdState.Healthy : EtcdState.Down, seen.Key.Address, 0, 0, isUp ? "" : whyDown);

    internal static bool JoinsOneOf(HsmStatus[] all, HsmStatus hsm) =>
        hsm.State == HsmRunState.Blank && Array.Exists(all, other => other.Cluster == hsm.Cluster && other.State != HsmRunState.Blank);

    // Returns null if no supervisor answers.
    private async Task<Dictionary<string, ChildReport>?> ChildrenAsync(int? supervisor, CancellationToken cancel) =>
        supervisor is null ? null : (await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel))?.ToDictionary(child => child.Name);

    private static async Task<EtcdStatus> ReadAsync(OwnEtcd own, EtcdMember member, ChildReport? child, CancellationToken cancel)
    {
        var state = EtcdState.Down;
        if (child is { State: ChildState.Running })
        {
            state = await own.IsHealthyAsync(member, cancel) ? EtcdState.Healthy : EtcdState.CutOff;
        }

        return new EtcdStatus(member.Name, state, member.Address, child?.Pid ?? 0, child?.Starts ?? 0, child?.Cause ?? "") { IsOwn = true };
    }

    /// <summary>Reads only the state of the endpoint, without asking the HSMs.</summary>
    public async Task<EndpointStatus?> ReadEndpointAsync(CancellationToken cancel) =>
        (await AskServersAsync(new(layout.Root, PidFile.Holder(layout) ?? 0, []), cancel)).Endpoint;

    private async Task<DeploymentStatus> AskServersAsync(DeploymentStatus status, CancellationToken cancel) =>
        await _servers.AskAsync(cancel) is { } answer
            ? _servers.Add(status, answer)
            : _servers.Add(status with { Processes = await ChildrenAsync(PidFile.Holder(layout), cancel) }, null);

    private async Task<HsmStatus> ReadAsync(HsmRecord hsm, Task<Dictionary<string, ChildReport>?> children, CancellationToken cancel)
    {
        var description = DescribeAsync(hsm, cancel);
        var child = (await children)?.GetValueOrDefault(hsm.Hsm);
        try
        {
            var described = await description;
            var isStarting = (HsmState)described.State == HsmState.Sealed && RootsOfTrust.IsStarting(described);
            var state = isStarting ? HsmRunState.Starting : (HsmRunState)described.State;

            // strongroom.json may still contain the address that the HSM had before it started.
            var address = HsmAddresses.Parse(described.Address) ?? hsm.Address;
            var next = HsmSettings.ReadAddress(layout, hsm.Id);
            return Row(hsm with { Address = address, RootOfTrust = described.RootOfTrust }, child, state, described.Cause) with
            {
                NextAddress = next == address ? null : next,
                Epoch = described.Epoch,
                Sequence = described.Sequence,
                UptimeSeconds = described.UptimeSeconds,
                Report = described,
            };
        }
        catch (HsmUnreachableException unreachable)
        {
            var isSilent = unreachable.MayHaveTakenEffect || child is { State: ChildState.Running, Cause: "" };
            return Row(hsm, child, HsmRunState.Down, isSilent && child is null ? unreachable.Message : DownCause(child, unreachable.Message)) with
            {
                IsSilent = isSilent,
            };
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return Row(hsm, child, HsmRunState.Down, $"it did not answer within {AnswerWithin.TotalSeconds:0} s") with { IsSilent = true };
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

    private static HsmStatus Row(HsmRecord hsm, ChildReport? child, HsmRunState state, string cause) =>
        new(
            hsm.Hsm,
            hsm.Cluster,
            state,
            cause,
            hsm.RootOfTrust,
            hsm.Address,
            hsm.Ceremony,
            child is not null,
            child?.Pid ?? 0,
            child?.Starts ?? 0,
            0,
            0,
            0,
            HsmReport.None
        );

    private static string DownCause(ChildReport? child, string unreachable) =>
        child switch
        {
            null => "it is not started",
            { State: ChildState.Running } => $"process {child.Pid} runs but does not answer: {unreachable}",
            { Cause.Length: > 0 } => child.Cause,
            _ => unreachable,
        };
}
