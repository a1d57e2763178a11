using System.Runtime.CompilerServices;
using Strongroom.Store.Anchors;
using Strongroom.Store.Sealing;

namespace Strongroom.Store.Commits;

/// <summary>
/// The part of the store's history that this HSM has verified. It advances by the HSM's own commits, by other HSMs' commits that the watch
/// reports, and by a full scan if the history is too short. Each change is passed to the consumer.
/// After the store is opened, the follower's thread calls <see cref="CatchUp"/>. The committer's thread holds <see cref="Gate"/> for everything else.
/// </summary>
internal sealed class VerifiedStore(IStore store, RecordVault vault, Anchor anchor, IRecordConsumer consumer)
{
    private const int ScanAttempts = 3;

    // Changes that a scan has entered into the index, but that the consumer lacks. They outlast a failed scan, because the next one skips them.
    private List<RecordChange> _differences = [];

    private RecordIndex _index = new();
    private volatile IStoreWatch? _watch;

    // The follower may have taken this HSM's newest commit from the watch before the committer has applied it.
    private Revision _ownRevision;

    // Written under the gate, read by every thread.
    private volatile VerifiedHead? _current;
    private volatile StrongBox<HeadPosition>? _visiblePosition;
    private volatile KeyValuePair<ulong, int>[] _recordsByEpoch = [];

    /// <summary>Guards the index and the consumer. Nobody holds it during a commit, a sync or an ordinary read.</summary>
    public Lock Gate { get; } = new();

    public VerifiedHead Current => _current ?? throw new InvalidOperationException("The store has not been scanned yet.");

    /// <summary>The position of <see cref="Current"/>, or of the commit that is being applied.</summary>
    public HeadPosition VisiblePosition => _visiblePosition?.Value ?? Current.Position;

    public RecentHeads Recent { get; } = new();

    /// <summary>Number of commits that this HSM has made. Other threads may see an older value.</summary>
    public ulong OwnCommits { get; private set; }

    /// <summary>Records that were damaged when the store was opened. Admins have accepted the store without them. The first commit must delete them.</summary>
    public IReadOnlyList<string> Damaged { get; private set; } = [];

    /// <summary>The lowest sequence of the next commit; see <see cref="SealedStore.SkipPast"/>. Set before the first change, or on the committer's thread.</summary>
    public ulong MinSequence { get; set; }

    /// <summary>Whether the next commit of this process completes an acceptance.</summary>
    public bool IsAccepting { get; set; }

    /// <summary>The anchor's head at the start, if admins have given it up.</summary>
    public HeadId? Abandoned { get; private set; }

    public RecordIndex Index => _index;

    public IStoreWatch Watch => _watch ?? throw new InvalidOperationException("The store has not been scanned yet.");

    /// <summary>Gets the head of each commit that the watch reports: other HSMs', or unanswered own ones.</summary>
    public Action<VerifiedHead> OnCommitSeen { get; set; } = _ => { };

    /// <summary>Called when a full scan has skipped commits, so that they can't be found by their id any more.</summary>
    public Action OnCommitsSkipped { get; set; } = () => { };

    /// <summary>Returns how many verified records need the key of an earlier epoch. Every thread may call it.</summary>
    public int CountBefore(ulong epoch) => _recordsByEpoch.Where(count => count.Key < epoch).Sum(count => count.Value);

    /// <summary>Scans the store for the first time.</summary>
    /// <param name="accepted">The admins' decision to accept a head that does not match the anchor, or null.</param>
    /// <param name="others">Heads that others had seen before this call.</param>
    public async Task OpenAsync(Acceptance? accepted, IEnumerable<WitnessedHead> others, CancellationToken cancel)
    {
        var anchorHead = anchor.Newest;
        var check = new HistoryCheck(anchorHead, others, accepted);
        var (head, _) = await FullScan.ReadHeadAsync(store, vault, cancel);
        check.ThrowIfRolledBack(head);
        var recordCount = int.CreateSaturating(head.Head.Records);
        _index.EnsureCapacity(recordCount);
        consumer.Expect(recordCount);
        var scan = await new FullScan(store, vault, consumer).TolerateDamage().RunAsync(_index, consumer.Apply, cancel);
        if (check.IsAccepted(scan.Head))
        {
            IsAccepting = true;
        }
        else
        {
            var earlierHeads = await HeadChain.ReadAsync(store, vault, check.PositionsBefore(scan.Head), scan, cancel);
            check.ThrowIfRolledBack(scan.Head, earlierHeads);
        }
        var neededAcceptance = IsAccepting ? accepted! : Acceptance.Of(anchorHead, scan.Head.Id);
        if (scan.Damaged.Length > 0 && scan.Damaged != accepted?.Damaged)
        {
            throw new DamagedRecordsException(neededAcceptance with { Damaged = scan.Damaged });
        }
        Damaged = [.. Acceptance.OfDamage(scan.Damaged).DamagedPaths];
        Abandoned = scan.Head.MayLack(anchorHead) ? anchorHead : null;
        _index = scan.Index;
        SetCurrent(scan.Head);
        AdvanceAnchor();
        _watch = store.Watch(prefix: "", scan.At);
    }

    /// <summary>Records the current head in the anchor. Does nothing while an acceptance is pending, because the store
    /// may be open only to check the admins' passwords.</summary>
    public void AdvanceAnchor()
    {
        if (!IsAccepting)
        {
            anchor.Advance(Current.Id);
        }
    }

    /// <summary>Returns the lineage of this process's next commit.</summary>
    public Lineage NextLineage(HeadPosition position, CommitId commit)
    {
        var lineage = Current.Head.Lineage;
        var beginsTerm = OwnCommits == 0 || IsAccepting || lineage == Lineage.Empty;
        HeadPosition? acceptedAt = IsAccepting ? position : null;
        return beginsTerm ? lineage.BeginTerm(Current.Position, commit, acceptedAt) : lineage;
    }

    /// <summary>Applies all commits that exist now.</summary>
    public void CatchUp(CancellationToken cancel)
    {
        while (true)
        {
            var result = Blocking.Wait(Watch.CatchUpAsync(cancel));
            if (result.Changes is null) // the history was compacted
            {
                lock (Gate)
                {
                    Blocking.Wait(ScanAgainAsync(cancel));
                }

                continue;
            }

            foreach (var commit in result.Changes.GroupBy(change => change.Revision))
            {
                lock (Gate)
                {
                    if (commit.Key > _ownRevision)
                    {
                        ApplyWatchedCommit(commit, commit.Key);
                    }
                }
            }

            if (result.IsLast || result.Changes.Count == 0)
            {
                return;
            }
        }
    }

    /// <summary>Applies this HSM's own commit, which must already be durable and in the anchor.</summary>
    /// <param name="revision">Null if only the follower has seen that the commit has succeeded.</param>
    public void ApplyOwn(SealedBatch batch, Revision? revision)
    {
        OwnCommits++;
        IsAccepting = false;
        if (revision is not { } committedAt || Current.Position >= batch.Head.Position)
        {
            return; // The follower has already applied the commit.
        }

        foreach (var record in batch.Records)
        {
            if (record.Change.Content is null)
            {
                _index.Remove(record.Change.Path);
            }
            else
            {
                _index.Put(record.Change.Path, new(committedAt, record.Change.Version, record.Tag, record.Change.Epoch));
            }
        }
        _ownRevision = committedAt;
        Watch.Advance(committedAt);
        ApplyToConsumer([.. batch.Records.Select(record => record.Change)], batch.Head.Position);
        SetCurrent(new(batch.Head, batch.HeadHash, committedAt));
    }

    // A commit of another HSM is verified like everything in the store. Each record must be authentic, the head must follow the current
    // one, and its sum must match the records.
    private void ApplyWatchedCommit(IEnumerable<StoreChange> changes, Revision revision)
    {
        VerifiedHead? head = null;
        var applied = new List<RecordChange>();
        foreach (var change in changes)
        {
            if (change.Path == Head.Path)
            {
                var sealedHead = change.Value ?? throw new StoreDamagedException("the head", "it was deleted");
                head = vault.OpenHead(sealedHead, revision);
            }
            else if (change.Value is { } value)
            {
                var (opened, tag) = vault.Open(change.Path, value);
                var prepared = Preparation.Decode(consumer, change.Path, opened.Epoch, opened.Version, opened.Content);
                _index.Put(change.Path, new(revision, opened.Version, tag, prepared.Epoch));
                applied.Add(prepared);
            }
            else
            {
                _index.Remove(change.Path);
                applied.Add(RecordChange.WithoutContent(change.Path));
            }
        }
        if (head is null)
        {
            throw new StoreDamagedException("the store", $"revision {revision} changed records without the head");
        }

        RequireNextHead(head);
        ApplyToConsumer(applied, head.Position);
        SetCurrent(head);
        OnCommitSeen(head);
    }

    private void SetCurrent(VerifiedHead head)
    {
        _recordsByEpoch = _index.CountByEpoch();
        _current = head;
        Recent.Add(head.Position, head.Hash);
    }

    // Sets the position before the consumer gets the changes. A client that receives a new value must also receive its position, or another
    // HSM could return the old value later.
    private void ApplyToConsumer(IReadOnlyList<RecordChange> changes, HeadPosition position)
    {
        _visiblePosition = new(position);
        consumer.Apply(changes, position);
    }

    private void RequireNextHead(VerifiedHead next)
    {
        var current = Current;
        var isNextPosition = next.Position.Sequence == current.Position.Sequence + 1 && next.Position.Epoch >= current.Position.Epoch;
        if (!isNextPosition || next.Head.Previous != current.Hash)
        {
            throw next.Position > current.Position
                ? new StoreDamagedException("the head", $"the head at {next.Position} does not follow the one at {current.Position}")
                : new RollbackException(current.Position, next.Position, "an older head was written over a newer one");
        }
        if (next.Head.Sum != _index.Sum || next.Head.Records != (ulong)_index.Count)
        {
            throw new StoreDamagedException("the store", $"number or sum of the records does not match the head at {next.Position}");
        }
    }

    // Catches up by reading all records, because the store has compacted commits that this HSM has not seen.
    private async ValueTask ScanAgainAsync(CancellationToken cancel)
    {
        var scan = await FindDifferencesAsync(cancel);
        var current = Current;
        if (scan.Head.Excludes(current.Id))
        {
            throw new RollbackException(current.Position, scan.Head.Position, "the store is older than what this HSM has already seen of it");
        }
        await Watch.DisposeAsync();
        _index = scan.Index;
        _watch = store.Watch(prefix: "", scan.At);
        _ownRevision = Revision.None;
        ApplyToConsumer(_differences, scan.Head.Position);
        _differences = [];
        SetCurrent(scan.Head);
        OnCommitsSkipped(); // The commits in between were not seen one by one.
    }

    private async Task<FullScan.Result> FindDifferencesAsync(CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            await consumer.FetchKeysAsync(store, cancel);
            try
            {
                return await new FullScan(store, vault, consumer).RunAsync(_index, (changes, _) => _differences.AddRange(changes), cancel);
            }
            catch (StoreDamagedException unread) when (attempt < ScanAttempts && unread.GetBaseException() is UnknownEpochException)
            {
                // Another epoch may have begun after the keys were fetched.
            }
        }
    }
}
