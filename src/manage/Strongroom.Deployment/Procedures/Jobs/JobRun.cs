using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>A command's side of a job. It opens the job, does this machine's parts, and shows the progress of the others. An interruption leaves the job open.</summary>
public sealed class JobRun(Layout layout, DeployedCluster cluster, IHsmCommands commands, IProgress<ProgressReport> progress)
{
    // A machine is briefly away while etcd elects a leader, or while its servers restart.
    private static readonly TimeSpan AwayAfter = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    public static IEnumerable<string> Names => JobKind.All.Select(kind => kind.Name);

    /// <summary>Whether several admins must approve a job.</summary>
    public bool HasQuorum => ClusterRecords.HasQuorum(Records.Read());

    internal Layout Layout => layout;

    internal DeployedCluster Cluster => cluster;

    internal IProgress<ProgressReport> Progress => progress;

    internal JobRecords Records { get; } = new(layout, cluster);

    /// <summary>Lets the parts that have failed begin again, and waits for the job's end.</summary>
    /// <param name="name">Null for the only open job.</param>
    public async Task ContinueAsync(string? name, CancellationToken cancel)
    {
        var job = Require(name);
        await (job.Name == JobNames.Restart ? RestartJob.RunAsync(this, cancel) : FollowAsync(job, cancel));
        progress.Done($"the job {job.Name} is done");
    }

    /// <summary>Ends a job. The parts that are done stay done, and a part that runs now finishes.</summary>
    /// <inheritdoc cref="ContinueAsync" path="/param[@name='name']"/>
    public void Cancel(string? name)
    {
        var job = Require(name);
        var left = Records.ProgressOf(job, Records.Read()).Unfinished;
        Records.Cancel(job);
        progress.Done($"the job {job.Name} is cancelled");
        if (left is not [])
        {
            progress.Line($"These have not done their parts: {JobProgress.TitlesOf(left)}. {JobKind.Find(job.Name)?.UntilDone}".TrimEnd());
        }
    }

    /// <summary>Whether all machines have done the last job of this name, and it had these arguments.</summary>
    internal bool IsDone(string name, JsonNode arguments) =>
        JobRecords.Find(Records.Read(), Job.Kind, name) is { IsDone: true } job && job.ArgumentsHash == Job.HashOf(arguments.ToJsonString());

    internal Job? FindOpen(string name) => JobRecords.Find(Records.Read(), Job.Kind, name) is { IsDone: false } job ? job : null;

    /// <summary>Opens a job, or continues the open one if it has these arguments. Returns when all machines have done their parts.</summary>
    /// <exception cref="RefusalException">Admins must still approve it, a part has failed, or a machine is away.</exception>
    internal Task RunAsync(string name, JsonNode arguments, CancellationToken cancel) =>
        RunAsync(name, () => Task.FromResult(arguments), open => open.Arguments == arguments.ToJsonString(), cancel);

    /// <inheritdoc cref="RunAsync(string, JsonNode, CancellationToken)"/>
    /// <param name="prepare">Returns the arguments. It is called only if no such job is open.</param>
    /// <param name="isWanted">Whether an open job does what the command was asked for.</param>
    internal async Task RunAsync(string name, Func<Task<JsonNode>> prepare, Predicate<Job> isWanted, CancellationToken cancel)
    {
        var job = FindOpen(name);
        if (job is null)
        {
            await (name == JobNames.Restart ? Task.CompletedTask : RequireUpgradedAsync(cancel));
            job = Records.Open(new(name, ResourceName.Draw(), Records.OwnHsms[0].Hsm, (await prepare()).ToJsonString()));
        }

        if (!isWanted(job))
        {
            throw new RefusalException(
                $"The job {name} is still open, with other arguments.",
                $"Finish it, or cancel it:\n{OwnCommand.In(layout, "job continue", name)}\n{OwnCommand.In(layout, "job cancel", name)}"
            );
        }

        await FollowAsync(job, cancel);
    }

    internal async Task RequireUpgradedAsync(CancellationToken cancel)
    {
        if (Array.FindAll(await Records.ObserveAsync(Records.ListMembers(), cancel), member => member.IsTooOld) is [_, ..] old)
        {
            throw new RefusalException(
                $"Nothing was changed, because this needs version 0.11.0 on {JobProgress.TitlesOf(old)}.",
                OwnCommand.In(layout, "upgrade")
            );
        }
    }

    private async Task FollowAsync(Job job, CancellationToken cancel)
    {
        Records.Resume(job);
        var worker = new JobWorker(layout, cluster, Records, commands, progress);
        var view = new JobView(layout, progress);
        IDisposable? claim = null;

        // If a part needs a person after this command has asked for the secrets, they were wrong. A pipe has no others.
        var mayAsk = commands.Source != SecretSource.None;
        try
        {
            for (var idle = new PollTimer(AwayAfter) { Interval = Interval }; await ObserveAsync(job, cancel) is { } seen; )
            {
                claim ??= worker.TryClaim(job);
                view.Show(seen);
                view.RequireProgress(seen, mayAskHere: mayAsk, isPatienceOver: idle.IsOver);
                var hasWorked = claim is not null && await worker.StepAsync(seen, cancel);
                mayAsk &= !hasWorked;
                await (hasWorked ? Task.CompletedTask : idle.PauseAsync(cancel));
                idle = hasWorked || seen.Next is { Serves: true } ? new(AwayAfter) { Interval = Interval } : idle;
            }

            view.Show(Records.ProgressOf(job, Records.Read()));
        }
        finally
        {
            claim?.Dispose();
        }
    }

    // Returns null when the job is done.
    private async Task<JobProgress?> ObserveAsync(Job job, CancellationToken cancel)
    {
        // This machine's HSM can't read the store while another machine's member of etcd restarts.
        for (var poll = new PollTimer(4 * AwayAfter) { Interval = Interval }; Records.Shared.Read() is null && !poll.IsOver; )
        {
            await poll.PauseAsync(cancel);
        }

        // The members are asked first, so that the records are as new as possible.
        var members = await Records.ObserveAsync(Records.ListMembers(), cancel);
        var records = Records.Read();
        if (JobRecords.Find(records, Job.Kind, job.Name) is not { } stored || stored.Id != job.Id)
        {
            throw new RefusalException($"The job {job.Name} was cancelled.");
        }

        var seen = Records.ProgressOf(job, records);
        return stored.IsDone
            ? null
            : seen with
            {
                Members = [.. seen.Members.Select(one => (Array.Find(members, asked => asked.Hsm == one.Hsm) ?? one) with { Part = one.Part })],
            };
    }

    private Job Require(string? name) =>
        JobRecords.OpenIn(Records.Read()).Where(job => (name ?? job.Name) == job.Name).ToArray() switch
        {
            [var only] => only,
            [] => throw new RefusalException($"{cluster.Cluster} has no open job{(name is null ? "" : $" {name}")}."),
            var several => throw new RefusalException($"Several jobs are open. Name one of them: {string.Join(", ", several.Select(job => job.Name))}"),
        };
}
