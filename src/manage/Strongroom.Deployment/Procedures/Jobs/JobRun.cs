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
    private static readonly TimeSpan RestartsWithin = TimeSpan.FromMinutes(5);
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
    /// <returns>The job's name.</returns>
    public async Task<string> ContinueAsync(string? name, CancellationToken cancel)
    {
        var job = RequireOpenJob(name);
        await (job.Name == JobNames.Restart ? RestartJob.RunAsync(this, cancel) : WorkUntilDoneAsync(job, mayAsk: true, cancel));
        progress.Done($"the job {job.Name} is done");
        await JobKind.Find(job.Name)!.CloseAsync(this, job, cancel);
        return job.Name;
    }

    /// <summary>Ends a job. The parts that are done stay done, and a part that runs now finishes.</summary>
    /// <inheritdoc cref="ContinueAsync" path="/param[@name='name']"/>
    public void Cancel(string? name)
    {
        var job = RequireOpenJob(name);
        var unfinished = Records.ProgressOf(job, Records.Read()).Unfinished;
        Records.Cancel(job, records => JobKind.Find(job.Name)?.RequireCancellable(this, job, records));
        progress.Done($"the job {job.Name} is cancelled");
        if (unfinished is not [])
        {
            progress.Line($"These have not done their parts: {JobProgress.JoinTitles(unfinished)}. {JobKind.Find(job.Name)?.UntilDone}".TrimEnd());
        }

        // Warn even if no part has finished, because a running part may still change the setting.
        if (JobKind.Find(job.Name)?.ToUndo is { } toUndo)
        {
            var (command, words) = toUndo(job.ParseArguments());
            var undo = OwnCommand.In(layout, command, [.. words, "--cluster", cluster.Cluster]);
            progress.Warning($"If one machine has made the change, the others still follow it. To undo it:\n{undo}");
        }
    }

    /// <summary>Whether all machines have done the last job of this name, and it had these arguments.</summary>
    internal bool IsDone(string name, JsonNode arguments) =>
        JobRecords.Find(Records.Read(), Job.Kind, name) is { IsDone: true } job && job.ArgumentsHash == Job.HashOf(arguments.ToJsonString());

    internal Job? FindOpen(string name) => JobRecords.Find(Records.Read(), Job.Kind, name) is { IsDone: false } job ? job : null;

    /// <summary>Opens a job, or continues the open one if it has these arguments. Returns when all machines have done their parts.</summary>
    /// <exception cref="RefusalException">Admins must still approve it, a part has failed, or a machine is away.</exception>
    internal Task<Job> RunAsync(string name, JsonNode arguments, CancellationToken cancel) =>
        RunAsync(name, () => Task.FromResult(arguments), open => open.Arguments == arguments.ToJsonString(), cancel);

    /// <inheritdoc cref="RunAsync(string, JsonNode, CancellationToken)"/>
    /// <param name="prepare">Returns the arguments. It is called only if no such job is open.</param>
    /// <param name="isWanted">Whether an open job does what the command was asked for.</param>
    /// <returns>The job with its arguments. The stored record loses them when the job is done.</returns>
    internal async Task<Job> RunAsync(string name, Func<Task<JsonNode>> prepare, Predicate<Job> isWanted, CancellationToken cancel)
    {
        var job = FindOpen(name);

        // The command that opens a restart job must not prompt for shares. A person who begins an upgrade expects none.
        var mayAsk = job is not null || name != JobNames.Restart;
        if (job is null)
        {
            var firstHsm = Records.OwnHsms[0].Hsm;
            var arguments = (await prepare()).ToJsonString();
            job = Records.Open(new Job(name, ResourceName.Generate(), firstHsm, arguments));
        }

        if (!isWanted(job))
        {
            throw new RefusalException(
                $"The job {name} is still open, with other arguments.",
                $"Finish it, or cancel it:\n{OwnCommand.In(layout, "job resume", name)}\n{OwnCommand.In(layout, "job cancel", name)}"
            );
        }

        await WorkUntilDoneAsync(job, mayAsk, cancel);
        return job;
    }

    // Does this machine's parts and shows the others' progress, until the job is done or can't continue.
    private async Task WorkUntilDoneAsync(Job job, bool mayAsk, CancellationToken cancel)
    {
        Records.Resume(job);
        var worker = new JobWorker(layout, cluster, Records, commands, progress);
        var view = new JobView(layout, progress);
        var patience = job.Name == JobNames.Restart ? RestartsWithin : AwayAfter;
        IDisposable? jobLock = null;

        // Ask for secrets only in the first step: the loop clears mayAsk after it. If a part still needs a person then,
        // the secrets were wrong, and a pipe has no others.
        mayAsk &= commands.Source != SecretSource.None;
        try
        {
            var idleTimer = new PollTimer(patience) { Interval = Interval };
            while (await ObserveAsync(job, cancel) is { } state)
            {
                jobLock ??= worker.TryClaim(job);
                view.Show(state);
                view.RequireProgress(state, mayAskHere: mayAsk, isPatienceOver: idleTimer.IsOver);
                var hasWorked = jobLock is not null && await worker.StepAsync(state, cancel);
                mayAsk &= !hasWorked;
                if (!hasWorked)
                {
                    await idleTimer.PauseAsync(cancel);
                }

                if (hasWorked || state.Next is { Serves: true })
                {
                    idleTimer = new(patience) { Interval = Interval };
                }
            }

            view.Show(Records.ProgressOf(job, Records.Read()));
        }
        finally
        {
            jobLock?.Dispose();
        }
    }

    // Reads the job's progress, and which members serve. Returns null when the job is done.
    private async Task<JobProgress?> ObserveAsync(Job job, CancellationToken cancel)
    {
        // This machine's HSM can't read the store while another machine's member of etcd restarts.
        var poll = new PollTimer(4 * AwayAfter) { Interval = Interval };
        await poll.WaitUntilAsync(() => Records.Shared.Read() is not null, cancel);

        // The members are asked first, so that the records are as new as possible.
        var members = await Records.ObserveAsync(Records.ListMembers(), cancel);
        var records = Records.Read();
        var stored = JobRecords.Find(records, Job.Kind, job.Name);
        if (stored?.Follows == job.Id)
        {
            return null; // The job is done, and a later one has replaced its record.
        }

        if (stored?.Id != job.Id)
        {
            throw new RefusalException($"The job {job.Name} was cancelled.");
        }

        var state = Records.ProgressOf(job, records);
        return stored.IsDone ? null : state with { Members = Array.ConvertAll(state.Members, WithObservation) };

        JobMember WithObservation(JobMember member)
        {
            var observed = Array.Find(members, other => other.Hsm == member.Hsm) ?? member;
            return observed with { Part = member.Part };
        }
    }

    private Job RequireOpenJob(string? name) =>
        JobRecords.ListOpenIn(Records.Read()).Where(job => name is null || job.Name == name).ToArray() switch
        {
            [var only] => only,
            [] => throw new RefusalException($"{cluster.Cluster} has no open job{(name is null ? "" : $" {name}")}."),
            var several => throw new RefusalException($"Several jobs are open. Name one of them: {string.Join(", ", several.Select(job => job.Name))}"),
        };
}
