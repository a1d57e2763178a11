using System.Threading.Channels;

namespace Strongroom.Store.Commits;

/// <summary>The changes that wait for their commit. Every thread can add changes; only the committer's thread takes them out.</summary>
/// <param name="stopped">Completes when the store has stopped. Later changes are then refused with its cause.</param>
internal sealed class CommitQueue(Task<StoreException> stopped)
{
    private static readonly TimeSpan RoomDeadline = TimeSpan.FromSeconds(10);

    private readonly Channel<PendingChange> _incoming = Channel.CreateBounded<PendingChange>(
        new BoundedChannelOptions(Committer.QueueLength) { SingleReader = true }
    );

    // Used only by the committer's thread.
    private List<PendingChange> _postponed = [];
    private int _singleBatchesLeft; // number of following batches that take only one change

    public bool IsEmpty => _postponed.Count == 0 && !_incoming.Reader.TryPeek(out _);

    /// <summary>Adds a change. Waits while the queue is full.</summary>
    /// <exception cref="StoreBusyException">The queue was full for ten seconds.</exception>
    /// <exception cref="StoreStoppedException">The store has stopped.</exception>
    public async ValueTask AddAsync(PendingChange pending, CancellationToken cancel)
    {
        if (_incoming.Writer.TryWrite(pending))
        {
            return;
        }
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(RoomDeadline);
        try
        {
            await _incoming.Writer.WriteAsync(pending, deadline.Token);
        }
        catch (ChannelClosedException)
        {
            throw new StoreStoppedException(await stopped);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new StoreBusyException(
                $"The queue of {Committer.QueueLength} changes has been full for {RoomDeadline.TotalSeconds:0} s. This change was not made; try again later."
            );
        }
    }

    public void Close() => _incoming.Writer.TryComplete();

    /// <summary>Takes the changes for the next commit out of the queue.</summary>
    public BatchBuilder TakeBatch(VerifiedStore state)
    {
        var batch = new BatchBuilder(state);
        var postponed = _postponed;
        _postponed = [];
        var maxMembers = _singleBatchesLeft > 0 ? 1 : int.MaxValue;
        _singleBatchesLeft = Math.Max(0, _singleBatchesLeft - 1);
        bool HasRoom() => !batch.IsClosed && batch.Members.Count < maxMembers;
        var taken = 0;
        while (HasRoom() && taken < postponed.Count)
        {
            batch.Add(postponed[taken++]);
        }
        while (HasRoom() && _incoming.Reader.TryRead(out var pending))
        {
            batch.Add(pending);
        }
        _postponed.AddRange(batch.Postponed);
        _postponed.AddRange(postponed.Skip(taken));
        return batch;
    }

    /// <summary>Puts the changes of a failed batch back at the start of the queue.</summary>
    public void PutBack(List<PendingChange> members) => _postponed.InsertRange(0, members);

    /// <summary>Puts the changes of a failed batch back at the start of the queue, and commits each of them separately.</summary>
    public void PutBackUnbatched(List<PendingChange> members)
    {
        PutBack(members);
        _singleBatchesLeft = members.Count;
    }

    public List<PendingChange> TakeAll()
    {
        var all = _postponed;
        _postponed = [];
        while (_incoming.Reader.TryRead(out var pending))
        {
            all.Add(pending);
        }
        return all;
    }
}
