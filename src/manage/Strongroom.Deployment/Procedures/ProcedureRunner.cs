using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures;

/// <summary>
/// Runs the steps of a procedure that are not done yet. It holds the deployment's lock, keeps the journal, and reports progress. To resume a procedure, run it
/// again.
/// </summary>
public sealed class ProcedureRunner(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly Journal _journal = new(layout);

    public async Task RunAsync(Procedure procedure, CancellationToken cancel)
    {
        RequireChecksFirst(procedure);
        procedure = (progress as IProcedureHook)?.Wrap(procedure) ?? procedure;
        IDisposable? heldLock = null;

        // A run that is refused before its first change leaves the journal as it was.
        var isRecording = false;
        try
        {
            foreach (var step in procedure.Steps)
            {
                if (procedure.TakesLock && step.NeedsLock)
                {
                    heldLock ??= await HsmChanges.BeginAsync(layout, progress, time, cancel);
                }
                else
                {
                    heldLock?.Dispose();
                    heldLock = null;
                }

                if (step.IsDone is not null && await step.IsDone(cancel))
                {
                    continue;
                }

                var changesState = step.Kind is StepKind.Prepare or StepKind.Change;
                var needsEntry = procedure.OptionsToContinue is not null && changesState;
                if (needsEntry && !isRecording)
                {
                    isRecording = TryResume(procedure);
                }

                if (isRecording)
                {
                    RecordStep(procedure, step);
                }

                var recordsInAdvance = step.Kind == StepKind.Prepare || procedure.HasBegun is not null;
                var needsEntryBeforeRun = needsEntry && !isRecording && recordsInAdvance;
                await (needsEntryBeforeRun ? RecordThenRunAsync(procedure, step, cancel) : RunAsync(step, cancel));
                isRecording |= needsEntry;
            }

            RecordEnd(procedure);
        }
        catch when (isRecording)
        {
            RecordFailure(procedure);
            throw;
        }
        finally
        {
            heldLock?.Dispose();
        }
    }

    private static void RequireChecksFirst(Procedure procedure)
    {
        var fromFirstChange = procedure.Steps.SkipWhile(step => step.Kind != StepKind.Change);
        if (fromFirstChange.FirstOrDefault(step => step.Kind == StepKind.Check) is { } late)
        {
            throw new InvalidOperationException($"{procedure.Command}: the step '{late.Name}' follows one that can't be undone.");
        }
    }

    // Returns whether the journal has an entry of an earlier run. If that run failed or was interrupted, this also
    // checks that its options are given again.
    private bool TryResume(Procedure procedure)
    {
        var entry = _journal.Find(procedure.Command, procedure.Cluster);
        if (entry is { IsPaused: false })
        {
            new RepeatedOptions(procedure, entry).RequireComplete(layout, progress);
            progress.Note($"Continuing an earlier run, whose last step was to {entry.Step}.");
        }

        return entry is not null;
    }

    private Task RunAsync(ProcedureStep step, CancellationToken cancel)
    {
        return step.Result is null ? step.Run(cancel) : progress.StepAsync(time, step.Name, RunAndDescribeAsync, result => result);

        async Task<string> RunAndDescribeAsync()
        {
            await step.Run(cancel);
            return step.Result();
        }
    }

    // Writes the journal entry before the first step, so that an entry exists after a power cut during that step.
    private async Task RecordThenRunAsync(Procedure procedure, ProcedureStep step, CancellationToken cancel)
    {
        var clustersBefore = DeploymentFile.Read(layout).Clusters.Length;
        RecordStep(procedure, step);
        try
        {
            await RunAsync(step, cancel);
        }
        catch
        {
            var hasNewCluster = DeploymentFile.Read(layout).Clusters.Length != clustersBefore;
            if (hasNewCluster || procedure.HasBegun?.Invoke() == true)
            {
                RecordFailure(procedure);
            }
            else
            {
                _journal.Withdraw(procedure.Command, procedure.Cluster); // Nothing has changed.
            }

            throw;
        }
    }

    private void RecordStep(Procedure procedure, ProcedureStep step) => ChangeEntry(procedure, earlier =>
        {
            var merged = earlier is null ? null : new RepeatedOptions(procedure, earlier).Merge();
            return new JournalEntry(procedure.Command, procedure.Cluster, merged ?? procedure.OptionsToContinue!, step.Name)
            {
                StepId = step.Id,
                Process = ProcessMark.Current,
                Backup = earlier?.Backup,
            };
        });

    private void RecordEnd(Procedure procedure)
    {
        if (procedure.Pauses())
        {
            ChangeEntry(procedure, entry => entry is null ? null : entry with { Process = null, IsPaused = true });
        }
        else if (procedure.OptionsToContinue is not null)
        {
            _journal.End(procedure.Command, procedure.Cluster);
        }
    }

    private void RecordFailure(Procedure procedure)
    {
        try
        {
            // An entry without a process counts as failed.
            ChangeEntry(procedure, entry => entry is null ? null : entry with { Process = null });
        }
        catch (Exception unwritten) when (unwritten is IOException or UnauthorizedAccessException)
        {
            // The step's error matters more. The entry counts as interrupted when this process ends.
        }
    }

    private void ChangeEntry(Procedure procedure, Func<JournalEntry?, JournalEntry?> change) => _journal.Change(procedure.Command, procedure.Cluster, change);
}
