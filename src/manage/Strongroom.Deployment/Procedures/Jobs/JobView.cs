using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Tells people how far a job is, and what they must do for it.</summary>
internal sealed class JobView(Layout layout, IProgress<ProgressReport> progress)
{
    private readonly HashSet<string> _finished = [];
    private readonly RepeatFilter _notes = new(progress.Note);

    public static IEnumerable<Finding> Find(Layout layout, DeployedCluster cluster) => FindingsOf(layout, new JobRecords(layout, cluster).ListOpen());

    public static IEnumerable<Finding> FindingsOf(Layout layout, JobProgress[] open) =>
        open.Where(state => state.Unfinished is not []).Select(state => FindingOf(layout, state));

    /// <summary>Reports what has changed since the last call.</summary>
    public void Show(JobProgress state)
    {
        foreach (var member in state.Members.Except(state.Unfinished))
        {
            if (_finished.Add(member.Hsm))
            {
                progress.Done($"{member.Title} has done its part");
            }
        }

        if (DescribeNextTurn(state) is { } text)
        {
            _notes.Report(text);
        }
    }

    /// <exception cref="RefusalException">Waiting would not finish the job.</exception>
    public void RequireProgress(JobProgress state, bool mayAskHere, bool isPatienceOver)
    {
        if (FindReasonToStop(layout, state, mayAskHere) is { } stop)
        {
            throw stop;
        }

        if (!isPatienceOver)
        {
            return;
        }

        var isRestart = state.Job.Name == JobNames.Restart;
        if (isRestart && state.Next is { Serves: false, Part.State: PartState.Working } lost)
        {
            throw new RefusalException(
                $"The job {state.Job.Name} has stopped at {lost.Title}, which does not serve after its restart. No other machine restarts meanwhile.",
                $"For the cause, run this on that machine:\n{OwnCommand.Elsewhere(layout.Root, "status")}"
            );
        }

        if (!isRestart && state.Unfinished is not [] && state.Next is not { Serves: true })
        {
            var away = JobProgress.JoinTitles(state.Unfinished.Where(member => !member.Serves));
            throw new RefusalException(
                $"The job {state.Job.Name} stays open, because {away} does not serve.",
                $"Each machine does its part when it returns. {DescribeUntilDone(state)}`strongroom status` shows the job until then."
            );
        }
    }

    private static Finding FindingOf(Layout layout, JobProgress state)
    {
        var name = state.Job.Name;
        if (FindReasonToStop(layout, state, mayAskHere: false) is { } stop)
        {
            var clause = char.ToLowerInvariant(stop.Message[0]) + stop.Message[1..].TrimEnd('.');
            return new(state.Failed is null ? FindingKind.JobOpen : FindingKind.JobFailed, name, clause, stop.Remedy!);
        }

        var text = $"the job {name} is open, and waits for {JobProgress.JoinTitles(state.Unfinished)}";
        var command = OwnCommand.In(layout, "job resume", name);
        return new(FindingKind.JobOpen, name, text, $"{DescribeUntilDone(state)}To see its progress, run:\n{command}");
    }

    private static string? DescribeNextTurn(JobProgress state)
    {
        if (state.Next is not { } next)
        {
            return null;
        }

        var isBeforeRestart = state.Job.Name == JobNames.Restart && next.Part.State != PartState.Working;
        if (isBeforeRestart && state.Away is not [])
        {
            return $"{next.Title} restarts when {JobProgress.JoinTitles(state.Away)} serves. Ctrl-C leaves the job open.";
        }

        return isBeforeRestart && state.ListMissingVoters(next) is [_, ..] missing
            ? $"{next.Title} restarts when {JobProgress.JoinTitles(missing)} votes in etcd. Ctrl-C leaves the job open."
            : $"{next.Title} does its part";
    }

    // Returns the refusal for a job that has failed or needs a person. Null if the job can continue.
    private static RefusalException? FindReasonToStop(Layout layout, JobProgress state, bool mayAskHere)
    {
        var name = state.Job.Name;
        var continueCommand = OwnCommand.In(layout, "job resume", name);
        if (state.Failed is { } failed)
        {
            return new(
                $"The job {name} has stopped at {failed.Title}: {Printable.Text(failed.Part.Cause.ReplaceLineEndings(" "))}",
                $"{DescribeUntilDone(state)}Correct that, and continue it on any machine. Or cancel it:\n{continueCommand}\n{OwnCommand.In(layout, "job cancel", name)}"
            );
        }

        // Continue if this machine's part can run now, even if another machine's part waits for a person.
        bool CanWorkHere() => state.FindOwnTurn(isAttended: true) is { } own && (mayAskHere || own.Part.State != PartState.NeedsPerson);
        if (state.Next is not { } next || CanWorkHere())
        {
            return null;
        }

        if (next.Part.State == PartState.NeedsPerson)
        {
            return new(
                $"The job {name} needs a person on {next.Title}: {Printable.Text(next.Part.Cause.ReplaceLineEndings(" "))}",
                $"Run this in a terminal there:\n{(next.IsHere ? continueCommand : OwnCommand.Elsewhere(layout.Root, "job resume", name))}"
            );
        }

        return null;
    }

    private static string DescribeUntilDone(JobProgress state) => JobKind.Find(state.Job.Name) is { UntilDone: not "" } kind ? kind.UntilDone + " " : "";
}
