namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>Why a backup is <see cref="BackupState.PendingDeletion"/>.</summary>
public enum DeletionCause
{
    /// <summary>A caller of this machine's API has asked for it, or the entry is from an earlier release.</summary>
    Asked,

    /// <summary>Its retention time is over. It is deleted only if a newer backup still replaces it.</summary>
    Expired,

    /// <summary>Another machine has announced it in the repository. This machine deletes only its own backups for that reason.</summary>
    Announced,
}
