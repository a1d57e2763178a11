using System.Diagnostics;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Setup.Development;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Restarts this machine's processes into the installed programs, and keeps its HSMs unsealed.</summary>
/// <param name="maySeal">Whether the person has been told that an HSM will need its passphrase or shares.</param>
public sealed class MachineRestart(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, bool maySeal = false)
{
    private static readonly TimeProvider Time = TimeProvider.System;

    // A load balancer needs a few health checks before it uses a machine again.
    private static readonly TimeSpan BalancerFollowsWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ServesWithin = TimeSpan.FromMinutes(2);

    private readonly HsmRestart _hsms = new(layout, commands, progress, Time, showStatus: _ => { }) { MaySeal = maySeal };
    private readonly OutdatedProcesses _processes = new(layout, Time);
    private readonly ChangedUnits _units = new(layout, Time);

    /// <summary>Whether the HSMs and the servers also restart if their code is unchanged, and changed systemd units are applied.</summary>
    public bool RestartsAll { get; init; }

    /// <summary>Whether <c>systemctl reload</c> runs this.</summary>
    public bool IsReload { get; init; }

    /// <summary>Starts a process without waiting for it. Tests replace this.</summary>
    internal Action<ProcessStartInfo> StartInBackground { get; init; } = start => Process.Start(start)!.Dispose();

    /// <summary>Restarts only this machine, without a job.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        DevelopmentMode.RequireOff(layout);
        var steps = ListSteps(DeploymentFile.Read(layout).Hsms);

        // A changed unit needs a new supervisor, but systemd starts none until `systemctl reload` has ended. So the reload only checks.
        // It takes no lock, because the lock's holder may be waiting for that supervisor.
        var mustOutliveReload = IsReload && await HasSupervisorsUnitChangedAsync(cancel);
        if (mustOutliveReload)
        {
            steps = [.. steps.Where(step => step.Kind == StepKind.Check).Select(step => step.WithoutLock())];
        }

        try
        {
            await new ProcedureRunner(layout, progress, Time).RunAsync(new("machine restart", steps), cancel);
        }
        catch (RefusalException refused) when (refused.Problem == Problem.NeedsPerson)
        {
            var restart = OwnCommand.In(layout, "hsm restart", refused.Subject);
            throw new RefusalException(refused.Message, $"Correct that. Or have them ready, and run:\n{restart}", refused);
        }

        if (mustOutliveReload)
        {
            ContinueAfterReload();
            return;
        }

        progress.Done("this machine serves with the installed programs");
    }

    // The servers restart before the HSM, so that the new version runs the remaining steps.
    internal ProcedureStep[] ListSteps(HsmRecord[] hsms) =>
        [
            Check("check that the service runs", RequireServiceAsync),
            Check("check that the installed program starts", cancel => ProgramTrial.RequireStartsAsync(InstalledPrograms.Strongroom, cancel)),
            .. hsms.Select(hsm =>
                Check($"check that {hsm.Hsm} can restart", cancel => _hsms.RequireRestartableAsync(hsm, cancel)).Unless(cancel => IsCurrentAsync(hsm, cancel))
            ),
            Ensure("restart the supervisor, the servers and etcd", RestartAllButHsmsAsync),
            .. hsms.Select(hsm => Ensure($"restart {hsm.Hsm}", cancel => _hsms.RestartAsync(hsm, cancel)).Unless(cancel => IsCurrentAsync(hsm, cancel))),
            Ensure("wait until this machine serves", AwaitServingAsync),
        ];

    private async Task RequireRunningAsync(CancellationToken cancel)
    {
        if (!await new SupervisorControl(layout, Time).AnswersAsync(TimeSpan.FromSeconds(5), cancel))
        {
            throw new RefusalException($"Nothing runs in {layout.Root}, so there is nothing to restart.", OwnService.StartCommand(layout.Root));
        }
    }

    private async Task RequireServiceAsync(CancellationToken cancel)
    {
        await RequireRunningAsync(cancel);
        await _units.RequireLoadedAsync(cancel);
    }

    private async Task<bool> HasSupervisorsUnitChangedAsync(CancellationToken cancel)
    {
        await RequireRunningAsync(cancel);
        return await SupervisorSocket.AskAsync(layout, SupervisorVerb.Reload, cancel) is [{ HaveUnitsChanged: true }, ..];
    }

    // systemd leaves the new process running, as it does the HSMs (KillMode=process). Its output goes to the service's journal.
    private void ContinueAfterReload()
    {
        var start = new ProcessStartInfo(InstalledPrograms.Strongroom, ["machine", "restart", "--dir", layout.Root]);
        start.Environment.Remove("MAINPID"); // This variable marks a reload.
        StartInBackground(start);
        progress.Note("The service's unit has changed, so the restart follows this reload. `strongroom status` warns until it is done.");
    }

    // Whether the HSM already runs the installed code, and so needs no restart. Changed settings don't cause a restart.
    // If they did, one machine's owner could force a shared setting into effect on the other machines.
    private async Task<bool> IsCurrentAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var report = (await new StatusReader(layout, Time).ReadHsmAsync(hsm.Hsm, cancel)).Report;
        return !RestartsAll && report.Version == InstalledPrograms.Version && report.ReplacedFiles is [];
    }

    private async Task RestartAllButHsmsAsync(CancellationToken cancel)
    {
        if (await new SupervisorControl(layout, Time).TakeOverAsync(cancel) is { } versionRefusal)
        {
            throw versionRefusal;
        }

        // After the previous machine's restart, etcd's majority may briefly depend on this machine's member.
        var poll = new PollTimer(ServesWithin, Time);
        await poll.WaitUntilAsync(async () => !await _processes.MustEtcdWaitAsync(cancel), cancel);

        await _processes.RestartAsync(cancel, alsoCurrentServers: RestartsAll);
        if (RestartsAll)
        {
            await _units.RestartAsync(cancel);
        }
    }

    private async Task AwaitServingAsync(CancellationToken cancel)
    {
        var reader = new StatusReader(layout, Time);
        var poll = new PollTimer(ServesWithin, Time);
        if (!await poll.WaitUntilAsync(async () => await reader.ReadThisMachineAsync(cancel) is { IsServing: true, ServersServe: true }, cancel))
        {
            throw new RefusalException("This machine does not serve after its restart.", OwnCommand.In(layout, "status"));
        }

        if (await _processes.FindAsync(cancel) is [_, ..] outdated)
        {
            throw new RefusalException(
                $"These processes still run replaced code: {string.Join(", ", outdated.Select(process => process.Unit ?? process.Name).Distinct())}.",
                $"Check that all machines serve. Then run as root on that machine: {OwnCommand.In(layout, "upgrade")}"
            );
        }

        var status = await reader.ReadHsmsAsync(cancel);
        if (RestartsAll)
        {
            await _units.RequireAppliedAsync(status, cancel);
        }

        foreach (var finding in ChangedUnits.CheckHsms(status))
        {
            progress.Warning($"{finding.Text}. {finding.Remedy}");
        }

        var hasOtherMachines = KnownCluster.FindRemoteHsms(layout, DeploymentFile.Read(layout).Hsms) is not [];
        await Background.PauseAsync(hasOtherMachines ? BalancerFollowsWithin : TimeSpan.Zero, Time, cancel);
    }
}
