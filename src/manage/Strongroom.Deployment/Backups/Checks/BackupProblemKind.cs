namespace Strongroom.Deployment.Backups.Checks;

/// <summary>The kinds of <see cref="BackupProblem"/>.</summary>
public enum BackupProblemKind
{
    /// <summary>A file that describes the backups can't be read.</summary>
    Unreadable,

    /// <summary>The newest backup that counts is too old.</summary>
    Overdue,

    /// <summary>Backups do not reach a region's repository.</summary>
    NotStored,

    /// <summary>Backups that had arrived are no longer in the repository.</summary>
    Missing,

    /// <summary>Backups in the repository differ from the uploaded files.</summary>
    Damaged,

    /// <summary>Somebody has scheduled the deletion of backups whose retention time is not over.</summary>
    Scheduled,

    /// <summary>The newest backup lacks the cluster's KMS.</summary>
    WithoutKms,

    /// <summary>The cluster was restored, but the KMS of its backup is not in use yet.</summary>
    KmsNotRestored,

    /// <summary>The repository has backups of an abandoned history, which a restore would prefer to this cluster's newest.</summary>
    Outranked,

    /// <summary>The newest backup has keys that the HSM can't decrypt.</summary>
    UnusableKeys,
}
