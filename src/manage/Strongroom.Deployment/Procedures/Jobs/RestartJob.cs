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
        DevelopmentMode.Refuse(run.Layout);
        if (run.FindOpen(JobNames.Restart) is not { } open)
        {
            await BackUpAsync(run, cancel);
        }
        else if (run.Records.ProgressOf(open, run.Records.Read()).Members.Any(member => member.Part.State == PartState.Finished))
        {
            // Machines that have done their parts may have got other updates since. So a new job follows this one.
            await run.RunAsync(JobNames.Restart, new JsonObject(), cancel);
            run.Progress.Note("Each machine now looks for updates that were installed meanwhile.");
        }

        await run.RunAsync(JobNames.Restart, new JsonObject(), cancel);
        var members = await run.Records.ObserveAsync(run.Records.ListMembers(), cancel);
        var newest = members.Max(member => member.Version);
        if (Array.FindAll(members, member => member.Version < newest) is [_, ..] older)
        {
            throw new RefusalException(
                $"{JobProgress.TitlesOf(older)} still runs {older[0].Version}, because {newest} is not installed there.",
                "Install it there, and repeat the command on that machine."
            );
        }

        run.Progress.Done($"every machine of {run.Cluster.Cluster} runs {newest}, with the code that is installed");
    }

    internal static ProcedureStep[] Restart(JobTurn turn) => new MachineRestart(turn.Layout, turn.Commands, turn.Progress).ListSteps([turn.Hsm]);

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
