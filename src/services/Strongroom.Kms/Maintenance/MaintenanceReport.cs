namespace Strongroom.Kms.Maintenance;

/// <summary>The approvals that a KMS server needs from admins, and the progress of its checks and rotations.</summary>
/// <param name="Older">The encoded acceptance that its records need; null if they need none.</param>
/// <param name="Damaged">See <see cref="DamagedRecords.Found"/>.</param>
/// <param name="SetAside">The paths of the records that any server has set aside.</param>
/// <param name="IsChecking">Whether a requested check of all keys is not finished.</param>
/// <param name="Unusable">See <see cref="KeyCheck.Unusable"/>.</param>
public sealed record MaintenanceReport(byte[]? Older, string? Damaged, string[] SetAside, bool IsChecking, string[] Unusable, RotationProgress Rotation)
{
    /// <summary>The keys, KMIP objects and data keys of Vault that were created or changed after a commit. 0 while the KMS does not serve.</summary>
    public ulong NewKeys { get; init; }

    /// <summary>Always true. Without it, the commands of 0.11.0 would have admins approve a statement that this server refuses.</summary>
    public bool AcceptsLongStatements { get; init; }

    /// <summary>The sequence of the newest commit that a restore needs. Null while the KMS does not serve.</summary>
    public ulong? LastChange { get; init; }

    /// <summary>The sequence of the KMS's newest commit. Null while the KMS does not serve.</summary>
    public ulong? Sequence { get; init; }

    /// <summary>The lines of <see cref="Store.Anchors.ForkFiles.Missing"/>.</summary>
    public string[]? MissingHeads { get; init; }

    /// <inheritdoc cref="Store.Anchors.ForkFiles.Abandoned"/>
    public string? AbandonedHead { get; init; }

    /// <summary>Describes the first statements of key policies that can never apply. Null if the server did not look for them.</summary>
    public string[]? IdleStatements { get; init; }

    /// <summary>Describes the first key policies that are now refused or read differently. Null if the server did not look for them.</summary>
    public string[]? OutdatedPolicies { get; init; }

    /// <summary>The ARNs of the first keys with material from a seed file. The server looks for them when it checks the policies.</summary>
    public string[]? SeededKeys { get; init; }

    /// <summary>Whether no account has the key. False while the KMS does not serve.</summary>
    public bool IsKeyMissing { get; init; }

    /// <summary>Why the request was not carried out; null if it was.</summary>
    public string? Failure { get; init; }

    /// <summary>The answer to <see cref="MaintenanceRequest.User"/>. Null if there is a <see cref="Failure"/>.</summary>
    public UserReport? User { get; init; }

    /// <summary>The alias <see cref="MaintenanceRequest.FindAliases"/> and those below it, in all regions. Null if there is a <see cref="Failure"/>, and from 0.11.0.</summary>
    public string[]? Aliases { get; init; }
}
