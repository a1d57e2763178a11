using Strongroom.Files;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Records;

/// <summary>
/// The KMS's own records. They are stored like those of a cluster, but are sealed with the metadata key, which the HSMs give to enrolled servers.
/// Outside the records, each server stores their newest head in a file, the anchor. So it detects and refuses an older copy of the records.
/// Several servers can share the records. Then a server answers calls only if it has applied a reading of the records that began less
/// than a second ago. So when one server withdraws access, all servers refuse it within a second.
/// </summary>
/// <param name="keys">The keys that seal the records. The caller remains their owner.</param>
/// <param name="store">From <see cref="RecordOpening"/>. It is disposed together with this object.</param>
internal sealed class RecordStore(ClusterKeys keys, SealedStore store, KmsState state, bool isShared) : IAsyncDisposable
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    // Enough for etcd to elect a leader.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly Freshness _freshness = new(store, BootClock.System);

    // There are enough locks that changes of different subjects seldom wait for each other.
    private readonly SemaphoreSlim[] _subjectLocks = [.. Enumerable.Range(0, 64).Select(_ => new SemaphoreSlim(1, 1))];

    public KmsState State => state;

    /// <summary>The epoch of the metadata key that encrypts the head.</summary>
    public ulong Epoch => store.Position.Epoch;

    /// <summary>The sequence of the newest commit that is applied.</summary>
    public ulong Sequence => store.Position.Sequence;

    public HeadId NewestHead => store.NewestId;

    /// <summary>New material of earlier epochs is refused, as the HSMs may destroy their keys. 0 means no limit.</summary>
    public ulong OldestEpoch
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Runs before every change, and throws if this server may not make changes. Set before the first change.</summary>
    public Func<CancellationToken, Task> RequirePermission { get; set; } = _ => Task.CompletedTask;

    /// <summary>Whether other servers change the records too.</summary>
    public bool IsShared => isShared;

    /// <summary>Completes with the cause when the store stops permanently.</summary>
    public Task<StoreException> Stopped => store.Stopped;

    /// <summary>Encrypts the head and the next batch of records under the newest key.</summary>
    /// <returns>The number of records that are still encrypted under older keys.</returns>
    /// <exception cref="StoreException">The records can't be written, or some are damaged.</exception>
    public async Task<int> ResealAsync(CancellationToken cancel)
    {
        while (Epoch < keys.CurrentEpoch)
        {
            await store.Resealer.ResealHeadAsync(cancel);
        }

        var epoch = Epoch;
        var hasMoreBatches = await store.Resealer.ResealBatchAsync(cancel);

        // Another server may have re-encrypted the last records.
        await store.CatchUpAsync();
        var remaining = store.Resealer.CountBefore(epoch);
        return hasMoreBatches || remaining == 0
            ? remaining
            : throw new StoreException($"{remaining} records were not re-encrypted. If this lasts, restart the KMS to check them for damage");
    }

    /// <inheritdoc cref="SealedStore.Excludes"/>
    public bool Excludes(HeadId head) => store.Excludes(head);

    /// <inheritdoc cref="SealedStore.Lacks"/>
    public bool Lacks(WitnessedHead seen) => store.Lacks(seen);

    /// <summary>Throws unless admins of the cluster have approved a repair; see <see cref="RepairApproval"/>.</summary>
    public void RequireApproval(string statement, ReadOnlySpan<byte> approval)
    {
        if (!RepairApproval.IsValid(keys, statement, approval))
        {
            throw new AwsException("AccessDeniedException", $"The cluster's admins have not approved this: {statement}.");
        }
    }

    /// <summary>Returns a proof that an approved operation has begun. All servers compute the same one.</summary>
    public byte[] ProofOfStart(string operation) => RepairApproval.Compute(keys, $"continue: {operation}");

    /// <summary>Opens a sealed record from another copy of these records.</summary>
    /// <exception cref="StoreException">The content is not such a record, or was changed.</exception>
    public ReadOnlyMemory<byte> Open(string path, ReadOnlyMemory<byte> sealedRecord) => SealedStore.Open(keys, path, sealedRecord);

    /// <summary>Ensures that the state is new enough to answer calls.</summary>
    /// <exception cref="AwsException">The records can't be read now.</exception>
    public async ValueTask EnsureFreshAsync()
    {
        try
        {
            if (IsShared && !_freshness.IsWithin(MaxAge) && !await _freshness.TryReadAsync(MaxAge, MaxWait, CancellationToken.None))
            {
                throw KmsErrors.Unavailable("the store in etcd does not answer");
            }
        }
        catch (StoreException unreadable)
        {
            throw KmsErrors.Unavailable(unreadable.Message);
        }
    }

    /// <summary>Applies everything that any server has written before this call.</summary>
    /// <exception cref="AwsException">The records can't be read now.</exception>
    public async Task ReadNewestAsync()
    {
        try
        {
            await _freshness.ReadAsync();
        }
        catch (StoreException unreadable)
        {
            throw KmsErrors.Unavailable(unreadable.Message);
        }
    }

    /// <summary>Writes the records that a change puts into its set. They are durable when this method completes.</summary>
    /// <param name="change">Must affect only its set. It can run several times, each time with a newer state.</param>
    /// <param name="cancel">Cancels the change if it is not written yet.</param>
    /// <exception cref="AwsException">The change was refused, or it could not be written.</exception>
    public async Task<T> ChangeAsync<T>(Func<ChangeSet, T> change, CancellationToken cancel)
    {
        await RequirePermission(cancel);
        try
        {
            var result = await store.Committer.CommitAsync(view => Propose(change, new ChangeSet(State, view, OldestEpoch)), cancel);
            return result switch
            {
                { Value.Refusal: { } refusal } => throw refusal,
                { Status: ChangeStatus.Unknown } => throw KmsErrors.Internal("the store did not tell whether the change was made"),
                _ => result.Value.Value,
            };
        }
        catch (StoreException failed)
        {
            throw KmsErrors.Internal(failed.Message);
        }
    }

    /// <inheritdoc cref="ChangeAsync{T}"/>
    public Task ChangeAsync(Action<ChangeSet> change, CancellationToken cancel) => ChangeAsync(AsFunction(change), cancel);

    /// <summary>
    /// Runs the changes with the same subject one at a time, because changes in one commit do not see each other.
    /// Use it if a change depends on records that it does not write, such as other records with the same name.
    /// </summary>
    /// <remarks>The rules of <see cref="ChangeAsync{T}"/> apply.</remarks>
    public async Task<T> ChangeUnderLockAsync<T>(string subject, Func<ChangeSet, T> change, CancellationToken cancel)
    {
        var subjectLock = _subjectLocks[(uint)subject.GetHashCode(StringComparison.Ordinal) % _subjectLocks.Length];
        await subjectLock.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(subjectLock);
        return await ChangeAsync(change, cancel);
    }

    /// <inheritdoc cref="ChangeUnderLockAsync{T}"/>
    public Task ChangeUnderLockAsync(string subject, Action<ChangeSet> change, CancellationToken cancel) =>
        ChangeUnderLockAsync(subject, AsFunction(change), cancel);

    public ValueTask DisposeAsync() => store.DisposeAsync();

    private static Func<ChangeSet, bool> AsFunction(Action<ChangeSet> change) =>
        set =>
        {
            change(set);
            return true;
        };

    // Returns a refusal as a value, because an exception would end the committer's thread.
    private static Proposal<(T Value, AwsException? Refusal)> Propose<T>(Func<ChangeSet, T> change, ChangeSet set)
    {
        try
        {
            var value = change(set);
            (T, AwsException?) success = (value, null);

            // Here, Refuse only means that there is nothing to write.
            return set.Changes.Count > 0 ? Proposal.Write(success, set.Changes) : Proposal.Refuse(success);
        }
        catch (AwsException refusal)
        {
            return Proposal.Refuse<(T, AwsException?)>((default!, refusal));
        }
    }
}
