using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Parts;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Development;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;
using Strongroom.Deployment.SystemdDropIns;
using Strongroom.Deployment.UserSeparation;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Diagnosis;

/// <summary>The health rules of a deployment. Each finding says what is wrong and how to fix it.</summary>
public static class Doctor
{
    /// <summary>Checks the machine, and the deployment if there is one.</summary>
    /// <param name="searchPath">The folders in which programs are searched, in the form of PATH.</param>
    public static async Task<DoctorFinding[]> RunAsync(
        Layout layout,
        CertificateTable certificates,
        string searchPath,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var status = File.Exists(layout.DeploymentFile) ? await new StatusReader(layout, time).ReadAsync(cancel) : null;
        var servers = await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { ChecksPolicies = true }, cancel);
        return
        [
            .. MachineChecks.Run(layout, searchPath),
            .. RootOfTrustChecks.Run(layout),
            .. status is null
                ? Array.Empty<DoctorFinding>()
                :
                [
                    .. Check(status),
                    .. await certificates.FindingsAsync(status.Hsms, time.GetUtcNow(), cancel),
                    .. await StoredBackupCheck.RunAsync(layout, cancel),
                    .. await ExternalKeyTrial.RunAsync(layout, status.Hsms, cancel),
                    .. await FipsFindings.FindAsync(layout, status, cancel),
                    .. await MachineFindings.OfEtcdVersionAsync(status, cancel),
                    .. PolicyFindings.Find(layout, servers?.IdleStatements ?? []),
                    .. (servers?.TrailFailures ?? []).Select(failure => new DoctorFinding(
                        failure,
                        "Remove the cause. The servers then continue by themselves."
                    )),
                    .. status.IsDevelopment ? [] : KmsSeeding.FindSeededKeys(layout, servers),
                    .. OfProgramLinks(layout),
                    .. OfBackupTest(layout),
                    .. ServerPart.FindOmitted(layout),
                    .. Clock(layout),
                    .. ServiceFolders.Check(layout),
                    .. ServersUser.Check(layout),
                ],
            .. OfRestore(layout),
            .. UnexpiringBackups.Find(layout, time.GetUtcNow()),
        ];
    }

    /// <summary>Applies the rules that need only the status.</summary>
    public static IEnumerable<DoctorFinding> Check(DeploymentStatus status) =>
        [
            .. status.IsDevelopment
                ? [new DoctorFinding(DevelopmentMode.Warning, "For production, run `strongroom init` with another --dir.")]
                : Array.Empty<DoctorFinding>(),
            .. OfHsms(status),
            .. OfEtcd(status),
            .. MachineFindings.Of(status),
            .. OfRootsOfTrust(status),
            .. OfKmsKeys(status),
            .. OfServers(status),
            .. BackupFindings.Of(status.Directory, status.Backups),
            .. StatusWarnings.Find(status),
            .. OfSupervisor(status),
        ];

    private static IEnumerable<DoctorFinding> OfProgramLinks(Layout layout)
    {
        if (new FileInfo(Path.Combine(layout.Programs, "strongroom")).LinkTarget is { } program && !File.Exists(Path.Combine(layout.Programs, program)))
        {
            yield return new DoctorFinding($"{layout.Programs} points to {program}, which no longer exists", OwnCommand.In(layout, "up"));
        }
    }

    private static IEnumerable<DoctorFinding> OfBackupTest(Layout layout)
    {
        if (TrialHsm.IsLeftBehind(layout))
        {
            yield return new DoctorFinding(
                $"an interrupted backup test has left {layout.BackupTest.Root}, which can contain a backup, its root key and the secrets of its KMS server",
                "Delete the folder, or repeat `strongroom backup test`."
            );
        }
    }

    private static IEnumerable<DoctorFinding> OfRestore(Layout layout)
    {
        if (StoreRestore.FindLeftRootKey(layout) is { } file)
        {
            yield return new DoctorFinding(
                $"{file} is a backup's root key in plaintext",
                "If no restore is running, repeat the interrupted one, or delete the file."
            );
        }
    }

    private static IEnumerable<DoctorFinding> Clock(Layout layout)
    {
        if (ClockStatus.Read(layout) is { } clock)
        {
            yield return new DoctorFinding(
                clock.Text,
                "If the clock is wrong, correct it. If not, there is nothing to do: docs/internals/decisions/0027-time-that-passed.md"
            );
        }
    }

    private static IEnumerable<DoctorFinding> OfHsms(DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms)
        {
            yield return hsm.IsServing
                ? new DoctorFinding($"{hsm.Hsm} serves at {hsm.Address}")
                : new DoctorFinding(
                    $"{hsm.Hsm} is {hsm.State.ToText()}{(hsm.Cause.Length > 0 ? $": {hsm.Cause}" : "")}",
                    NextCommand.For(status.Directory, hsm) is { Length: > 0 } command ? command : "docs/reference/messages.md explains the message.",
                    IsFault: true
                )
                {
                    Summary = $"{hsm.Hsm} {(hsm.State == HsmRunState.Sealed ? "waits to be unsealed" : "does not serve")}.",
                    NewCluster = hsm.State is HsmRunState.Blank or HsmRunState.Starting or HsmRunState.Uninitialized or HsmRunState.Initialized
                        ? hsm.Cluster
                        : null,
                };
            if (hsm.NextAddress is { } next)
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm} serves at {hsm.Address}, but its hsm.json names {next}",
                    OwnCommand.Of("hsm restart", "--dir", status.Directory, "--cluster", hsm.Cluster, "--hsm", hsm.Hsm)
                )
                {
                    Summary = $"{hsm.Hsm} needs a restart to use its new address.",
                };
            }

            foreach (var disk in HsmMetrics.FullDisks(hsm.Counters))
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm}: the disk of its {disk} is full",
                    "Free some disk space. The HSM then continues by itself.",
                    IsFault: true
                )
                {
                    Summary = $"A disk of {hsm.Hsm} is full.",
                };
            }
        }

        foreach (var hsm in status.OtherHsms)
        {
            yield return hsm.Cause.Length == 0
                ? new DoctorFinding($"{hsm.Hsm} serves on another machine at {hsm.Address}")
                : new DoctorFinding(
                    $"{hsm.Hsm}, on another machine ({hsm.Address}), does not serve",
                    hsm.Cause == HsmDescription.Sealed
                        ? $"There, run: {OwnCommand.Elsewhere(status.Directory, "unseal")}"
                        : $"{hsm.Cause}. There, run: {OwnCommand.Elsewhere(status.Directory, "doctor")}",
                    IsFault: hsm.Cause != HsmDescription.Sealed
                )
                {
                    Summary = $"{hsm.Hsm} does not serve.",
                };
        }
    }

    private static IEnumerable<DoctorFinding> OfEtcd(DeploymentStatus status)
    {
        foreach (var member in status.Etcd)
        {
            var cause = member.Cause.Length > 0 ? $": {member.Cause}" : "";
            yield return member.State == EtcdState.Healthy
                ? new DoctorFinding($"{member.Name} of etcd answers at {member.Address}")
                : new DoctorFinding(
                    $"{member.Name} of etcd is {member.State.ToText()}{cause}. Changes are refused if a majority of the members fails",
                    member.IsOwn
                        ? OwnCommand.Of("logs", "--dir", status.Directory, "--hsm", member.Name)
                        : "Start it, or replace it as docs/operate/etcd.md describes."
                )
                {
                    Summary = $"The store's member {member.Name} does not serve.",
                };
        }
    }

    private static IEnumerable<DoctorFinding> OfKmsKeys(DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms.Where(hsm => hsm.Counters.ContainsKey(KmsKeyArrival.Missing)))
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} lacks the KMS's domain keys, so it can't replace the other HSMs",
                "Start and unseal an HSM that has them. If no such HSM is left, restore a backup."
            )
            {
                Summary = $"{hsm.Hsm} lacks the KMS's keys.",
            };
        }
    }

    private static IEnumerable<DoctorFinding> OfRootsOfTrust(DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms.Where(hsm => hsm.State != HsmRunState.Sealed && RootsOfTrust.IsTpmUnused(hsm.Counters)))
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} runs without its TPM, so its next start may need the recovery shares",
                NextCommand.ToSealAgain(status.Directory, hsm)
            )
            {
                Summary = $"{hsm.Hsm} runs without its TPM.",
            };
        }

        foreach (var hsm in status.Hsms.Where(hsm => hsm.Counters.ContainsKey(RootsOfTrust.UnfinishedChange)))
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} has not replaced the cluster key yet, so its earlier root of trust still opens new records",
                "The HSM does that by itself when it can write to the store and all HSMs are upgraded.",
                IsFault: true
            )
            {
                Summary = $"{hsm.Hsm} has not finished changing its root of trust.",
            };
        }

        foreach (var hsm in status.WeakerRoots)
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} has its root of trust in a file, and other HSMs of {hsm.Cluster} have a stronger one: anyone who copies the directory of {hsm.Hsm} has the cluster's keys",
                $"Replace it by an HSM with a passphrase:\n    {OwnCommand.Of("hsm add", "--dir", status.Directory, "--cluster", hsm.Cluster, "--root-of-trust", "passphrase", "--as", "admin")}\n    {OwnCommand.Of("hsm remove", "--dir", status.Directory, "--cluster", hsm.Cluster, "--hsm", hsm.Hsm)}"
            )
            {
                Summary = $"{hsm.Hsm} has a weaker root of trust than the other HSMs.",
            };
        }
    }

    private static IEnumerable<DoctorFinding> OfServers(DeploymentStatus status)
    {
        if (status.Endpoint is { } endpoint)
        {
            yield return endpoint.IsServing
                ? new DoctorFinding($"AWS's APIs are served at {endpoint.Url}")
                : new DoctorFinding(
                    $"AWS's APIs are not served at {endpoint.Url}{(endpoint.Cause.Length > 0 ? $": {endpoint.Cause}" : "")}",
                    "strongroom logs says more.",
                    IsFault: true
                )
                {
                    Summary = "The endpoint does not answer.",
                };
        }

        if (status.Kms is { } kms)
        {
            yield return kms.IsServing
                ? new DoctorFinding($"the KMS serves: {kms.Text}")
                : new DoctorFinding($"the KMS does not serve: {kms.Text}", "docs/reference/messages.md explains the message.", IsFault: true)
                {
                    Summary = "The KMS does not serve.",
                };
        }

        foreach (var server in status.Servers)
        {
            yield return server.IsServing
                ? new DoctorFinding($"served: {server.Text}")
                : new DoctorFinding($"{server.Name}: not serving: {server.Text}", OwnCommand.Of("logs", "--dir", status.Directory), IsFault: true)
                {
                    Summary = $"The server {server.Name} does not answer.",
                };
        }
    }

    private static IEnumerable<DoctorFinding> OfSupervisor(DeploymentStatus status)
    {
        if (status.SupervisorPid == 0 && status.Hsms.Any(hsm => hsm.State != HsmRunState.Down))
        {
            yield return new DoctorFinding(
                "no supervisor runs, which would start the HSMs again when they fail",
                OwnService.StartCommand(status.Directory),
                IsFault: true
            )
            {
                Summary = "No supervisor runs, so a failed HSM would stay down.",
            };
        }
    }
}
