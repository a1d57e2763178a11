namespace Strongroom.Store.Etcd;

internal sealed record EtcdStoreOptions
{
    /// <summary>
    /// The approximate number of the cluster's commits that etcd's history keeps. A reader that is further behind must read all records again.
    /// </summary>
    public int HistoryCommits { get; init; } = 10_000;

    /// <summary>The approximate number of bytes that the history keeps. Large commits make the history shorter.</summary>
    public long HistoryBytes { get; init; } = 64L << 20;

    /// <summary>How long a writer waits for the other writers of its process.</summary>
    public TimeSpan LockDeadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a writer waits for each writer of another process, if etcd answers quickly.</summary>
    public TimeSpan MaxLockTime { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The file that stores the current members of etcd for the next start. Null: no file.</summary>
    public string? MembersFile { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;
}
