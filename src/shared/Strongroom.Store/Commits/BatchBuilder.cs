namespace Strongroom.Store.Commits;

/// <summary>
/// Collects waiting changes into one commit, up to the limits of a transaction. Each change is evaluated on the state before the batch, so
/// a change that reads or writes a record which an earlier change of the batch writes must wait for the next batch.
/// </summary>
internal sealed class BatchBuilder(VerifiedStore state) : ISealedView
{
    // The batch is closed after this many changes were postponed.
    private const int MaxPostponed = 64;

    private const int MaxBytes = StoreLimits.TransactionBytes - SealedBatch.HeadBytes;

    private readonly HashSet<string> _writtenPaths = new(StringComparer.Ordinal);
    private readonly HashSet<string> _readPaths = new(StringComparer.Ordinal);
    private int _bytes;

    /// <summary>The head on which the changes are evaluated.</summary>
    public VerifiedHead Before { get; } = state.Current;

    public HeadPosition Position => Before.Position;

    public List<Change> Changes { get; } = new(StoreLimits.Operations);

    /// <summary>The waiting changes that the batch contains.</summary>
    public List<PendingChange> Members { get; } = [];

    /// <summary>Changes that must be evaluated again after this batch, in their original order.</summary>
    public List<PendingChange> Postponed { get; } = [];

    public bool IsClosed { get; private set; }

    public ulong? Version(string path)
    {
        _readPaths.Add(path);
        return state.Index.Find(path)?.Version;
    }

    /// <summary>Makes the change wait for the next batch if this batch writes a record under the prefix.</summary>
    public void DependOnAll(string prefix) => _readPaths.UnionWith(_writtenPaths.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)));

    /// <summary>Evaluates a change. Then adds it to the batch, or postpones it. If it writes nothing, it is answered at once.</summary>
    public void Add(PendingChange pending)
    {
        if (pending.Answered || pending.Withdraw())
        {
            return;
        }
        _readPaths.Clear();
        try
        {
            pending.Judge(this);
            ValidateProposal(pending.Changes);
        }
        catch (Exception fault) when (fault is not StoreException { Fatal: true })
        {
            pending.Refuse(fault); // The caller's function failed or proposed too much; the store itself is fine.
            return;
        }
        // Deleting a record that does not exist has no effect.
        var effective = pending.Changes.Where(change => change.Content is not null || state.Index.Find(change.Path) is not null).ToList();
        var bytes = effective.Sum(SealedBatch.Size);
        var readsFromBatch = _writtenPaths.Overlaps(_readPaths);
        var isHeadDue = Position.Sequence < state.MinSequence;
        if (readsFromBatch || pending.Changes.Any(change => _writtenPaths.Contains(change.Path)))
        {
            Postponed.Add(pending);
            IsClosed = Postponed.Count >= MaxPostponed;
        }
        else if (effective.Count == 0 && !isHeadDue)
        {
            pending.Answer(pending.Changes.Count == 0 ? ChangeStatus.Refused : ChangeStatus.Committed, Position);
        }
        else if (Changes.Count + effective.Count > Committer.ChangesPerProposal || _bytes + bytes > MaxBytes)
        {
            Postponed.Add(pending);
            IsClosed = true;
        }
        else
        {
            Members.Add(pending);
            Changes.AddRange(effective);
            _bytes += bytes;
            _writtenPaths.UnionWith(effective.Select(change => change.Path));
            IsClosed = Changes.Count == Committer.ChangesPerProposal;
        }
    }

    private static void ValidateProposal(IReadOnlyList<Change> changes)
    {
        if (changes.Count > Committer.ChangesPerProposal || changes.Sum(SealedBatch.Size) > MaxBytes)
        {
            throw new ArgumentException(
                $"A proposal can have at most {Committer.ChangesPerProposal} changes and {MaxBytes} bytes; this one has {changes.Count} and {changes.Sum(SealedBatch.Size)}."
            );
        }
        if (changes.Any(change => change.Path == Head.Path))
        {
            throw new ArgumentException("Proposals can't write the head.");
        }
        if (changes.Count > 0)
        {
            var operations = changes.Select(change => new StoreOperation(change.Path, change.Content));
            new StoreTransaction(Compares: [], [.. operations]).Validate();
        }
    }
}
