using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The rules for this machine's address, disks, supervisor and boot.</summary>
internal static class HostRules
{
    private const long MinFreeBytes = 1L << 30;

    public static IEnumerable<Finding> Find(HealthFacts facts) =>
        [
            .. CheckModeAndAddress(facts.Status, facts.Host),
            .. CheckDisks(facts.Status, facts.Host),
            .. CheckSupervisor(facts.Status),
            .. CheckStartAtBoot(facts),
        ];

    /// <summary>Returns advice to wait, or else to kill the process. Use it only where killing the process is harmless.</summary>
    public static string AdviseWaitOrKill(int pid) =>
        $"Wait if it has just started, or if the machine is overloaded. Otherwise, end it, so that it starts again:\nkill -KILL {pid}";

    public static IEnumerable<Finding> CheckDisks(DeploymentStatus status, HostFacts host)
    {
        string[] fullHsmDisks = [.. from hsm in status.Hsms from disk in hsm.Report.FullDisks select $"{hsm.Hsm}: the disk of its {disk} is full"];
        var freeSpaceText = $"{host.FreeBytes >> 20} MiB are free on the disk of {status.Directory}";
        if (host.IsDiskFull)
        {
            yield return new(FindingKind.DiskFull, status.Directory, $"this machine's disk is full, so {status.Directory} can't get new files");
        }
        else if (fullHsmDisks is not [])
        {
            yield return new(FindingKind.DiskFull, status.Directory, string.Join(". ", fullHsmDisks));
        }
        else
        {
            yield return host.FreeBytes < MinFreeBytes
                ? new(FindingKind.DiskNearlyFull, status.Directory, $"only {freeSpaceText}")
                : Finding.Passed(freeSpaceText);
        }

        if (host.WriteFault is { } fault)
        {
            yield return new(FindingKind.FolderReadOnly, status.Directory, $"this user can't change {status.Directory}: {fault}");
        }
    }

    private static IEnumerable<Finding> CheckModeAndAddress(DeploymentStatus status, HostFacts host)
    {
        if (status.IsDevelopment)
        {
            yield return new(FindingKind.DevelopmentMode, status.Directory, DevelopmentMode.Warning);
        }

        if (host.LostAddress is { } address)
        {
            var howToKeepNew = host.IsMember
                ? $"If it is a clone, switch it off. If it must keep the new address, run:\n{OwnCommand.Of("machine set-address", "--dir", status.Directory)} ADDRESS"
                : "If it must keep the new one, move each HSM there with `strongroom hsm set-address`.";
            yield return new(
                FindingKind.AddressChanged,
                address,
                $"this machine's address has changed: it no longer has {address}",
                $"Give it that address again.\n{howToKeepNew}"
            );
        }
    }

    private static IEnumerable<Finding> CheckStartAtBoot(HealthFacts facts)
    {
        var folder = facts.Status.Directory;
        var isProduction = facts.Status.Machines is not null || facts.Status.Hsms.Any(hsm => hsm.RootOfTrust != RootsOfTrust.InFile);
        if (facts.MissingStart is not { } missing || !isProduction)
        {
            yield break;
        }

        var text = $"no service starts {folder} after a reboot";
        yield return missing switch
        {
            { Service: { } service } => new(FindingKind.NoStartAtBoot, folder, text, $"As root, run:\nsystemctl enable --now {service}"),
            { HasPackages: true } => new(FindingKind.NoStartAtBoot, folder, text, $"Move the folder to {ServiceUnit.Home}: docs/operate/hosts.md"),
            _ => new(FindingKind.HostAdvice, "boot", text, "Install Strongroom's packages, or run `strongroom up` from a boot script."),
        };
    }

    private static IEnumerable<Finding> CheckSupervisor(DeploymentStatus status)
    {
        if (status.Hsms is [])
        {
            yield return new(FindingKind.NoHsm, status.Directory, "There is no HSM yet", NextCommand.ToCreateHsm(status.Directory));
        }
        else if (status.IsStopped)
        {
            yield return new(FindingKind.NotRunning, status.Directory, "Strongroom is not running on this machine", OwnService.StartCommand(status.Directory));
        }
        else if (status.SupervisorPid == 0)
        {
            yield return new(
                FindingKind.NoSupervisor,
                "supervisor",
                "no supervisor runs. The HSMs go on, but nothing starts them again when they fail",
                OwnService.StartCommand(status.Directory)
            );
        }
        else if (status.Processes is null)
        {
            yield return new(
                FindingKind.SupervisorSilent,
                "supervisor",
                "the supervisor runs, but has not answered",
                $"{AdviseWaitOrKill(status.SupervisorPid)}\n{OwnService.StartCommand(status.Directory)}"
            );
        }
    }
}
