using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.AdminCli.Status;

/// <summary>The document that <c>strongroom status --json</c> prints.</summary>
/// <param name="SupervisorPid">The supervisor's process id. 0 if no supervisor runs.</param>
/// <param name="Hsms">The HSMs in the order of strongroom.json.</param>
/// <param name="Endpoint">The endpoint for AWS clients. Null if there is none.</param>
/// <param name="IsServing">Whether applications can use every HSM.</param>
/// <param name="Kms">The KMS. Null if there is none.</param>
/// <param name="Etcd">The members of the etcd that stores the records of a cluster.</param>
/// <param name="Elsewhere">The HSMs that the clusters have on other machines.</param>
internal sealed record PrintedStatus(
    string Directory,
    int SupervisorPid,
    PrintedHsm[] Hsms,
    EndpointStatus? Endpoint,
    bool IsServing,
    KmsStatus? Kms,
    ServerStatus[] Servers,
    EtcdStatus[] Etcd,
    HsmDescription[] Elsewhere,
    BackupStatus[] Backups,
    bool IsDevelopment
)
{
    public PrintedFinding[] Findings { get; init; } = [];

    /// <summary>The certificates that have expired or expire within 90 days. <c>certificate list</c> shows all.</summary>
    public string[] CertificateWarnings { get; init; } = [];

    /// <summary>The version of this machine's process for the servers. Null if it reports no server.</summary>
    public string? ServersVersion { get; init; }

    /// <summary>The HSMs and servers that run an older version than the installed programs or than other parts.</summary>
    public string[] VersionWarnings { get; init; } = [];

    /// <summary>The receivers that don't get an HSM's audit log.</summary>
    public string[] AuditWarnings { get; init; } = [];

    /// <summary>The settings that are invalid, not committed, in conflict, or not in effect.</summary>
    public string[] SettingWarnings { get; init; } = [];

    /// <summary>The limits on connections, handshakes and instances that are nearly reached.</summary>
    public string[] LimitWarnings { get; init; } = [];

    public LimitStatus[] Limits { get; init; } = [];

    /// <inheritdoc cref="DeploymentStatus.Forks"/>
    public Deployment.Machines.Forks.ForkStatus[] Forks { get; init; } = [];

    /// <summary>Null unless Strongroom runs a member of etcd on each machine.</summary>
    public Deployment.Health.Status.OfMachines.MachinesStatus? Machines { get; init; }

    public static PrintedStatus Of(DeploymentStatus status, FindingList findings) =>
        new(
            status.Directory,
            status.SupervisorPid,
            [.. status.Hsms.Select(hsm => PrintedHsm.Of(status, hsm))],
            status.Endpoint,
            status.IsServing,
            status.Kms,
            status.Servers,
            status.Etcd,
            status.Elsewhere,
            status.Backups,
            status.IsDevelopment
        )
        {
            ServersVersion = status.ServersVersion,
            Machines = status.AgreeingWith(findings).Machines,
            Forks = status.Forks,
            Limits = [.. LimitStatus.All(status)],
            Findings = [.. findings.AtLeast(Severity.Note).Select(PrintedFinding.Of)],
            CertificateWarnings = TextsOf(findings, CertificateRules.Kinds),
            LimitWarnings = TextsOf(findings, FindingKind.LimitNear),
            SettingWarnings = TextsOf(findings, FindingKind.SettingConflict, FindingKind.SettingPending, FindingKind.SettingUnapproved),
            AuditWarnings = TextsOf(findings, FindingKind.ReceiverFailing),
            VersionWarnings = TextsOf(findings, FindingKind.OlderProgram),
        };

    private static string[] TextsOf(FindingList findings, params FindingKind[] kinds) => [.. findings.OfKinds(kinds).Select(finding => finding.Text)];
}
