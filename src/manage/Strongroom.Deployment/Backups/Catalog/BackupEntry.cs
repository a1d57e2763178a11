using Strongroom.Aws;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>A backup in the API's records. Its file is named after its id.</summary>
/// <param name="Content">The id of the cluster whose users and keys it contains.</param>
/// <param name="Created">When its content was written, UTC.</param>
public sealed record BackupEntry(
    string Backup,
    string Account,
    string Region,
    string Content,
    string HsmType,
    string Mode,
    BackupState State,
    DateTimeOffset Created
)
{
    /// <summary>The limit of <see cref="Policy"/> in the API's model.</summary>
    public const int MaxPolicyLength = 20_000;

    /// <summary>The HSM that wrote it. If that HSM's root of trust is a file, a copy of this file opens the backup.</summary>
    public string? Hsm { get; init; }

    public bool NeverExpires { get; init; }

    /// <summary>When it will be deleted. DeleteBackup and the cluster's retention policy set this time.</summary>
    public DateTimeOffset? Deletion { get; init; }

    public DeletionCause DeletionCause { get; init; }

    /// <summary>Whether the repository had a notice of its deletion when this machine last wrote or read one.</summary>
    /// <remarks>It shows whether this machine or the repository has changed since.</remarks>
    public bool IsAnnounced { get; init; }

    /// <summary>When the repository last refused its deletion. Null if the deletion is to be tried.</summary>
    public DateTimeOffset? Refused { get; init; }

    /// <summary>Whether its file is being deleted, or is already deleted. RestoreBackup can't undo that.</summary>
    public bool IsDeleted { get; init; }

    /// <summary>When RestoreBackup cancelled its deletion, or when its file was found.</summary>
    /// <remarks>The retention period restarts then. Otherwise an old backup would expire immediately.</remarks>
    public DateTimeOffset? Restored { get; init; }

    /// <summary><see cref="ClusterEntry.Created"/> of its cluster. Null in records of earlier releases.</summary>
    /// <remarks>It distinguishes the cluster from an earlier one with the same id.</remarks>
    public DateTimeOffset? ClusterMade { get; init; }

    /// <summary>The HSMs that the cluster had when the backup was made. Null in records of earlier releases.</summary>
    public string[]? Hsms { get; init; }

    /// <summary>Identifies the roots of trust of these HSMs when the backup began. Null for found files, and in records of earlier releases.</summary>
    public string[]? RootVersions { get; init; }

    /// <summary>The repository that its settings name, or "" for none. A found file gets the present repository, if there is one. Null if unknown.</summary>
    public string? NamedStore { get; init; }

    /// <summary>The id of the region key of <see cref="NamedStore"/>. Null if unknown.</summary>
    public string? NamedKey { get; init; }

    /// <summary>The source of a copy; null if this backup is not a copy.</summary>
    public BackupOrigin? Origin { get; init; }

    public ResourceTag[] Tags { get; init; } = [];

    /// <summary>The resource policy that shares it with other accounts, as its owner wrote it.</summary>
    public string? Policy { get; init; }

    /// <summary>
    /// The unique ids of the users and roles that the policy names, by ARN. With them, the policy does not apply to later users and roles of the same name.
    /// Null if the policy identifies them only by ARN.
    /// </summary>
    public Dictionary<string, string>? PolicyIds { get; init; }

    /// <summary>Null until its tags, its policy or <see cref="NeverExpires"/> are shared.</summary>
    public SharingMark? Sharing { get; init; }

    public long Bytes { get; init; }

    /// <summary>The region whose repository has it. Null until it has arrived, and in records of earlier releases.</summary>
    public string? Store { get; init; }

    /// <summary>The hash of its file, from its upload. Null until then, and in records of earlier releases.</summary>
    public string? Sha256 { get; init; }

    /// <summary>When it was last read back from the repository.</summary>
    public DateTimeOffset? Checked { get; init; }

    /// <summary>The damage that the last check found in the repository; null if there was none.</summary>
    public string? Damage { get; init; }

    /// <summary>Whether it was made only because of changes since the last backup. Newer backups soon replace it.</summary>
    public bool IsExtra { get; init; }

    /// <summary>Whether it was made by another deployment that shares the backup repository.</summary>
    public bool IsForeign { get; init; }

    /// <summary>Whether a command or a person put its file into the region's folder.</summary>
    public bool IsFound { get; init; }

    /// <summary>Whether its file had arrived in the backup repository, and was no longer there at the last check.</summary>
    public bool IsMissing { get; init; }

    /// <summary>Its newest commit. Null if that is not known.</summary>
    public BackupPosition? Position { get; init; }

    /// <summary>Whether it contains a KMS. Null in records of earlier releases.</summary>
    public bool? HasKms { get; init; }

    /// <summary>Why the deployment's KMS could not be included; null if nothing failed.</summary>
    public string? KmsFault { get; init; }

    public string Arn => Arns.Of(Region, Account, $"backup/{Backup}");

    /// <summary>If true, the older backup must be kept: it may have keys that are unusable in this one.</summary>
    public bool HasMoreUnusableKeysThan(BackupEntry older) => Position?.UnusableKeys > (older.Position?.UnusableKeys ?? 0);

    /// <summary>Whether the hash is the recorded one. Also true if no hash was recorded.</summary>
    internal bool MatchesHash(string hash) => Sha256 is null || Sha256 == hash;

    public bool BelongsTo(AwsCall call) => Account == call.Caller.AccountId && Region == call.Region;
}
