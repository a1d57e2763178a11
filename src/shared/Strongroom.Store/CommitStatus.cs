namespace Strongroom.Store;

public enum CommitStatus
{
    /// <summary>The transaction is durable: fsynced, or committed by etcd's quorum.</summary>
    Committed,

    /// <summary>A compare failed. Nothing was written.</summary>
    Conflict,

    /// <summary>
    /// The transaction was sent, but the store did not answer. It may have been committed, or may still be committed later. This is certain
    /// only after another commit has written one of the compared records.
    /// </summary>
    Unknown,
}
