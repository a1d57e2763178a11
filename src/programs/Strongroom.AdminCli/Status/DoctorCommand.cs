using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Certificates;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;
using Strongroom.Deployment.Supervision;

namespace Strongroom.AdminCli.Status;

/// <summary><c>strongroom doctor</c> checks the machine and the deployment, and says how to fix what is wrong.</summary>
internal static class DoctorCommand
{
    public static Command Create() =>
        CommandLineOptions.Command(
            "doctor",
            "Find problems that keep HSMs from running on this machine, and say how to fix them. Changes nothing. Exits with 1 if something does not work.",
            "strongroom doctor --dir /srv/strongroom",
            RunAsync,
            CommandLineOptions.Directory,
            CommandLineOptions.Json
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var status = File.Exists(layout.DeploymentFile) ? await new StatusReader(layout).ReadAsync(cancel) : null;
        DoctorFinding[] findings =
        [
            .. MachineChecks.Run(layout),
            .. Clusters.RootOfTrustChecks.Run(layout),
            .. status is null
                ? Array.Empty<DoctorFinding>()
                :
                [
                    .. Judge(status),
                    .. await new CertificateTable(layout).FindingsAsync(status.Hsms, DateTimeOffset.UtcNow, cancel),
                    .. Clock(layout),
                    .. ServiceFolders.Check(layout),
                ],
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                parsed,
                ["text", "remedy", "fault"],
                [.. findings.Select(finding => new Cell[] { finding.Text, finding.Remedy ?? "", new("", Data: JsonValue.Create(finding.IsFault)) })]
            );
            return findings.Any(finding => finding.IsFault) ? 1 : 0;
        }

        foreach (var finding in findings.OrderBy(finding => finding.IsFault).ThenBy(finding => finding.Remedy is not null))
        {
            if (finding.Remedy is null)
            {
                Screen.Done(finding.Text);
            }
            else if (finding.IsFault)
            {
                Screen.Error(finding.Text, finding.Remedy);
            }
            else
            {
                Screen.Warning($"{finding.Text}\n    {finding.Remedy}");
            }
        }

        return findings.Any(finding => finding.IsFault) ? 1 : 0;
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

    internal static IEnumerable<DoctorFinding> Judge(DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms)
        {
            yield return hsm.IsServing
                ? new DoctorFinding($"{hsm.Hsm} serves at {hsm.Address}")
                : new DoctorFinding(
                    $"{hsm.Hsm} is {hsm.State.ToText()}{(hsm.Cause.Length > 0 ? $": {hsm.Cause}" : "")}",
                    NextCommand.For(status.Directory, hsm) is { Length: > 0 } command ? command : "docs/operate/troubleshooting.md explains the message.",
                    IsFault: true
                );
            if (hsm.NextAddress is { } next)
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm} serves at {hsm.Address}, but its hsm.json names {next}",
                    OwnCommand.Of("hsm restart", "--dir", status.Directory, "--cluster", hsm.Cluster, "--hsm", hsm.Hsm)
                );
            }

            foreach (var disk in HsmMetrics.FullDisks(hsm.Counters))
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm}: the disk of its {disk} is full",
                    "Free some disk space. The HSM then continues by itself.",
                    IsFault: true
                );
            }
        }

        foreach (var hsm in status.Elsewhere)
        {
            yield return hsm.Cause.Length == 0
                ? new DoctorFinding($"{hsm.Hsm} serves on another machine at {hsm.Address}")
                : new DoctorFinding(
                    $"{hsm.Hsm}, on another machine ({hsm.Address}), does not serve",
                    hsm.Cause == HsmDescription.Sealed
                        ? $"There, run: {OwnCommand.Elsewhere(status.Directory, "unseal")}"
                        : $"{hsm.Cause}. There, run: {OwnCommand.Elsewhere(status.Directory, "doctor")}"
                );
        }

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
                );
        }

        foreach (var hsm in status.Hsms.Where(hsm => hsm.State != HsmRunState.Sealed && RootsOfTrust.IsTpmUnused(hsm.Counters)))
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} runs without its TPM, so its next start may need the recovery shares",
                Clusters.SetRootOfTrustCommand.ToSealAgain(status.Directory, hsm)
            );
        }

        foreach (var hsm in status.WeakerRoots)
        {
            yield return new DoctorFinding(
                $"{hsm.Hsm} has its root of trust in a file, and other HSMs of {hsm.Cluster} have a stronger one: anyone who copies the directory of {hsm.Hsm} has the cluster's keys",
                $"Replace it by an HSM with a passphrase:\n    {OwnCommand.Of("hsm add", "--dir", status.Directory, "--cluster", hsm.Cluster, "--root-of-trust", "passphrase", "--as", "admin")}\n    {OwnCommand.Of("hsm remove", "--dir", status.Directory, "--cluster", hsm.Cluster, "--hsm", hsm.Hsm)}"
            );
        }

        if (status.Endpoint is { } endpoint)
        {
            yield return endpoint.IsServing
                ? new DoctorFinding($"AWS's APIs are served at {endpoint.Url}")
                : new DoctorFinding(
                    $"AWS's APIs are not served at {endpoint.Url}{(endpoint.Cause.Length > 0 ? $": {endpoint.Cause}" : "")}",
                    "strongroom logs says more.",
                    IsFault: true
                );
        }

        if (status.Kms is { } kms)
        {
            yield return kms.IsServing
                ? new DoctorFinding($"the KMS serves: {kms.Text}")
                : new DoctorFinding($"the KMS does not serve: {kms.Text}", "docs/operate/troubleshooting.md explains the message.", IsFault: true);
        }

        foreach (var server in status.Servers)
        {
            yield return server.IsServing
                ? new DoctorFinding($"served: {server.Text}")
                : new DoctorFinding($"{server.Name}: not serving: {server.Text}", OwnCommand.Of("logs", "--dir", status.Directory), IsFault: true);
        }

        foreach (var finding in BackupFindings.Of(status.Directory, status.Backups))
        {
            yield return finding;
        }

        if (status.SupervisorPid == 0 && status.Hsms.Any(hsm => hsm.State != HsmRunState.Down))
        {
            yield return new DoctorFinding(
                "no supervisor runs, which would start the HSMs again when they fail",
                OwnService.StartCommand(status.Directory),
                IsFault: true
            );
        }
    }
}
