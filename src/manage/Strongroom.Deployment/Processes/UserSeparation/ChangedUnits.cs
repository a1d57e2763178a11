using System.Diagnostics;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>Finds DIR's processes that lack a change of their systemd unit, and restarts etcd and the launchers for it.</summary>
internal sealed class ChangedUnits(Layout layout, TimeProvider time)
{
    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(1);

    // After the previous machine's restart, etcd's majority may briefly depend on this machine's member.
    private static readonly TimeSpan MemberIsSpareWithin = TimeSpan.FromMinutes(2);

    private readonly OutdatedProcesses _processes = new(layout, time);

    /// <summary>The units beside the service. Tests replace this, because they have no service.</summary>
    internal LauncherUnit[] Launchers { get; init; } =
        ServiceUnit.FindInstalled(layout) is null ? [] : [LauncherUnit.OfServers(layout), LauncherUnit.OfEtcd(layout)];

    /// <summary>Returns a finding for each HSM that lacks the settings of the service's unit.</summary>
    public static IEnumerable<Finding> CheckHsms(DeploymentStatus status)
    {
        foreach (var hsm in status.Hsms)
        {
            if (status.Processes?.GetValueOrDefault(hsm.Hsm) is not { LacksUnitSettings: true } process)
            {
                continue;
            }

            var text = process.IsOutsideUnit
                ? $"{hsm.Hsm} runs outside the sandbox of the service {process.Unit}"
                : $"{hsm.Hsm} still runs with the earlier limits and sandbox of the service {process.Unit}";
            var handsKeyOver = RootsOfTrust.NeedsPerson(hsm.RootOfTrust) || hsm.Report.IsTpmUnused == true;
            var remedy = handsKeyOver
                ? $"Only a restart that seals the HSM changes that. Be ready to unseal it, and run as root:\nsystemctl restart {process.Unit}"
                : DescribeRestart(new Layout(status.Directory));
            yield return new(FindingKind.OlderUnit, hsm.Hsm, text, remedy);
        }
    }

    /// <summary>Returns the names of the supervisor and of its children that lack a change, except HSMs.</summary>
    public static string[] ListSupervised(DeploymentStatus status)
    {
        var children = status.Processes?.Values ?? [];
        string[] supervisor = children.Any(child => child.HaveUnitsChanged) ? ["supervisor"] : [];
        var lacking = children.Where(child => child.LacksUnitSettings).Select(child => child.Name);
        return [.. supervisor, .. lacking.Except(status.Hsms.Select(hsm => hsm.Hsm))];
    }

    public static string DescribeRestart(Layout layout) => $"To apply the unit, run:\n{OwnCommand.In(layout, "machine restart")}";

    /// <summary>Returns the names of the units whose launchers lack a change.</summary>
    public async Task<string[]> FindLaunchersAsync(CancellationToken cancel)
    {
        var answers = await Task.WhenAll(Launchers.Select(unit => LaunchedProgram.HasUnitChangedAsync(unit, cancel)));
        return [.. Launchers.Where((_, index) => answers[index] == true).Select(unit => unit.NameIn(layout))];
    }

    /// <summary>Refuses if systemd has not read a changed unit yet. It would start the processes with the old one.</summary>
    public async Task RequireLoadedAsync(CancellationToken cancel)
    {
        var service = (await ListChildrenAsync(cancel)).Where(child => child.HaveUnitsChanged).Select(child => child.Unit).OfType<string>();
        string[] changed = [.. service.Take(1), .. await FindLaunchersAsync(cancel)];
        foreach (var unit in changed)
        {
            if (NeedsDaemonReload(await AskSystemdAsync(unit, cancel), UnitSettings.ListDropIns(unit, root: "/")))
            {
                throw new RefusalException(
                    $"Nothing was restarted, because systemd has not read the change of {unit}.",
                    "Run this as root, and repeat the command:\nsystemctl daemon-reload"
                );
            }
        }
    }

    /// <summary>Restarts etcd and the launchers if they lack a change. Skips etcd if its cluster would lose the majority. Renew the supervisor first.</summary>
    public async Task RestartAsync(CancellationToken cancel)
    {
        if (await ListChildrenAsync(cancel) is [{ Unit: not null }, ..])
        {
            await _processes.AwaitSupervisorAsync(cancel);
        }

        var hsms = DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm);
        var children = await ListChildrenAsync(cancel);

        // A child inherits the supervisor's settings, so its restart would be useless while the supervisor lacks them.
        foreach (var name in children.Where(child => child is { LacksUnitSettings: true, HaveUnitsChanged: false }).Select(child => child.Name).Except(hsms))
        {
            await RestartAsync(name, name == MemberProgram.Name, () => new SupervisorControl(layout, time).RestartAsync(name, cancel), cancel);
            await _processes.AwaitOwnEtcdAsync(name, cancel);
        }

        foreach (var unit in Launchers)
        {
            if (await LaunchedProgram.HasUnitChangedAsync(unit, cancel) == true)
            {
                await RestartAsync(unit.NameIn(layout), unit.Parts.Contains(LauncherUnit.EtcdPart), () => RenewAsync(unit, cancel), cancel);
                await Task.WhenAll(children.Select(child => _processes.AwaitOwnEtcdAsync(child.Name, cancel)));
            }
        }
    }

    /// <summary>Refuses if a process other than an HSM still lacks a change.</summary>
    public async Task RequireAppliedAsync(DeploymentStatus status, CancellationToken cancel)
    {
        string[] lacking = [.. ListSupervised(status), .. await FindLaunchersAsync(cancel)];
        if (lacking is [])
        {
            return;
        }

        var remedy = status.Processes?.Values.FirstOrDefault(child => child.HaveUnitsChanged) is { } report
            ? $"Check that the unit has Restart=on-failure and KillMode=process, and repeat the command. Or run this as root, which seals the HSMs:\nsystemctl restart {report.Unit}"
            : "etcd restarts only while its cluster keeps the majority. Check that all machines serve, and repeat the command.";
        throw new RefusalException($"These processes still lack a change of their systemd unit: {string.Join(", ", lacking)}.", remedy);
    }

    /// <param name="properties">The output of <c>systemctl show</c>.</param>
    internal static bool NeedsDaemonReload(string properties, IEnumerable<string> dropIns)
    {
        // NeedDaemonReload can miss a new folder of drop-ins, because systemd caches the list of folders.
        var lines = properties.Split('\n');
        var loaded = Array.Find(lines, line => line.StartsWith("DropInPaths=", StringComparison.Ordinal));
        var names = dropIns.Where(file => Path.GetExtension(file) == ".conf").Select(file => $"/{Path.GetFileName(file)}");
        return lines.Contains("NeedDaemonReload=yes") || (loaded is not null && !names.All(name => loaded.Contains(name, StringComparison.Ordinal)));
    }

    private async Task RestartAsync(string name, bool isMember, Func<Task> restart, CancellationToken cancel)
    {
        var poll = new PollTimer(MemberIsSpareWithin, time);
        if (!isMember || await poll.WaitUntilAsync(async () => !await _processes.IsMemberNeededAsync(cancel), cancel))
        {
            await _processes.RestartAsync(name, isMember, restart, cancel);
        }
    }

    private async Task RenewAsync(LauncherUnit unit, CancellationToken cancel)
    {
        await LaunchedProgram.AskToApplyUnitAsync(unit, cancel);
        var poll = new PollTimer(StartsWithin, time);
        if (!await poll.WaitUntilAsync(async () => await LaunchedProgram.HasUnitChangedAsync(unit, cancel) == false, cancel))
        {
            throw new RefusalException($"{unit.Title} does not start with its changed settings.", $"systemctl status {unit.NameIn(layout)}");
        }
    }

    // Empty if systemd can't be asked. Only root can do that on a machine without D-Bus.
    private static async Task<string> AskSystemdAsync(string unit, CancellationToken cancel) =>
        (await Process.RunAndCaptureTextAsync("systemctl", ["show", "--property=NeedDaemonReload,DropInPaths", unit], cancel)).StandardOutput;

    private async Task<ChildReport[]> ListChildrenAsync(CancellationToken cancel) =>
        await SupervisorSocket.AskAsync(layout, SupervisorVerb.Report, cancel) ?? [];
}
