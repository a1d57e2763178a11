using Grpc.Core;

namespace Strongroom.Store.Etcd;

/// <summary>
/// A store in etcd, for HSMs on several machines. A commit is one etcd transaction. It is acknowledged when a majority of etcd's members has written it to
/// disk. Revisions are those of etcd, so they also count the commits of etcd's other users.
/// </summary>
internal sealed class EtcdStore : IStore
{
    private readonly EtcdStoreOptions _options;
    private readonly CompactedRevision _compacted;

    // The number of records that have fitted into a page until now. Any thread may lower it.
    private volatile int _maxPageRecords = StoreLimits.PageRecords;

    // Writers of this process wait for each other here. Writers of different processes wait in the WriterQueue.
    private readonly SemaphoreSlim _writeLock = new(1);

    // The writer that gets the write lock replaces it, and completes it when it releases the lock.
    private volatile TaskCompletionSource? _lockReleased;

    private EtcdStore(EtcdLocation location, EtcdStoreOptions options)
    {
        Location = location;
        _options = options;
        Keys = new(location.Name);
        Etcd = new(location, options.Clock, options.MembersFile);
        History = new(options);
        Queue = new(this, options.MaxLockTime);
        _compacted = new(this);
    }

    public EtcdLocation Location { get; }

    public EtcdKeys Keys { get; }

    public EtcdMembers Etcd { get; }

    public IReadOnlyList<StoreMember> Members => Etcd.States;

    public HistoryBound History { get; }

    public WriterQueue Queue { get; }

    public TimeProvider Clock => _options.Clock;

    /// <summary>Completes when this process releases the write lock. It is already completed if the process does not have the lock.</summary>
    public Task LockReleased => _lockReleased?.Task ?? Task.CompletedTask;

    public static async Task<bool> ExistsAsync(EtcdLocation location, EtcdStoreOptions options, CancellationToken cancel)
    {
        await using var store = new EtcdStore(location, options);
        var request = new RangeRequest { Key = store.Keys.CommitMarker };
        var answer = await store.Etcd.ReadFirstAsync((records, call) => records.RangeAsync(request, call), cancel);
        return answer.Kvs.Count > 0;
    }

    /// <exception cref="IOException">A store already exists there.</exception>
    public static async Task CreateAsync(EtcdLocation location, EtcdStoreOptions options, CancellationToken cancel)
    {
        await using var store = new EtcdStore(location, options);
        var created = await store.Etcd.WriteAsync(Transactions.CreateStore(store.Keys), cancel)
            ?? throw new StoreAwayException(
                $"{location}: etcd gave no answer, so the store may have been made or not. Try again; if it then exists already, it is this one."
            );
        if (!created.Succeeded)
        {
            throw new IOException($"There is a store at {location} already.");
        }
    }

    /// <exception cref="StoreDamagedException">The store does not exist.</exception>
    public static async Task<EtcdStore> OpenAsync(EtcdLocation location, EtcdStoreOptions options, CancellationToken cancel)
    {
        var store = new EtcdStore(location, options);
        try
        {
            await store.ReadNewestCommitAsync(cancel);
            store.Etcd.FollowMemberList();
            return store;
        }
        catch
        {
            await store.DisposeAsync();
            throw;
        }
    }

    public async ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel)
    {
        var page = await ReadPageAsync(request, cancel); // null if the revision was compacted
        var at = request.At ?? new Revision(page?.Header.Revision ?? 0);
        var records = page?.Kvs.Select(record => new StoredRecord(Keys.PathOf(record), record.Value.Memory, new(record.ModRevision))).ToList();
        var next = page is { More: true } ? records![^1].Path : null;
        return new(records, at, next, await _compacted.FindAsync(cancel));
    }

    public IStoreWatch Watch(string prefix, Revision after) => new EtcdWatch(this, prefix, after);

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel)
    {
        if (!await _writeLock.WaitAsync(_options.LockDeadline, cancel))
        {
            var seconds = _options.LockDeadline.TotalSeconds;
            throw new StoreBusyException($"{Location}: another writer of this HSM has kept its turn for {seconds:0.#} s; the change was not written.");
        }
        _lockReleased = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var writeLock = new EtcdWriteLock(this);
            await writeLock.QueueIfContendedAsync(cancel);
            return writeLock;
        }
        catch
        {
            ReleaseLock();
            throw;
        }
    }

    /// <summary>Compacts the whole etcd, including the history of its other users.</summary>
    public async ValueTask CompactAsync(Revision upTo, CancellationToken cancel)
    {
        var newest = await ReadNewestCommitAsync(cancel);
        var request = new CompactionRequest { Revision = Math.Min(upTo.Value, newest.ReadAt.Value) };
        try
        {
            await Etcd.ReadAsync((records, options) => records.CompactAsync(request, options), cancel);
        }
        catch (RpcException compacted) when (EtcdErrors.IsOutsideHistory(compacted))
        {
            // The history was already compacted up to this revision or further.
        }
    }

    /// <summary>Reads the revision of the cluster's newest commit. Everything that was committed before this call is included.</summary>
    /// <exception cref="StoreDamagedException">The store does not exist, or etcd was restored to an older state.</exception>
    public async Task<NewestCommit> ReadNewestCommitAsync(CancellationToken cancel)
    {
        var knownCommit = Etcd.LastSeen.Commit;
        var answer = await Etcd.ReadShortAsync((records, options) => records.RangeAsync(new() { Key = Keys.CommitMarker }, options), cancel);
        if (answer.Kvs is not [var newest])
        {
            throw new StoreDamagedException(Location.ToString(), "there is no store of this name in etcd");
        }

        Etcd.LastSeen.CheckCommit(knownCommit, newest.ModRevision);
        return new NewestCommit(Commit: new(newest.ModRevision), ReadAt: new(answer.Header.Revision));
    }

    public ValueTask DisposeAsync()
    {
        Queue.Dispose();
        Etcd.Dispose();
        _writeLock.Dispose();
        return ValueTask.CompletedTask;
    }

    internal void ReleaseLock()
    {
        _lockReleased!.SetResult();
        _writeLock.Release();
    }

    // Reads a page, and repeats with fewer records while the answer is too long. Null if the revision was compacted.
    private async Task<RangeResponse?> ReadPageAsync(ReadRequest request, CancellationToken cancel)
    {
        var range = new RangeRequest
        {
            Key = request.After is { } after ? Keys.KeyAfter(after) : Keys.Record(request.Prefix),
            RangeEnd = Keys.PrefixEnd(request.Prefix),
            Revision = request.At?.Value ?? 0,
            Limit = Math.Min(request.Limit, _maxPageRecords),
        };
        while (true)
        {
            try
            {
                return await Etcd.ReadAsync((records, options) => records.RangeAsync(range, options), cancel);
            }
            catch (RpcException failed) when (EtcdErrors.IsOutsideHistory(failed))
            {
                return null;
            }
            catch (RpcException failed) when (EtcdErrors.IsTooLong(failed) && range.Limit > 1)
            {
                _maxPageRecords = Math.Max(1, (int)range.Limit / 8); // Later reads also use this size.
                range.Limit = _maxPageRecords;
            }
        }
    }
}
