namespace Strongroom.Store.Tests;

/// <summary>A store in memory. Nothing is durable. It keeps the whole history until it is compacted.</summary>
internal sealed class MemoryStore : IStore
{
    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _writeLock = new(1);

    // Guarded by _lock. The history is ordered by revision, and each change contains the value that it replaced.
    private readonly SortedDictionary<string, StoredRecord> _records = new(StringComparer.Ordinal);
    private readonly List<MemoryChange> _history = [];
    private Revision _revision;
    private Revision _compacted;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel)
    {
        lock (_lock)
        {
            var at = request.At ?? _revision;
            if (at < _compacted || at > _revision)
            {
                return ValueTask.FromResult(new ReadPage(Records: null, at, Next: null, _compacted));
            }
            var recordsAtRevision = new SortedDictionary<string, StoredRecord>(_records, StringComparer.Ordinal);
            for (var i = _history.Count - 1; i >= 0 && _history[i].Change.Revision > at; i--)
            {
                var (change, before) = _history[i];
                if (before is { } old)
                {
                    recordsAtRevision[change.Path] = old;
                }
                else
                {
                    recordsAtRevision.Remove(change.Path);
                }
            }
            var page = recordsAtRevision
                .Values.Where(record => record.Path.StartsWith(request.Prefix, StringComparison.Ordinal))
                .Where(record => request.After is null || string.CompareOrdinal(record.Path, request.After) > 0)
                .Take(request.Limit + 1)
                .ToList();
            var hasMore = page.Count > request.Limit;
            return ValueTask.FromResult(new ReadPage(hasMore ? page[..request.Limit] : page, at, hasMore ? page[request.Limit - 1].Path : null, _compacted));
        }
    }

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel)
    {
        await _writeLock.WaitAsync(cancel);
        return new MemoryWriteLock(this);
    }

    public IStoreWatch Watch(string prefix, Revision after) =>
        new RevisionWatch(after, revision => ChangesAfter(prefix, revision), async (revision, cancel) => await WhenAfter(revision).WaitAsync(cancel));

    public ValueTask CompactAsync(Revision upTo, CancellationToken cancel)
    {
        lock (_lock)
        {
            _compacted = new(Math.Max(_compacted.Value, Math.Min(upTo.Value, _revision.Value)));
            _history.RemoveAll(entry => entry.Change.Revision <= _compacted);
        }
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        _writeLock.Dispose();
        return ValueTask.CompletedTask;
    }

    private CommitOutcome Commit(StoreTransaction transaction)
    {
        transaction.Validate();
        lock (_lock)
        {
            if (transaction.Compares.Any(compare => _records.GetValueOrDefault(compare.Path).Modified != compare.Modified))
            {
                return CommitOutcome.Conflict;
            }
            _revision = new(_revision.Value + 1);
            foreach (var operation in transaction.Operations)
            {
                StoredRecord? before = _records.TryGetValue(operation.Path, out var old) ? old : null;
                if (operation.Value is { } value)
                {
                    var record = new StoredRecord(operation.Path, value.ToArray(), _revision);
                    _records[operation.Path] = record;
                    _history.Add(new(new(operation.Path, record.Value, _revision), before));
                }
                else if (_records.Remove(operation.Path))
                {
                    _history.Add(new(new(operation.Path, null, _revision), before));
                }
            }
            var changed = _changed;
            _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            changed.SetResult();
            return CommitOutcome.Committed(_revision);
        }
    }

    private WatchResult ChangesAfter(string prefix, Revision after)
    {
        lock (_lock)
        {
            if (after < _compacted)
            {
                return new(Changes: null, after);
            }

            var later = _history.Select(entry => entry.Change).Where(change => change.Revision > after);
            return new([.. later.Where(change => change.Path.StartsWith(prefix, StringComparison.Ordinal))], _revision);
        }
    }

    private Task WhenAfter(Revision revision)
    {
        lock (_lock)
        {
            return _revision > revision ? Task.CompletedTask : _changed.Task;
        }
    }

    private readonly record struct MemoryChange(StoreChange Change, StoredRecord? Before);

    private sealed class MemoryWriteLock(MemoryStore store) : IWriteLock
    {
        public ValueTask<CommitOutcome> CommitAsync(StoreTransaction transaction, CancellationToken cancel) => ValueTask.FromResult(store.Commit(transaction));

        public ValueTask DisposeAsync()
        {
            store._writeLock.Release();
            return ValueTask.CompletedTask;
        }
    }
}
