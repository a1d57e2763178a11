using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures;

/// <summary>A procedure that has changed something on this machine, and has not ended.</summary>
/// <param name="Options">See <see cref="Procedure.OptionsToContinue"/>.</param>
/// <param name="Step">The name of the step that has begun last. It is a text for people.</param>
public sealed record JournalEntry(string Command, string Cluster, string[] Options, string Step)
{
    /// <summary>The <see cref="ProcedureStep.Id"/> of that step. It can be null in an entry of release 0.10.0.</summary>
    public string? StepId { get; init; }

    /// <summary>The <see cref="ProcessMark"/> of the command. Null if it has failed or paused.</summary>
    public string? Process { get; init; }

    /// <summary>Whether it has done its part, and another command does the rest.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Null except for a restore that has begun to load its backup.</summary>
    public LoadedBackup? Backup { get; init; }

    internal bool IsInterrupted => !IsPaused && !ProcessMark.IsRunning(Process);

    internal string CommandToContinue(Layout layout) => OwnCommand.FromJournal(layout.Root, Command, Options);
}
