namespace Strongroom.Store.Etcd;

/// <summary>One commit as a watch received it, with all its changes below the watch's prefix.</summary>
internal sealed record ReceivedCommit(Revision Revision, IReadOnlyList<StoreChange> Changes)
{
    public long Bytes { get; } = Changes.Sum(change => (long)change.Path.Length + (change.Value?.Length ?? 0));
}

/// <summary>The commits that a watch has received but not reported yet. The stream's loop adds commits, and the watch's user takes them.</summary>
internal sealed class ReceivedCommits(Revision after)
{
    /// <summary>If this many bytes are waiting, nothing more is read from the stream, and etcd keeps the rest.</summary>
    private const long MaxBytes = 8 << 20;

    /// <summary>The number of changes that are reported at once. It can be exceeded by one commit.</summary>
    private const int ChangesAtOnce = 4096;

    private readonly Lock _lock = new();

    // All fields below are protected by _lock. Each change of a field completes _changed, so that all waiting calls check the fields again.
    private readonly Queue<ReceivedCommit> _commits = [];
    private long _bytes;
    private Revision _received = after;
    private Revision _reported = after;
    private bool _compacted;
    private StoreException? _fault;
    private TaskCompletionSource _changed = NewSignal();

    /// <summary>All commits up to this revision have arrived, or are not needed.</summary>
    public Revision ReceivedUpTo
    {
        get
        {
            lock (_lock)
            {
                return _received;
            }
        }
    }

    public void Add(ReceivedCommit commit) =>
        ChangeAndNotify(() =>
        {
            if (commit.Revision <= _received)
            {
                return;
            }
            _received = commit.Revision;
            if (commit.Changes.Count > 0)
            {
                _commits.Enqueue(commit);
                _bytes += commit.Bytes;
            }
        });

    public void MarkReceivedUpTo(Revision revision) => ChangeAndNotify(() => _received = Max(_received, revision));

    public void MarkCompacted() => ChangeAndNotify(() => _compacted = true);

    /// <summary>Notes that no more commits will arrive, because the store must not be used any more.</summary>
    public void Fail(StoreException fault) => ChangeAndNotify(() => _fault = fault);

    /// <summary>Notes that changes up to a revision need not be reported.</summary>
    public void SkipUpTo(Revision revision) =>
        ChangeAndNotify(() =>
        {
            _reported = Max(_reported, revision);
            _received = Max(_received, revision);
            while (_commits.TryPeek(out var first) && first.Revision <= _reported)
            {
                Dequeue();
            }
        });

    public Task WaitForRoomAsync(CancellationToken cancel) => WaitUntilAsync(() => _bytes < MaxBytes, cancel);

    /// <summary>Waits until there is something to report.</summary>
    /// <returns>The revision of the first commit to report. None if the next commits were compacted.</returns>
    public Task<Revision> WaitForUnreportedAsync(CancellationToken cancel) => WaitUntilAsync<Revision>(FindFirstUnreported, cancel);

    /// <summary>Waits until all commits up to a revision have arrived. Ends early at a compaction or a full queue.</summary>
    public Task WaitForRevisionAsync(Revision upTo, CancellationToken cancel) =>
        WaitUntilAsync(() => _received >= upTo || _compacted || _bytes >= MaxBytes, cancel);

    /// <summary>Takes the next changes, in whole commits. Changes is null if etcd has compacted them.</summary>
    /// <param name="newest">The cluster's newest commit, and etcd's revision when it was read.</param>
    public WatchResult Take(NewestCommit newest)
    {
        WatchResult? result = null;
        ChangeAndNotify(() =>
        {
            if (_compacted && _commits.Count == 0)
            {
                result = new(Changes: null, _reported);
                return;
            }
            var changes = new List<StoreChange>();
            while (changes.Count < ChangesAtOnce && _commits.Count > 0)
            {
                var commit = Dequeue();
                changes.AddRange(commit.Changes);
                _reported = commit.Revision;
            }
            var isCaughtUp = _commits.Count == 0 && _received >= newest.Commit;
            if (isCaughtUp)
            {
                _reported = Max(_reported, newest.ReadAt);
            }

            result = new(changes, _reported, isCaughtUp);
        });
        return result!;
    }

    private ReceivedCommit Dequeue()
    {
        var commit = _commits.Dequeue();
        _bytes -= commit.Bytes;
        return commit;
    }

    // Calls findResult under the lock, now and after each change, until its result is not null.
    private async Task<T> WaitUntilAsync<T>(Func<T?> findResult, CancellationToken cancel)
        where T : struct
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (_fault is { } fault)
                {
                    throw fault;
                }
                if (findResult() is { } found)
                {
                    return found;
                }
                changed = _changed.Task;
            }
            await changed.WaitAsync(cancel);
        }
    }

    private void ChangeAndNotify(Action change)
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            change();
            changed = _changed;
            _changed = NewSignal();
        }
        changed.TrySetResult();
    }

    private static Revision Max(Revision one, Revision other) => one > other ? one : other;

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task<bool> WaitUntilAsync(Func<bool> isDone, CancellationToken cancel) => WaitUntilAsync<bool>(findResult: () => isDone() ? true : null, cancel);

    // Returns Revision.None if the next commits were compacted, and null if there is nothing to report yet.
    private Revision? FindFirstUnreported()
    {
        if (_commits.TryPeek(out var first))
        {
            return first.Revision;
        }

        return _compacted ? Revision.None : null;
    }
}
