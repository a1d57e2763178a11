using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Store;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>Does this machine's parts of jobs. A command and the servers both use it, but never at the same time.</summary>
/// <param name="person">Asks for secrets. Null in the servers.</param>
internal sealed class JobWorker(Layout layout, DeployedCluster cluster, JobRecords records, IHsmCommands? person, IProgress<ProgressReport> progress)
{
    // An upgrade interrupts its own part when the servers restart. More attempts mean that the part itself ends them.
    private const int MaxAttempts = 5;
    private const int MaxCauseLength = 2000;

    /// <summary>Keeps other processes of this machine from a job. Returns null if one of them has claimed it.</summary>
    public IDisposable? TryClaim(Job job) => JobLock.TryClaim(layout, cluster.Cluster, JobKind.Find(job.Name)?.Name ?? "unknown");

    /// <summary>Runs one round of one HSM if it is that HSM's turn, or finishes the job. The caller must have claimed the job.</summary>
    /// <returns>Whether it has done anything.</returns>
    public async Task<bool> StepAsync(JobProgress seen, CancellationToken cancel)
    {
        if (seen.Unfinished is [])
        {
            records.Finish(seen.Job);
            return true;
        }

        if (seen.FindOwnTurn(isAttended: person is not null) is not { } member || JobKind.Find(seen.Job.Name) is not { } kind)
        {
            return false;
        }

        using var working = JobLock.TryWork(layout);
        var part = member.Part with { State = PartState.Working, Attempts = member.Part.Attempts + 1, Cause = "" };
        if (
            working is null
            || !records.TryWrite(seen.Job, part, now => now.Members.Select(one => one.Part).SequenceEqual(seen.Members.Select(one => one.Part)))
        )
        {
            return false;
        }

        try
        {
            await RunAsync(kind, seen.Job, part, cancel);
            part = part with { Rounds = part.Rounds + 1, Attempts = 0, State = part.Rounds + 1 == kind.Rounds.Length ? PartState.Finished : PartState.Waiting };
        }
        catch (Exception failed) when (IsFailure(failed) && !cancel.IsCancellationRequested)
        {
            var state = failed is RefusalException { Problem: Problem.NeedsPerson } ? PartState.NeedsPerson : PartState.Failed;
            var cause = $"{(failed as HsmRefusedException)?.Cause ?? failed.Message} {(failed as RefusalException)?.Remedy}".Trim();
            part = part with { State = state, Attempts = 0, Cause = cause[..Math.Min(cause.Length, MaxCauseLength)] };

            // A sealed HSM can't record its failure. Its part then stays begun, and that stops the job too.
            if (records.Shared.Read() is null)
            {
                throw;
            }
        }

        records.TryWrite(seen.Job, part);
        return true;
    }

    public static bool IsFailure(Exception failed) =>
        failed
            is RefusalException
                or HsmRefusedException
                or HsmUnreachableException
                or IdentityException
                or StoreException
                or IOException
                or UnauthorizedAccessException;

    private Task RunAsync(JobKind kind, Job job, JobPart part, CancellationToken cancel)
    {
        if (part.Attempts > MaxAttempts)
        {
            throw new RefusalException($"It was interrupted {MaxAttempts} times.", "`strongroom logs` on that machine may say why.");
        }

        var turn = new JobTurn(layout, cluster, records.OwnHsms.Single(hsm => hsm.Hsm == part.Hsm), job, person ?? new UnattendedHsmCommands(), progress);
        ProcedureStep[] approvals = job.Name == JobNames.Restart ? [] : [ProcedureStep.Check("check the approvals", turn.RequireApprovalsAsync)];
        var procedure = new Procedure(kind.Command, [.. approvals, .. kind.Rounds[part.Rounds](turn)]) { Cluster = cluster.Cluster };
        return new ProcedureRunner(layout, progress, TimeProvider.System).RunAsync(procedure, cancel);
    }
}
