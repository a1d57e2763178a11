namespace Strongroom.Deployment.Backups.Checks;

/// <summary>Something that is wrong with a cluster's backups.</summary>
/// <param name="IsFault">False for a warning.</param>
public sealed record BackupProblem(BackupProblemKind Kind, string Text, bool IsFault)
{
    /// <summary>The error that has stopped the check. Other checks can report the same one.</summary>
    internal string? Origin { get; init; }
}
