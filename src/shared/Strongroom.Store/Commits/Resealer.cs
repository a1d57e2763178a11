namespace Strongroom.Store.Commits;

/// <summary>
/// Encrypts the records of earlier epochs again, under the current epoch. It reads the store page by page, so one pass reads each record
/// once. Each record states its epoch, so no progress is stored, and several processes can do this work at the same time.
/// A re-encrypted record gets a new version, and consumers receive it like any other change.
/// </summary>
public sealed class Resealer
{
    // A batch uses at most half of a commit, so that other changes need not wait for the next one.
    private const int MaxRecords = Committer.ChangesPerProposal / 2;
    private const int MaxBytes = StoreLimits.TransactionBytes / 2;
    private const int PageRecords = 16 * MaxRecords;

    private readonly IStore _store;
    private readonly RecordVault _vault;
    private readonly IRecordConsumer _consumer;
    private readonly VerifiedStore _state;
    private readonly Committer _committer;

    // The rest of the page that was read last, and the start of the next page.
    private Queue<StoredRecord> _page = [];
    private string? _nextPageAfter;

    internal Resealer(IStore store, RecordVault vault, IRecordConsumer consumer, VerifiedStore state, Committer committer)
    {
        _store = store;
        _vault = vault;
        _consumer = consumer;
        _state = state;
        _committer = committer;
    }

    /// <summary>How many records need the key of an earlier epoch than the current one.</summary>
    public int RemainingRecords => CountBefore(_vault.CurrentEpoch);

    /// <summary>Returns how many records need a key from before this epoch. The head is not counted; see <see cref="SealedStore.Position"/>.</summary>
    public int CountBefore(ulong epoch) => _state.CountBefore(epoch);

    /// <summary>Writes a head under the current epoch, if the store has none yet. This also works in a store without records.</summary>
    /// <exception cref="StoreException">See <see cref="Committer.CommitAsync"/>.</exception>
    public async Task ResealHeadAsync(CancellationToken cancel) =>
        await _committer.CommitAsync(
            view =>
            {
                if (view.Position.Epoch < _vault.CurrentEpoch)
                {
                    _state.MinSequence = Math.Max(_state.MinSequence, view.Position.Sequence + 1);
                }
                // "Refuse" only means that no record changes. A raised MinSequence still forces a new head.
                return Proposal.Refuse(true);
            },
            cancel
        );

    /// <summary>Re-encrypts the next batch in one commit. Only one call may run at a time.</summary>
    /// <param name="rewrite">Re-encrypts any parts that are encrypted inside a record. Null keeps the content.</param>
    /// <returns>False at the end of a pass over the store. The next call starts a new pass if old records remain.</returns>
    /// <exception cref="StoreException">See <see cref="Committer.CommitAsync"/>.</exception>
    public async Task<bool> ResealBatchAsync(CancellationToken cancel, Func<RecordChange, ReadOnlyMemory<byte>>? rewrite = null)
    {
        if (RemainingRecords == 0)
        {
            _page = [];
            _nextPageAfter = null;
            return false;
        }
        if (_page.Count == 0)
        {
            var page = await _store.ReadAsync(new(Prefix: "", After: _nextPageAfter, Limit: PageRecords), cancel);
            _page = new(page.Records ?? []);
            _nextPageAfter = page.Next;
        }
        var batch = TakeBatch(rewrite ?? (record => record.Content!.Value));
        if (batch.Count > 0)
        {
            // The tag proves that the record is the current version. Without this check, a deleted or older one could become valid again.
            bool IsCurrent((Change Change, ContentSum Tag) item) => _state.Index.Find(item.Change.Path)?.Tag == item.Tag;
            Change[] CurrentChanges() => [.. batch.Where(IsCurrent).Select(item => item.Change)];
            await _committer.CommitAsync(_ => Proposal.Write(true, CurrentChanges()), cancel);
        }
        return _page.Count > 0 || _nextPageAfter is not null;
    }

    // Takes the next records of earlier epochs from the page. Each tag identifies the version that was read.
    private List<(Change Change, ContentSum Tag)> TakeBatch(Func<RecordChange, ReadOnlyMemory<byte>> rewrite)
    {
        var batch = new List<(Change, ContentSum)>();
        var bytes = 0;
        bool HasRoomFor(int size) => batch.Count == 0 || bytes + size <= MaxBytes;
        while (batch.Count < MaxRecords && _page.TryPeek(out var stored) && HasRoomFor(stored.Value.Length))
        {
            _page.Dequeue();
            var opened = stored.Path == Head.Path ? null : TryOpen(stored);
            if (opened is (RecordChange record, ContentSum tag) && record.Epoch < _vault.CurrentEpoch)
            {
                batch.Add((Change.Put(stored.Path, rewrite(record)), tag));
                bytes += stored.Value.Length;
            }
        }
        return batch;
    }

    // Returns null if the record is damaged, or its epoch is so new that this HSM lacks the key.
    // A damaged record still counts in RemainingRecords.
    private (RecordChange Record, ContentSum Tag)? TryOpen(StoredRecord stored)
    {
        try
        {
            var (opened, tag) = _vault.Open(stored.Path, stored.Value);
            return (Preparation.Decode(_consumer, stored.Path, opened.Epoch, opened.Version, opened.Content), tag);
        }
        catch (StoreDamagedException)
        {
            return null;
        }
    }
}
