namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>The demands of one cluster or account on its keys. Violations are reported. The HSMs and the KMS do not enforce these rules.</summary>
public sealed record KeyRule
{
    /// <summary>The names of the demands, in the file and in findings.</summary>
    public const string RotationName = "rotate_within_days";
    public const string NonExtractableName = "non_extractable";
    public const string SecondApproverName = "second_approver";

    /// <summary>The highest permitted age of a key's material in days. Null for no limit.</summary>
    public int? RotateWithinDays { get; init; }

    /// <summary>Whether keys must be unable to leave the HSMs.</summary>
    public bool NonExtractable { get; init; }

    /// <summary>Whether the management of keys, users and settings must need at least two approvals.</summary>
    public bool SecondApprover { get; init; }

    /// <summary>The references or ids of keys to which this rule does not apply. Labels are not accepted, because a key's owner can change them.</summary>
    public IReadOnlyList<string> Except { get; init; } = [];
}
