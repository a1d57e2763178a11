using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Processes.UserSeparation;
using Strongroom.Deployment.Setup.Development;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Restarts this machine's processes into the installed programs, and keeps its HSMs unsealed.</summary>
public sealed class MachineRestart(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress)
{
    private static readonly TimeProvider Time = TimeProvider.System;

    // A load balancer needs a few health checks before it uses a machine again.
    private static readonly TimeSpan BalancerFollowsWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ServesWithin = TimeSpan.FromMinutes(2);

    private readonly HsmRestart _hsms = new(layout, commands, progress, Time, showStatus: _ => { }) { MaySeal = commands.Source != SecretSource.None };
    private readonly OutdatedProcesses _processes = new(layout, Time);

    /// <summary>Whether the HSMs and the servers also restart if their code is unchanged.</summary>
    public bool RestartsAll { get; init; }

    /// <summary>Restarts only this machine, without a job.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        DevelopmentMode.Refuse(layout);
        await new ProcedureRunner(layout, progress, Time).RunAsync(new("machine restart", ListSteps(DeploymentFile.Read(layout).Hsms)), cancel);
        progress.Done("this machine serves with the installed programs");
    }

    // The servers restart before the HSM, so that the new version runs the remaining steps.
    internal ProcedureStep[] ListSteps(HsmRecord[] hsms) =>
        [
            Check("check that the service runs", RequireRunningAsync),
            .. hsms.Select(hsm =>
                Check($"check that {hsm.Hsm} can restart", cancel => _hsms.RequireRestartableAsync(hsm, cancel)).Unless(cancel => IsCurrentAsync(hsm, cancel))
            ),
            Ensure("restart the supervisor, the servers and etcd", RestartOthersAsync),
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

    // Changed settings don't count. Otherwise one machine's owner could put a shared setting into effect on the others.
    private async Task<bool> IsCurrentAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var seen = (await new StatusReader(layout, Time).ReadHsmsAsync(hsm.Hsm, cancel)).Hsms.Single();
        return !RestartsAll && seen.Report.Version == InstalledPrograms.Version && seen.Report.ReplacedFiles is [];
    }

    private async Task RestartOthersAsync(CancellationToken cancel)
    {
        if (await new SupervisorControl(layout, Time).TakeOverAsync(cancel) is { } otherVersion)
        {
            throw otherVersion;
        }

        // etcd may need this member for a moment after the previous machine's restart.
        for (var poll = new PollTimer(ServesWithin, Time); await _processes.IsOutdatedMemberNeededAsync(cancel) && !poll.IsOver; )
        {
            await poll.PauseAsync(cancel);
        }

        await _processes.RestartAsync(cancel, alsoCurrentServers: RestartsAll);
    }

    private async Task AwaitServingAsync(CancellationToken cancel)
    {
        var reader = new StatusReader(layout, Time);
        for (
            var poll = new PollTimer(ServesWithin, Time);
            await reader.ReadOwnAsync(cancel) is not { IsServing: true, ServersServe: true };
            await poll.PauseAsync(cancel)
        )
        {
            if (poll.IsOver)
            {
                throw new RefusalException("This machine does not serve after its restart.", OwnCommand.In(layout, "status"));
            }
        }

        if (await _processes.FindAsync(cancel) is [_, ..] left)
        {
            throw new RefusalException(
                $"These processes still run replaced code: {string.Join(", ", left.Select(process => process.Unit ?? process.Name).Distinct())}.",
                $"Check that all machines serve. Then run as root on that machine: {OwnCommand.In(layout, "upgrade")}"
            );
        }

        var hasOthers = KnownCluster.ElsewhereOf(layout, DeploymentFile.Read(layout).Hsms) is not [];
        await Background.PauseAsync(hasOthers ? BalancerFollowsWithin : TimeSpan.Zero, Time, cancel);
    }
}
