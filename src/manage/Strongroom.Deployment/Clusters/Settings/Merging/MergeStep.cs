namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>The next step for a machine's copy of a shared value.</summary>
internal enum MergeStep
{
    None,

    /// <summary>Both copies are equal. The machine notes that as their common value.</summary>
    Remember,

    /// <summary>This machine's copy replaces the record.</summary>
    Commit,

    /// <summary>The record replaces this machine's copy.</summary>
    Follow,

    /// <summary>This machine's copy gets the <see cref="ReceiverChanges"/>, and keeps its pending edit.</summary>
    FollowReceivers,

    /// <summary>The copies were changed independently, so neither replaces the other.</summary>
    Conflict,
}
