using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Store;

/// <summary>
/// A cluster's records. They are encrypted, and the head authenticates their whole content. An anchor outside the store detects rollbacks.
/// Changes by other HSMs are applied as they happen.
/// </summary>
public sealed class SealedStore : IAsyncDisposable
{
    // More than the number of commits that another reader may have seen after this one's anchor.
    private const ulong SkippedSequences = 1_000_000_000;

    private readonly IStore _store;
    private readonly RecordVault _vault;
    private readonly Anchor _anchor;
    private readonly VerifiedStore _state;

    private SealedStore(IStore store, RecordVault vault, Anchor anchor, VerifiedStore state, IRecordConsumer consumer)
    {
        _store = store;
        _vault = vault;
        _anchor = anchor;
        _state = state;
        Committer = new(store, vault, anchor, consumer, state);
        Resealer = new(store, vault, consumer, state, Committer);
    }

    /// <summary>The position that is fully applied to the consumer.</summary>
    public HeadPosition Position => _state.Current.Position;

    /// <summary>Like <see cref="Position"/>, but includes a commit that the consumer is still applying.</summary>
    public HeadPosition VisiblePosition => _state.VisiblePosition;

    /// <summary>Position and hash of the newest applied head.</summary>
    public (HeadPosition Position, HeadHash Hash) Newest
    {
        get
        {
            var head = _state.Current;
            return (head.Position, head.Hash);
        }
    }

    public HeadId NewestId => _state.Current.Id;

    /// <summary>The anchor's head at the start, if admins have given it up.</summary>
    public HeadId? Abandoned => _state.Abandoned;

    /// <summary>Whether the history lacks a witness's head, and admins have not accepted that loss.
    /// Call <see cref="CatchUpAsync"/> after getting that head, so that lag does not look like a fork.</summary>
    public bool Lacks(WitnessedHead seen) => _state.Current.Lacks(seen, _state.Recent.Find(seen.Head.Position));

    /// <summary>Whether a head is certainly not in the history. Admins' acceptances make no difference here.</summary>
    public bool Excludes(HeadId head) => _state.Current.Excludes(head);

    /// <inheritdoc cref="IStore.Members"/>
    public IReadOnlyList<StoreMember> Members => _store.Members;

    /// <summary>Records that were damaged when the store was opened. Admins have accepted the store without them. The first commit must delete them.</summary>
    public IReadOnlyList<string> Damaged => _state.Damaged;

    /// <summary>How often this HSM has written to the store since it opened it.</summary>
    public ulong OwnCommits => _state.OwnCommits;

    public Committer Committer { get; }

    public Anchor Anchor => _anchor;

    /// <summary>Moves the records to the current epoch, so that older keys can be dropped (<see cref="ClusterKeys.DropBefore"/>).</summary>
    public Resealer Resealer { get; }

    /// <summary>Completes with the cause when the store stops permanently. The HSM must then stop serving.</summary>
    public Task<StoreException> Stopped => Committer.Stopped;

    /// <summary>Writes the first head into an empty store. This creates a cluster.</summary>
    /// <exception cref="StoreException">The store is not empty.</exception>
    public static async Task CreateAsync(IStore store, ClusterKeys keys, CancellationToken cancel)
    {
        using var vault = new RecordVault(keys);
        if ((await store.ReadAsync(new(Prefix: "", Limit: 1), cancel)).Records is not [])
        {
            throw new StoreException("A new cluster needs an empty store, but this one has records.");
        }
        var position = new HeadPosition(keys.CurrentEpoch, Sequence: 1);
        var head = new Head(position, Previous: default, CommitId.Generate(), Sum: default, Records: 0);
        var transaction = new StoreTransaction([new(Head.Path, Revision.None)], [StoreOperation.Put(Head.Path, vault.SealHead(head))]);
        if ((await store.CommitAsync(transaction, cancel)).Status != CommitStatus.Committed)
        {
            throw new StoreException("The first head could not be written: the store did not answer, or another cluster was created in it at the same time.");
        }
    }

    /// <summary>
    /// Reads and verifies all records, and then follows the changes. From then on it owns <paramref name="store"/> and
    /// <paramref name="anchor"/>, even if it fails. It does not own <paramref name="keys"/>.
    /// </summary>
    /// <param name="accepted">The admins' decision to accept a store that does not match the anchor. The next commit
    /// updates the anchor. Before that commit, begin a new epoch or call <see cref="SkipPast"/>.</param>
    /// <param name="others">Heads that other processes or backups had before this call.</param>
    /// <exception cref="StoreDamagedException">The head, the sum or a record was changed.</exception>
    /// <exception cref="RollbackException">The store lacks the anchor's head, or one of the others.</exception>
    public static async Task<SealedStore> OpenAsync(
        IStore store,
        ClusterKeys keys,
        Anchor anchor,
        IRecordConsumer consumer,
        CancellationToken cancel,
        Acceptance? accepted = null,
        IEnumerable<WitnessedHead>? others = null
    )
    {
        var vault = new RecordVault(keys);
        var state = new VerifiedStore(store, vault, anchor, consumer);
        try
        {
            await state.OpenAsync(accepted, others ?? [], cancel);
        }
        catch
        {
            vault.Dispose();
            anchor.Dispose();
            await store.DisposeAsync();
            throw;
        }
        var opened = new SealedStore(store, vault, anchor, state, consumer);
        opened.Committer.Start();
        return opened;
    }

    /// <summary>
    /// Completes an acceptance in a store that has only one epoch. Call this before any change is made.
    /// The next commit then writes a head whose sequence is far after the anchor, even if no record changes.
    /// Readers with an anchor in the lost history accept that head, and refuse the lost history from then on.
    /// </summary>
    public void SkipPast(HeadPosition anchor)
    {
        _state.MinSequence = Math.Max(anchor.Sequence, Position.Sequence) + SkippedSequences;
        _state.IsAccepting = true;
    }

    /// <summary>Whether the store is at this head or after it, with no new epoch or <see cref="SkipPast"/> in between.</summary>
    public bool Continues(HeadId head) =>
        !Excludes(head) && Position.Epoch == head.Position.Epoch && Position.Sequence - head.Position.Sequence < SkippedSequences;

    /// <summary>Applies all commits that any HSM made before this call. This is a linearizable read.</summary>
    /// <exception cref="StoreException">The store can't be read now, or has stopped.</exception>
    public Task CatchUpAsync() => Committer.CatchUpAsync();

    /// <summary>
    /// Reads the records below a prefix without opening the store. Skips records whose keys this HSM lacks.
    /// Each record is authentic, but may be an old version.
    /// </summary>
    public static async Task<IReadOnlyList<RecordChange>> PeekAsync(IStore store, ClusterKeys keys, string prefix, CancellationToken cancel)
    {
        using var vault = new RecordVault(keys);
        var readable = new List<RecordChange>();
        string? after = null;
        do
        {
            var page = await store.ReadAsync(new(prefix, After: after), cancel);
            foreach (var record in (page.Records ?? []).Where(record => record.Path != Head.Path))
            {
                try
                {
                    var opened = vault.Open(record.Path, record.Value).Opened;
                    readable.Add(new(record.Path, opened.Version, opened.Content, Prepared: null));
                }
                catch (StoreDamagedException unknown) when (unknown.InnerException is UnknownEpochException)
                {
                    // This record is encrypted under a cluster key that this HSM does not have yet. Another record may contain that key.
                }
            }
            after = page.Next;
        } while (after is not null);
        return readable;
    }

    /// <summary>Reads a store's head without a key. The result is not authenticated, and has no term. Returns the default value if there is no head.</summary>
    public static async Task<HeadId> PeekHeadAsync(IStore store, CancellationToken cancel)
    {
        var page = await store.ReadAsync(new(Head.Path, Limit: 1), cancel);
        try
        {
            return page.Records is [{ Path: Head.Path, Value: var head }]
                ? new HeadId(new HeadPosition(Sealer.EpochOf(head), Sealer.VersionOf(head)), HeadHash.Of(head.Span))
                : default;
        }
        catch (FormatException)
        {
            return default; // Opening the store names the damage.
        }
    }

    /// <summary>Opens the head of a copy of the store.</summary>
    /// <exception cref="StoreDamagedException">The head was changed, or belongs to another store.</exception>
    public static HeadId OpenHead(ClusterKeys keys, ReadOnlyMemory<byte> sealedHead)
    {
        using var vault = new RecordVault(keys);
        return vault.OpenHead(sealedHead, Revision.None).Id;
    }

    /// <summary>Opens one record of a copy of the store. The record is authentic, but may be older than the one in the store.</summary>
    /// <exception cref="StoreDamagedException">The record was changed, or belongs to another store.</exception>
    public static ReadOnlyMemory<byte> Open(ClusterKeys keys, string path, ReadOnlyMemory<byte> sealedRecord)
    {
        using var vault = new RecordVault(keys);
        return vault.Open(path, sealedRecord).Opened.Content;
    }

    /// <summary>Reads all records at one revision, without unsealing them. See <see cref="StoreCopy.ReadAsync"/>.</summary>
    public Task CopyAsync(Func<IReadOnlyList<StoredRecord>, Task> take, CancellationToken cancel) => StoreCopy.ReadAsync(_store, take, cancel);

    public async ValueTask DisposeAsync()
    {
        await Committer.DisposeAsync();
        await _store.DisposeAsync();
        _anchor.Dispose();
        _vault.Dispose();
    }
}
