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

    /// <summary>Locks a job against the other processes of this machine. Null if one of them has the lock.</summary>
    public IDisposable? TryClaim(Job job) => JobLock.TryClaim(layout, cluster.Cluster, JobKind.Find(job.Name)?.Name ?? "unknown");

    /// <summary>Runs one round of one HSM if it is that HSM's turn, or finishes the job. The caller must have claimed the job.</summary>
    /// <returns>Whether it has done anything.</returns>
    public async Task<bool> StepAsync(JobProgress state, CancellationToken cancel)
    {
        if (state.Unfinished is [])
        {
            records.Finish(state.Job);
            return true;
        }

        if (state.FindOwnTurn(isAttended: person is not null) is not { } member || JobKind.Find(state.Job.Name) is not { } kind)
        {
            return false;
        }

        using var workLock = JobLock.TryLockExecution(layout);
        var part = member.Part with { State = PartState.Working, Attempts = member.Part.Attempts + 1, Cause = "" };

        // A part is one HSM's progress in the job. Record the start only if all parts are still as they were read.
        var hasStarted = workLock is not null && records.TryWrite(state.Job, part, HasSameParts);
        if (!hasStarted)
        {
            return false;
        }

        try
        {
            await RunRoundAsync(kind, CreateTurn(state.Job, member), part, cancel);
            var nextState = part.Rounds + 1 == kind.Rounds.Length ? PartState.Finished : PartState.Waiting;
            part = part with { Rounds = part.Rounds + 1, Attempts = 0, State = nextState };
        }
        catch (Exception failed) when (IsFailure(failed) && !cancel.IsCancellationRequested)
        {
            var outcome = failed is RefusalException { Problem: Problem.NeedsPerson } ? PartState.NeedsPerson : PartState.Failed;
            var cause = $"{(failed as HsmRefusedException)?.Cause ?? failed.Message} {(failed as RefusalException)?.Remedy}".Trim();
            part = part with { State = outcome, Attempts = 0, Cause = cause[..Math.Min(cause.Length, MaxCauseLength)] };

            // A sealed HSM can't record the failure. Its part then stays in the state Working, which stops the job too.
            if (records.Shared.Read() is null)
            {
                throw;
            }
        }

        records.TryWrite(state.Job, part);
        return true;

        bool HasSameParts(JobProgress stored) => stored.Members.Select(other => other.Part).SequenceEqual(state.Members.Select(other => other.Part));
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

    // A turn may prompt for secrets only if the operator was warned to have them ready. A job gives that warning by
    // stopping once with NeedsPerson.
    private JobTurn CreateTurn(Job job, JobMember member)
    {
        var commands = person ?? new UnattendedHsmCommands();
        var wasWarned = member.Part.State == PartState.NeedsPerson;
        return new(layout, cluster, records.OwnHsms.Single(hsm => hsm.Hsm == member.Hsm), job, commands, progress)
        {
            IsPersonReady = wasWarned && commands.Source != SecretSource.None,
        };
    }

    private Task RunRoundAsync(JobKind kind, JobTurn turn, JobPart part, CancellationToken cancel)
    {
        if (part.Attempts > MaxAttempts)
        {
            throw new RefusalException($"It was interrupted {MaxAttempts} times.", "`strongroom logs` on that machine may say why.");
        }

        var checkApprovals = ProcedureStep.Check("check the approvals", turn.RequireApprovalsAsync);
        ProcedureStep[] approvals = turn.Job.Name == JobNames.Restart ? [] : [checkApprovals];
        var procedure = new Procedure(kind.Command, [.. approvals, .. kind.Rounds[part.Rounds](turn)]) { Cluster = cluster.Cluster };
        return new ProcedureRunner(layout, progress, TimeProvider.System).RunAsync(procedure, cancel);
    }
}
