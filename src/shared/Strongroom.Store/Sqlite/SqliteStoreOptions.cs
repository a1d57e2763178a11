namespace Strongroom.Store.Sqlite;

public sealed record SqliteStoreOptions
{
    /// <summary>How often an HSM checks its files and looks for commits. Requests also do so on demand.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a writer waits for the write lock.</summary>
    public TimeSpan LockDeadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Number of commits in the history. A reader that is further behind must read everything again.</summary>
    public int HistoryCommits { get; init; } = 10_000;

    /// <summary>Maximum number of bytes of values in the history. Large commits therefore shorten it.</summary>
    public long HistoryBytes { get; init; } = 64L << 20;

    /// <summary>Maximum size of the database in pages, for tests with a full disk; null for no limit.</summary>
    public long? MaxPages { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;
}
