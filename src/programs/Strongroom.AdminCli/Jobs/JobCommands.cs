using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom job</c> lists, resumes or cancels the work of all machines that another command has opened.</summary>
internal static class JobCommands
{
    private static readonly Argument<string?> Name = new Argument<string?>("JOB")
    {
        Description = "its name, as `job list` shows it (default: the only open job)",
        Arity = ArgumentArity.ZeroOrOne,
    }.AcceptOnlyFromAmong([.. JobRun.Names]);

    /// <summary>The options of a command that calls <see cref="RunApprovedAsync"/>.</summary>
    public static Option[] Options => [CommandLineOptions.Directory, ClusterCommand.Cluster, MachineOptions.NoWait, .. CommandApprovals.OptionsWithoutWait];

    public static Command Create() =>
        ExampleHelp.Group(
            "job",
            "List, resume and cancel jobs, in which each machine does its own part.",
            DeploymentCommand.Create("list", "List the open jobs.", "strongroom job list", List, ClusterCommand.Cluster, CommandLineOptions.Json),
            DeploymentCommand.Create(
                "resume",
                "Resume an open job from this machine, also after a part has failed. Shows each machine's progress until the job is done.",
                "strongroom job resume",
                ResumeAsync,
                [ClusterCommand.Cluster, Name]
            ),
            DeploymentCommand.Create(
                "cancel",
                "End an open job. The machines that have done their parts keep the change.",
                "strongroom job cancel shares",
                parsed => CreateRun(parsed).Cancel(parsed.GetValue(Name)),
                [ClusterCommand.Cluster, Name]
            )
        );

    public static JobRun CreateRun(ParseResult parsed, DeployedCluster? cluster = null) =>
        new(parsed.Layout(), cluster ?? parsed.FindCluster(), new TerminalHsmCommands(), Screen.Progress);

    /// <summary>Runs a job with the admins' approval. Use it only if the admins need not issue certificates.</summary>
    public static async Task RunApprovedAsync(ParseResult parsed, JobRun run, Func<Task> job, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        static Task<string> NoCertificates() => Task.FromResult("");
        await approvals.RunJobAsync(job, run.HasQuorum, NoCertificates, cancel);
    }

    private static async Task ResumeAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (await CreateRun(parsed).ContinueAsync(parsed.GetValue(Name), cancel) == JobNames.Restart)
        {
            await ProtectCommand.OfferAsync(parsed.Layout(), parsed.FindCluster(), cancel);
        }
    }

    private static void List(ParseResult parsed)
    {
        static Cell[] RowOf(OpenJob job) => [job.Name, Cell.List(job.WaitsFor), new(job.Failure, Tone.Bad)];
        Results.Print(parsed, ["job", "waits for", "failure"], OpenJob.ReadAll(parsed.Layout(), parsed.FindCluster()), RowOf);
    }
}
