using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Kms.Machines;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Health.Status;

/// <summary>The state of a deployment at one moment.</summary>
/// <param name="SupervisorPid">The supervisor's process id; 0 if none runs.</param>
/// <param name="Hsms">The HSMs, in the order of strongroom.json.</param>
public sealed record DeploymentStatus(string Directory, int SupervisorPid, HsmStatus[] Hsms)
{
    public bool IsDevelopment => Hsms.Any(hsm => DevelopmentMode.IsDevelopmentCluster(hsm.Cluster));

    /// <summary>The endpoint for AWS's APIs. Null if the deployment has none.</summary>
    public EndpointStatus? Endpoint { get; init; }

    /// <summary>The KMS. Null if the deployment has none.</summary>
    public KmsStatus? Kms { get; init; }

    /// <summary>
    /// The other servers of the deployment. If their process does not run and neither the endpoint nor the KMS shows this, the process itself is listed here.
    /// </summary>
    public ServerStatus[] Servers { get; init; } = [];

    /// <summary>The version of this machine's process for the servers. Null if it reports no server.</summary>
    public string? ServersVersion { get; init; }

    /// <summary>The limits on the connections to this machine's servers.</summary>
    public LimitUse[] ServerLimits { get; init; } = [];

    /// <summary>The enrolled KMS servers of other machines, with the version that each last started with.</summary>
    public ServerVersion[] OtherServers { get; init; } = [];

    /// <summary>The members of the etcds that contain the clusters' records. Empty if the records are in SQLite.</summary>
    public EtcdStatus[] Etcd { get; init; } = [];

    /// <summary>The clusters' HSMs on other machines.</summary>
    public HsmDescription[] Elsewhere { get; init; } = [];

    /// <summary>Null unless Strongroom runs a member of etcd on each machine.</summary>
    public MachinesStatus? Machines
    {
        get => MayLackKeys ? field?.WithRemovalAdvice(mayRemove: false) : field;
        init;
    }

    /// <summary>The clusters whose stores lack acknowledged commits.</summary>
    public ForkStatus[] Forks { get; init; } = [];

    /// <summary>The command that must be repeated before the deployment serves again; null if there is none.</summary>
    public string? Unfinished { get; init; }

    /// <summary>The HSMs on other machines that the table of machines does not show.</summary>
    public IEnumerable<HsmDescription> OtherHsms => Elsewhere.Where(hsm => Machines?.Hsms.Contains(hsm.Hsm) != true);

    public BackupStatus[] Backups { get; init; } = [];

    /// <summary>The settings of the whole deployment that are not in order on this machine.</summary>
    public Finding[] Settings { get; init; } = [];

    /// <summary>Whether neither the supervisor nor an HSM runs.</summary>
    public bool IsStopped => SupervisorPid == 0 && Hsms.All(hsm => hsm is { State: HsmRunState.Down, IsSilent: false });

    /// <summary>Whether applications can use every HSM.</summary>
    public bool IsServing => Hsms.Length > 0 && Hsms.All(hsm => hsm.IsServing);

    /// <summary>Whether the endpoint, the KMS and the other servers answer. Those that the deployment does not have are ignored.</summary>
    public bool ServersServe => Endpoint is null or { IsServing: true } && Kms is null or { IsServing: true } && Servers.All(server => server.IsServing);

    /// <summary>The supervisor's processes by their names. Null if no supervisor has answered.</summary>
    internal IReadOnlyDictionary<string, ChildReport>? Processes { get; init; } = new Dictionary<string, ChildReport>();

    /// <summary>Whether <see cref="Elsewhere"/> and <see cref="Machines"/> were read.</summary>
    internal bool HasAskedOthers { get; init; }

    internal bool AreServersSilent { get; init; }

    /// <inheritdoc cref="ChildReport.Findings"/>
    internal Finding[] Reported { get; init; } = [];

    // Whether the disk of a machine that is away may have keys that the store lacks.
    private bool MayLackKeys => Forks is not [] || Backups.SelectMany(backups => backups.Problems).Any(problem => problem.Kind == BackupProblemKind.Outranked);

    /// <summary>Updates this machine's row, so that the table of machines agrees with the findings.</summary>
    public DeploymentStatus AgreeingWith(FindingList findings) => this with { Machines = Machines?.AgreeingWith(findings, Hsms) };

    /// <summary>How many commits an HSM is behind the other local HSMs of its cluster. Null if unknown.</summary>
    public ulong? CountCommitsBehind(HsmStatus hsm) =>
        hsm.Sequence == 0 ? null : Hsms.Where(other => other.Cluster == hsm.Cluster).Max(other => other.Sequence) - hsm.Sequence;
}
