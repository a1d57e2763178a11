using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Checks;

/// <summary>The state of a cluster's backups.</summary>
/// <param name="Region">The region that gets its automatic backups.</param>
/// <param name="Store">That region's repository. Null if the backups stay in DIR.</param>
/// <param name="Last">When the newest backup was made that is in the repository and contains the cluster's KMS. Null if there is none.</param>
public sealed record BackupStatus(string Cluster, string Region, string? Store, DateTimeOffset? Last, BackupProblem[] Problems)
{
    /// <summary>How many keys were created or changed since the last backup. Null if that is unknown, as while no HSM or no KMS answers.</summary>
    public ulong? NewKeys { get; init; } = 0;

    /// <summary>Whether the last backup may lack a change that a restore needs, such as a password or a deletion.</summary>
    public bool MayLackChanges { get; init; }

    /// <summary>A sentence about what the last backup lacks. Null if it is up to date.</summary>
    public string? Gap
    {
        get
        {
            if (NewKeys is not { } newKeys)
            {
                return $"{Cluster}: it is unknown whether the last backup has all keys, because the HSMs or the KMS can't count them now.";
            }

            if (newKeys > 0)
            {
                var keys = Plural.Of(newKeys, "key is", "keys are");
                return $"{Cluster}: {keys} newer than the last backup, or re-encrypted since then.";
            }

            return MayLackChanges ? $"{Cluster}: the last backup may lack recent changes, such as passwords, settings or deletions." : null;
        }
    }

    internal BackupPosition? Position { get; init; }

    /// <summary>Like <see cref="Last"/>, but backups of other machines count too. Null without a repository.</summary>
    internal DateTimeOffset? LastOfAnyMachine { get; init; }

    /// <summary>Whether a person must act to get backups that count.</summary>
    public bool IsFailing => Problems.Any(problem => problem.IsFault);
}
