using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>Everything that was observed about a deployment. A fact that was not read has a value that causes no finding.</summary>
public sealed record HealthFacts(DeploymentStatus Status, DateTimeOffset Now)
{
    public HostFacts Host { get; init; } = new();

    public DatedCertificate[] Certificates { get; init; } = [];

    /// <summary>By the ids of this machine's HSMs, like the next two. Null if the probe could not be tried.</summary>
    public IReadOnlyDictionary<string, HsmProbe?> Probes { get; init; } = new Dictionary<string, HsmProbe?>();

    public IReadOnlyDictionary<string, StartTrial> Trials { get; init; } = new Dictionary<string, StartTrial>();

    public IReadOnlyDictionary<string, RootFacts> Roots { get; init; } = new Dictionary<string, RootFacts>();

    /// <summary>This machine's processes that still run replaced code, apart from its HSMs.</summary>
    public OutdatedProcess[] Outdated { get; init; } = [];

    /// <summary>The units of the servers and of etcd whose launchers lack a change.</summary>
    public string[] ChangedLaunchers { get; init; } = [];

    /// <summary>Null if the deployment starts with the machine, or if that is unknown.</summary>
    public MissingStart? MissingStart { get; init; }

    /// <summary>The results of the checks that belong to the code which owns the checked files.</summary>
    public Finding[] Checked { get; init; } = [];

    internal Layout Layout => new(Status.Directory);

    /// <summary>Applies all rules. They ask no process and no other machine.</summary>
    public FindingList Diagnose() =>
        new([
            .. HostRules.Find(this).Select(found => ProcedureRules.AddProcedureAsCause(found, Checked)),
            .. MachineRules.Find(Status),
            .. HsmRules.Find(this).Select(found => ProcedureRules.AddProcedureAsCause(found, Checked)),
            .. CapacityRules.Find(Status),
            .. ServerRules.Find(this),
            .. CertificateRules.Find(Layout, Certificates, Now),
            .. BackupFindings.Of(Status.Directory, Status.Backups),
            .. RootRules.Find(this),
            .. TrustedKeyRules.Find(Status),
            .. KeyIdRules.Find(Status),
            .. ApprovalRules.Find(Status),
            .. FipsRules.Find(this),
            .. VersionRules.Find(Status, InstalledPrograms.Version),
            .. UpdateRules.Find(this, InstalledPrograms.Version),
            .. Status.Settings,
            .. Status.Reported,
            .. Checked,
        ]);

    internal string CommandToRestart(HsmStatus hsm) => OwnCommand.In(Layout, "hsm restart", "--cluster", hsm.Cluster, hsm.Hsm);

    internal string CommandToSetRoot(HsmStatus hsm, params string[] words) =>
        OwnCommand.In(Layout, "root-of-trust set", ["--cluster", hsm.Cluster, "--hsm", hsm.Hsm, .. words]);
}
