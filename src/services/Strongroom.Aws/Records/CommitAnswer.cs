namespace Strongroom.Aws.Records;

/// <param name="Cause">Why the KMS is away, or why the change has failed.</param>
public sealed record CommitAnswer(CommitOutcome Outcome, string Cause = "")
{
    /// <summary>The output of an <see cref="Identities.IdentityOperation"/>.</summary>
    public Dictionary<string, string>? Output { get; init; }

    /// <summary>Whether the change has failed because people must act first. Then nothing was written.</summary>
    public bool IsRefused { get; init; }
}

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
