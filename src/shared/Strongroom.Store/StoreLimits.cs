namespace Strongroom.Store;

/// <summary>Limits that every store supports. The limits of a transaction are etcd's defaults.</summary>
public static class StoreLimits
{
    /// <summary>
    /// Maximum number of puts and deletes in one transaction, and of compares. (The default of etcd's max-txn-ops is 128, and the etcd store
    /// adds two operations of its own.)
    /// </summary>
    public const int Operations = 126;

    /// <summary>
    /// Maximum number of bytes in the paths and values of one transaction. (This is etcd's max-request-bytes, minus space for the rest of the
    /// message.)
    /// </summary>
    public const int TransactionBytes = 1_500_000;

    /// <summary>Maximum number of characters of a path. All must be printable ASCII, so that every store sorts paths in the same order.</summary>
    public const int PathLength = 512;

    public const int PageRecords = 10_000;
}
