namespace Strongroom.Aws.Records;

/// <param name="Cause">Why the KMS is away, or why the commit has failed.</param>
public sealed record CommitAnswer(CommitOutcome Outcome, string Cause = "");

public enum CommitOutcome
{
    /// <summary>The writes may or may not be committed.</summary>
    Failed,

    Committed,

    /// <summary>The records have changed meanwhile. Compute the writes again.</summary>
    Outdated,

    /// <summary>The KMS does not serve, or can't read its store. Nothing was written.</summary>
    Away,
}
