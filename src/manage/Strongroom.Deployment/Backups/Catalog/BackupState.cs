namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>The states of a backup. Deleted backups are no longer listed.</summary>
public enum BackupState
{
    /// <summary>The backup is being written or copied.</summary>
    Creating,

    /// <summary>A cluster can be created from the backup.</summary>
    Ready,

    /// <summary>The backup will be deleted in some days, unless it is restored before then.</summary>
    PendingDeletion,
}
