using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Etcd;
using Strongroom.Deployment.Forks;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Settings;
using Strongroom.Deployment.Sharing;
using Strongroom.Kms.Machines;
using Strongroom.Wire;

namespace Strongroom.Deployment.Status;

/// <summary>Combines the information from strongroom.json, the supervisor and each HSM.</summary>
public sealed class StatusReader(Layout layout, TimeProvider? time = null)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Whether to wait up to a minute for an HSM that runs but does not answer. Otherwise it counts as down after a few seconds.</summary>
    public bool WaitsForBusyHsms { get; init; }

    /// <summary>Shared settings of other projects, which are checked too.</summary>
    public SharedSetting[] MoreSettings { get; init; } = [];

    public async Task<DeploymentStatus> ReadAsync(CancellationToken cancel)
    {
        // All three run at the same time, because each takes several seconds if an HSM does not answer.
        var (hsms, servers, elsewhere) = (ReadHsmsAsync(cancel), ServersAsync(cancel), ReadElsewhereAsync(cancel));
        var list = MachineList.Find(layout);
        var machines = list is { Member: { Transfer: null, Peers: not null } } ? MachinesStatus.ReadAsync(list, cancel) : null;
        var forks = ForkStatus.ReadAsync(layout, machines, cancel);
        var here = await AddEtcdAsync(AddServers(await hsms, await servers), cancel);
        var backups = here.Backups.Select(async one =>
        {
            if (one is not { Position: { } position, Last: { } made } || !here.Hsms.Any(hsm => hsm.Cluster == one.Cluster && hsm.State == HsmRunState.Active))
            {
                return one;
            }

            var gap = await BackupGap.FindAsync(layout, one.Cluster, position, made, TimeSpan.FromSeconds(3), cancel);
            return one with { NewKeys = gap.Keys, MayLackChanges = gap.Exists };
        });
        return here with
        {
            Backups = await Task.WhenAll(backups),
            Elsewhere = await elsewhere,
            Machines = machines is null ? null : await machines,
            Forks = await forks,
            Unfinished = list?.Member.Unfinished,
        };
    }

    /// <summary>Reads only the state of the HSMs. This does not read the configuration files of the servers, so it works even if they are invalid.</summary>
    public Task<DeploymentStatus> ReadHsmsAsync(CancellationToken cancel) => ReadHsmsAsync(only: null, cancel);

    /// <param name="only">The id of the HSM to ask. Null: all HSMs.</param>
    internal async Task<DeploymentStatus> ReadHsmsAsync(string? only, CancellationToken cancel)
    {
        var deployment = DeploymentFile.Read(layout);
        var supervisor = PidFile.Holder(layout);
        var children = await ChildrenAsync(supervisor, cancel);
        var clusters = deployment.Clusters.ToDictionary(cluster => cluster.Cluster);
        var asked = deployment.Hsms.Where(hsm => only is null || hsm.Hsm == only);
        var rows = await Task.WhenAll(asked.Select(hsm => ReadAsync(hsm, children.GetValueOrDefault(hsm.Hsm), cancel)));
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
        );
    }

    /// <summary>Returns why clients can't use this machine; null if they can. Only its own processes are asked.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken cancel)
    {
        var (hsms, servers) = (ReadHsmsAsync(cancel), ServersAsync(cancel));
        var (status, (reports, trouble)) = (await hsms, await servers);
        if (status.Hsms is [])
        {
            return "there is no HSM";
        }

        if (Array.Find(status.Hsms, one => !one.IsServing) is { } hsm)
        {
            return $"{hsm.Hsm} is {hsm.State.ToText()}: {hsm.Cause}";
        }

        if (StatusWarnings.OfFullLogs(status).ToArray() is [var full, ..])
        {
            return full.Text;
        }

        if (ReadEndpoint(reports, trouble) is { IsServing: false } endpoint)
        {
            return $"the endpoint does not serve: {endpoint.Cause}";
        }

        return ReadKms(reports.GetValueOrDefault(ChildReport.KmsName), trouble) is { IsServing: false } kms ? $"the KMS does not serve: {kms.Text}" : null;
    }

    /// <summary>Adds the endpoint, the KMS, the other servers and the backups that they make.</summary>
    public async Task<DeploymentStatus> AddServersAsync(DeploymentStatus status, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(status);
        return AddServers(status, await ServersAsync(cancel));
    }

    private DeploymentStatus AddServers(DeploymentStatus status, (Dictionary<string, ChildReport> Reports, string? Trouble) servers)
    {
        var (reports, trouble) = servers;
        var others = reports
            .Values.Where(report => report.Name is not (ChildReport.EndpointName or ChildReport.KmsName))
            .Select(report => new ServerStatus(report.Name, report.State == ChildState.Running, report.Cause));
        var (endpoint, kms) = (ReadEndpoint(reports, trouble), ReadKms(reports.GetValueOrDefault(ChildReport.KmsName), trouble));

        // The state of the endpoint and the KMS already shows the cause. Without them, the process runs only other servers or measures use, so it is listed
        // itself.
        var isTold = trouble is null or "" || endpoint is not null || kms is not null || status.SupervisorPid == 0;
        return status with
        {
            Endpoint = endpoint,
            Kms = kms,
            ServersVersion = reports.Values.Select(report => report.SenderVersion ?? InstalledPrograms.UnreportedVersion).FirstOrDefault(),
            ServerLimits = [.. reports.Values.SelectMany(report => report.Limits ?? [])],
            OtherServers = kms is { IsServing: true } ? ReadOtherServers(status) : [],
            Backups = BackupCheck.Run(layout, _time.GetUtcNow(), status.Hsms),
            Settings = new SharedSettings(layout, MoreSettings).Check(_time.GetUtcNow(), cluster =>
                status.Hsms.Any(hsm => hsm.Cluster == cluster && hsm.State == HsmRunState.Active)
            ),
            Servers = [.. others, .. isTold ? Array.Empty<ServerStatus>() : [new ServerStatus(ServersProgram.Name, false, trouble!)]],
        };
    }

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
                    etcd.SelectMany(own => own.Members.Select(member => ReadAsync(own, member, children.GetValueOrDefault(member.Name), cancel)))
                ),
                .. Foreign(
                    status.Hsms.Where(hsm => deployment.Clusters.Any(cluster => cluster.Cluster == hsm.Cluster && cluster is { Etcd: null, Member: null }))
                ),
            ],
        };
    }

    private ServerVersion[] ReadOtherServers(DeploymentStatus status)
    {
        var others = LaggingKmsServers.Enrolled(status).Select(server => server.Name).Except([new KmsFiles(layout).Read()?.Server]).ToArray();
        return others is [] ? [] : [.. new EndpointFiles(layout).Records.Read().All(ServerVersion.Kind).Where(one => others.Contains(one.Server))];
    }

    private async Task<HsmDescription[]> ReadElsewhereAsync(CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var found = DeploymentFile.Read(layout).Clusters.Select(cluster => clusters.DescribeElsewhereAsync(cluster, cancel));
        return [.. (await Task.WhenAll(found)).SelectMany(hsms => hsms)];
    }

    // The members of an etcd that `up` does not run, as the HSMs see them. If one HSM gets an answer from a member, that member runs.
    private static IEnumerable<EtcdStatus> Foreign(IEnumerable<HsmStatus> hsms) =>
        from member in hsms.SelectMany(hsm => HsmMetrics.StoreMembers(hsm.Counters))
        group member.IsUp by (member.Name, member.Address) into seen
        let isUp = seen.Any(one => one)
        select new EtcdStatus(
            seen.Key.Name,
            isUp ? EtcdState.Healthy : EtcdState.Down,
            seen.Key.Address,
            0,
            0,
            isUp ? ""
                : seen.Key.Address.Length == 0 ? "it was added, but has not started yet"
                : "it does not answer the HSMs of this machine"
        );

    internal static bool JoinsOneOf(HsmStatus[] all, HsmStatus hsm) =>
        hsm.State == HsmRunState.Blank && Array.Exists(all, other => other.Cluster == hsm.Cluster && other.State != HsmRunState.Blank);

    private async Task<Dictionary<string, ChildReport>> ChildrenAsync(int? supervisor, CancellationToken cancel) =>
        (supervisor is null ? [] : await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) ?? []).ToDictionary(child => child.Name);

    private static async Task<EtcdStatus> ReadAsync(OwnEtcd own, EtcdMember member, ChildReport? child, CancellationToken cancel)
    {
        var state =
            child is not { State: ChildState.Running } ? EtcdState.Down
            : await own.IsHealthyAsync(member, cancel) ? EtcdState.Healthy
            : EtcdState.CutOff;
        return new EtcdStatus(member.Name, state, member.Address, child?.Pid ?? 0, child?.Starts ?? 0, child?.Cause ?? "") { IsOwn = true };
    }

    /// <summary>Reads only the state of the endpoint, without asking the HSMs.</summary>
    public async Task<EndpointStatus?> ReadEndpointAsync(CancellationToken cancel)
    {
        var (reports, trouble) = await ServersAsync(cancel);
        return ReadEndpoint(reports, trouble);
    }

    // The servers' own reports. If their process does not answer, Trouble says why. An empty text means that the process is starting.
    private async Task<(Dictionary<string, ChildReport> Reports, string? Trouble)> ServersAsync(CancellationToken cancel)
    {
        if (await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Report, cancel) is { } reports)
        {
            return (reports.ToDictionary(report => report.Name), null);
        }

        if (await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) is not { } children)
        {
            return ([], "it is not started");
        }

        // A supervisor that reports no process for the servers runs them itself.
        return Array.Find(children, child => child.Name == ServersProgram.Name) is { } process
            ? ([], process.Cause)
            : (children.ToDictionary(child => child.Name).Where(child => child.Key is ChildReport.EndpointName or ChildReport.KmsName).ToDictionary(), null);
    }

    private EndpointStatus? ReadEndpoint(Dictionary<string, ChildReport> reports, string? trouble)
    {
        try
        {
            var report = reports.GetValueOrDefault(ChildReport.EndpointName);
            if (new EndpointFiles(layout).Read() is not { } endpoint)
            {
                return null;
            }

            // Until the KMS serves, its own state names the cause.
            if (endpoint.AwaitsCertificate && reports.GetValueOrDefault(ChildReport.KmsName)?.State == ChildState.Running)
            {
                return new EndpointStatus(endpoint.Url, endpoint.Region, false, EndpointStatus.AwaitsCertificate);
            }

            return new EndpointStatus(endpoint.Url, endpoint.Region, report?.State == ChildState.Running, report?.Cause ?? trouble ?? "");
        }
        catch (Exception broken) when (broken is DeploymentException or IOException or UnauthorizedAccessException)
        {
            return new EndpointStatus("", "", false, broken.Message);
        }
    }

    private KmsStatus? ReadKms(ChildReport? report, string? trouble)
    {
        try
        {
            return new KmsFiles(layout).Read() is { } kms
                ? new KmsStatus(
                    kms.Cluster,
                    report?.State == ChildState.Running,
                    report?.Cause ?? (trouble is { Length: > 0 } ? trouble : "it is just starting")
                )
                : null;
        }
        catch (Exception broken) when (broken is DeploymentException or IOException or UnauthorizedAccessException)
        {
            return new KmsStatus("", false, broken.Message);
        }
    }

    private async Task<HsmStatus> ReadAsync(HsmRecord hsm, ChildReport? child, CancellationToken cancel)
    {
        try
        {
            var described = await DescribeAsync(hsm, cancel);
            var isStarting = (HsmState)described.State == HsmState.Sealed && RootsOfTrust.IsStarting(described.RootOfTrust, described.Cause);
            var state = isStarting ? HsmRunState.Starting : (HsmRunState)described.State;

            // strongroom.json may still contain the address that the HSM had before it started.
            var (address, next) = (HsmAddresses.Parse(described.Address) ?? hsm.Address, HsmSettings.ReadAddress(layout, hsm.Id));
            return Row(hsm with { Address = address, RootOfTrust = described.RootOfTrust }, child, state, described.Cause) with
            {
                NextAddress = next == address ? null : next,
                Epoch = described.Epoch,
                Sequence = described.Sequence,
                UptimeSeconds = described.Uptime,
                Counters = described.Counters.GroupBy(counter => counter.Name).ToDictionary(same => same.Key, same => same.Last().Value),
            };
        }
        catch (HsmUnreachableException unreachable)
        {
            return Row(hsm, child, HsmRunState.Down, DownCause(child, unreachable.Message));
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return Row(hsm, child, HsmRunState.Down, $"it did not answer within {AnswerWithin.TotalSeconds:0} s");
        }
    }

    private async Task<DescribeHsmReply> DescribeAsync(HsmRecord hsm, CancellationToken cancel)
    {
        if (WaitsForBusyHsms)
        {
            return await new ClusterControl(layout) { Liveness = new(_time) }.DescribeHsmAsync(hsm, cancel);
        }

        using var deadline = new AnswerDeadline(AnswerWithin, _time, cancel);
        return await deadline.AskAsync<DescribeHsmReply, HsmUnreachableException>(limit => new ClusterControl(layout).DescribeHsmAsync(hsm, limit));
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
            new Dictionary<string, ulong>()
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
