namespace Strongroom.Store.Commits;

/// <summary>
/// Collects waiting changes into one commit, up to the limits of a transaction. Each change is evaluated on the state before the batch, so
/// a change that reads or writes a record which an earlier change of the batch writes must wait for the next batch.
/// </summary>
internal sealed class BatchBuilder(VerifiedStore state) : ISealedView
{
    // The batch is closed after this many changes were postponed.
    private const int MaxDeferred = 64;

    private readonly HashSet<string> _written = new(StringComparer.Ordinal);
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private int _bytes;

    /// <summary>The head on which the changes are evaluated.</summary>
    public VerifiedHead Before { get; } = state.Current;

    public HeadPosition Position => Before.Position;

    /// <summary>The changes that the batch writes.</summary>
    public List<Change> Changes { get; } = new(StoreLimits.Operations);

    /// <summary>The waiting changes that the batch contains.</summary>
    public List<PendingChange> Members { get; } = [];

    /// <summary>Changes that must be evaluated again after this batch, in their original order.</summary>
    public List<PendingChange> PutOff { get; } = [];

    public bool Closed { get; private set; }

    public ulong? Version(string path)
    {
        _asked.Add(path);
        return state.Index.Find(path)?.Version;
    }

    public void DependOnAll(string prefix) => _asked.UnionWith(_written.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)));

    /// <summary>Evaluates a change. Then adds it to the batch, or postpones it. If it writes nothing, it is answered at once.</summary>
    public void Add(PendingChange pending)
    {
        if (pending.Answered || pending.Withdraw())
        {
            return;
        }
        _asked.Clear();
        try
        {
            pending.Judge(this);
            Check(pending.Changes);
        }
        catch (Exception fault) when (fault is not StoreException { Fatal: true })
        {
            pending.Refuse(fault); // The caller's function failed or proposed too much; the store itself is fine.
            return;
        }
        var real = pending.Changes.Where(change => change.Content is not null || state.Index.Find(change.Path) is not null).ToList();
        var bytes = real.Sum(SealedBatch.Size);
        if (_written.Overlaps(_asked) || pending.Changes.Any(change => _written.Contains(change.Path)))
        {
            PutOff.Add(pending);
            Closed = PutOff.Count >= MaxDeferred;
        }
        else if (real.Count == 0 && Position.Sequence >= state.MinSequence)
        {
            pending.Answer(pending.Changes.Count == 0 ? ChangeStatus.Refused : ChangeStatus.Committed, Position);
        }
        else if (Changes.Count + real.Count > Committer.ChangesPerProposal || _bytes + bytes > StoreLimits.TransactionBytes - SealedBatch.HeadBytes)
        {
            PutOff.Add(pending);
            Closed = true;
        }
        else
        {
            Members.Add(pending);
            Changes.AddRange(real);
            _bytes += bytes;
            _written.UnionWith(real.Select(change => change.Path));
            Closed = Changes.Count == Committer.ChangesPerProposal;
        }
    }

    private static void Check(IReadOnlyList<Change> changes)
    {
        if (changes.Count > Committer.ChangesPerProposal || changes.Sum(SealedBatch.Size) > StoreLimits.TransactionBytes - SealedBatch.HeadBytes)
        {
            throw new ArgumentException(
                $"A proposal can have at most {Committer.ChangesPerProposal} changes and {StoreLimits.TransactionBytes - SealedBatch.HeadBytes} bytes; this one has {changes.Count} and {changes.Sum(SealedBatch.Size)}."
            );
        }
        if (changes.FirstOrDefault(change => change.Path == Head.Path) is { Path: not null })
        {
            throw new ArgumentException("Proposals can't write the head.");
        }
        if (changes.Count > 0)
        {
            new StoreTransaction([], [.. changes.Select(change => new StoreOperation(change.Path, change.Content))]).Validate();
        }
    }
}
