namespace Strongroom.Store;

/// <summary>Limits that every store supports. The limits of a transaction are etcd's defaults.</summary>
public static class StoreLimits
{
    /// <summary>Maximum operations or compares per transaction: etcd's max-txn-ops (128), minus two of ours.</summary>
    public const int Operations = 126;

    /// <summary>Maximum bytes of paths and values in a transaction: etcd's max-request-bytes, less overhead.</summary>
    public const int TransactionBytes = 1_500_000;

    /// <summary>Maximum number of characters of a path. All must be printable ASCII, so that every store sorts paths in the same order.</summary>
    public const int PathLength = 512;

    public const int PageRecords = 10_000;
}
