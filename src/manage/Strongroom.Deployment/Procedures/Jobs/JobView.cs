using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Tells people how far a job is, and what they must do for it.</summary>
internal sealed class JobView(Layout layout, IProgress<ProgressReport> progress)
{
    private readonly HashSet<string> _finished = [];
    private string? _shown;

    /// <summary>Returns a finding for each open job of a cluster.</summary>
    public static IEnumerable<Finding> Find(Layout layout, DeployedCluster cluster) => FindingsOf(layout, new JobRecords(layout, cluster).ListOpen());

    public static IEnumerable<Finding> FindingsOf(Layout layout, JobProgress[] open) =>
        from seen in open
        where seen.Unfinished is not []
        let stop = FindStop(layout, seen, mayAskHere: false)
        select stop is not null
            ? new Finding(
                seen.Failed is null ? FindingKind.JobOpen : FindingKind.JobFailed,
                seen.Job.Name,
                char.ToLowerInvariant(stop.Message[0]) + stop.Message[1..].TrimEnd('.'),
                stop.Remedy!
            )
            : new Finding(
                FindingKind.JobOpen,
                seen.Job.Name,
                $"the job {seen.Job.Name} is open, and waits for {JobProgress.TitlesOf(seen.Unfinished)}",
                $"{UntilDone(seen)}To see its progress, run:\n{OwnCommand.In(layout, "job continue", seen.Job.Name)}"
            );

    /// <summary>Reports what has changed since the last call.</summary>
    public void Show(JobProgress seen)
    {
        foreach (var member in seen.Members.Except(seen.Unfinished).Where(member => _finished.Add(member.Hsm)))
        {
            progress.Done($"{member.Title} has done its part");
        }

        var text = Describe(seen);
        if (text is not null && text != _shown)
        {
            progress.Note(_shown = text);
        }
    }

    /// <exception cref="RefusalException">Waiting would not finish the job.</exception>
    public void RequireProgress(JobProgress seen, bool mayAskHere, bool isPatienceOver)
    {
        if (FindStop(layout, seen, mayAskHere) is { } stop)
        {
            throw stop;
        }

        if (isPatienceOver && seen.Job.Name != JobNames.Restart && seen.Unfinished is not [] && seen.Next is not { Serves: true })
        {
            var away = JobProgress.TitlesOf(seen.Unfinished.Where(member => !member.Serves));
            throw new RefusalException(
                $"The job {seen.Job.Name} stays open, because {away} does not serve.",
                $"Each machine does its part when it returns. {UntilDone(seen)}`strongroom status` shows the job until then."
            );
        }
    }

    private static string? Describe(JobProgress seen)
    {
        if (seen.Next is not { } next)
        {
            return null;
        }

        var others = Array.FindAll(seen.Away, member => member != next);
        return seen.Job.Name == JobNames.Restart && next.Part.State != PartState.Working && others is not []
            ? $"{next.Title} restarts when {JobProgress.TitlesOf(others)} serves. Ctrl-C leaves the job open."
            : $"{next.Title} does its part";
    }

    private static RefusalException? FindStop(Layout layout, JobProgress seen, bool mayAskHere)
    {
        var name = seen.Job.Name;
        var again = OwnCommand.In(layout, "job continue", seen.Job.Name);
        if (seen.Failed is { } failed)
        {
            return new(
                $"The job {name} has stopped at {failed.Title}: {Printable.Text(failed.Part.Cause.ReplaceLineEndings(" "))}",
                $"{UntilDone(seen)}Correct that, and continue it on any machine. Or cancel it:\n{again}\n{OwnCommand.In(layout, "job cancel", name)}"
            );
        }

        // A person can do this machine's part before those that need a person elsewhere.
        if (seen.Next is not { } next || (seen.FindOwnTurn(isAttended: true) is { } own && (mayAskHere || own.Part.State != PartState.NeedsPerson)))
        {
            return null;
        }

        if (next.Part.State == PartState.NeedsPerson)
        {
            return new(
                $"The job {name} needs a person on {next.Title}: {Printable.Text(next.Part.Cause.ReplaceLineEndings(" "))}",
                $"Run this in a terminal there:\n{(next.IsHere ? again : OwnCommand.Elsewhere(layout.Root, "job continue", name))}"
            );
        }

        return next is { IsHere: false, IsTooOld: true, Part.State: PartState.Waiting }
            ? new(
                $"The upgrade continues on {next.Title}, because its version {next.Version} can't restart by itself.",
                $"Install the new packages there, and run as root:\n{OwnCommand.Elsewhere(layout.Root, "upgrade")}"
            )
            : null;
    }

    private static string UntilDone(JobProgress seen) => JobKind.Find(seen.Job.Name) is { UntilDone: not "" } kind ? kind.UntilDone + " " : "";
}
