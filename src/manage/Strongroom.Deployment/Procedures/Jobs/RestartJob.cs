using System.Text.Json.Nodes;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The job of <c>strongroom upgrade</c>. Each machine restarts whatever runs other code than its root has installed.</summary>
public static class RestartJob
{
    public static async Task RunAsync(JobRun run, CancellationToken cancel)
    {
        DevelopmentMode.RequireOff(run.Layout);
        await new TooOldPrograms(run.Layout).RequireNoneAsync(cancel);

        // Back up before a new job. Back up again if a later release continues a job that began as a patch update.
        var open = run.FindOpen(JobNames.Restart);
        if (open is null || DoAllServeOlderVersion(await run.Records.ObserveAsync(run.Records.ListMembers(), cancel)))
        {
            await BackUpAsync(run, cancel);
        }

        if (open is not null && run.Records.ProgressOf(open, run.Records.Read()).Members.Any(member => member.Part.State == PartState.Finished))
        {
            // Finish the open job first. A new job follows, because machines that are done may have newer updates.
            await run.RunAsync(JobNames.Restart, new JsonObject(), cancel);
            run.Progress.Note("Each machine now looks for updates that were installed meanwhile.");
        }

        await run.RunAsync(JobNames.Restart, new JsonObject(), cancel);
        var newest = RequireOneVersion(run.Layout, await run.Records.ObserveAsync(run.Records.ListMembers(), cancel));
        run.Progress.Done($"every machine of {run.Cluster.Cluster} runs {newest}, with the code that is installed");
    }

    internal static Version? RequireOneVersion(Layout layout, JobMember[] members)
    {
        if (Array.FindAll(members, member => member.Version is null) is [_, ..] unreachable)
        {
            throw new RefusalException($"{JobProgress.JoinTitles(unreachable)} has done its part, but does not answer now.", OwnCommand.In(layout, "status"));
        }

        var newest = members.Max(member => member.Version);
        if (Array.FindAll(members, member => member.Version < newest) is [_, ..] older)
        {
            throw new RefusalException(
                $"{JobProgress.JoinTitles(older)} still runs {older[0].Version}, because {newest} is not installed there.",
                "Install it there, and repeat the command on that machine."
            );
        }

        return newest;
    }

    internal static ProcedureStep[] ListRestartSteps(JobTurn turn) =>
        new MachineRestart(turn.Layout, turn.Commands, turn.Progress, maySeal: turn.IsPersonReady).ListSteps([turn.Hsm]);

    internal static bool DoAllServeOlderVersion(JobMember[] members) =>
        members.All(member => member.Serves && member.Version < Version.Parse(InstalledPrograms.Version));

    // A repository that fails must not hold up a security update.
    private static async Task BackUpAsync(JobRun run, CancellationToken cancel)
    {
        try
        {
            await new ManualBackups(run.Layout).StoreAsync(run.Cluster, run.Progress, TimeProvider.System, cancel);
        }
        catch (RefusalException failed) when (failed.Problem == Problem.BackupNotStored)
        {
            run.Progress.Warning(failed.Message);
        }
    }
}
