using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>
/// Makes all changes to a cluster's store. It evaluates changes, encrypts and commits them in batches, and answers a change when its batch
/// is durable and recorded in the anchor. All of this runs on one thread of its own, because SQLite and fdatasync block. That thread also
/// applies the commits of other HSMs.
/// </summary>
public sealed class Committer : IAsyncDisposable
{
    /// <summary>Maximum number of changes in one proposal. The head needs one operation of the transaction.</summary>
    public const int ChangesPerProposal = StoreLimits.Operations - 1;

    /// <summary>Maximum number of changes that can wait in the queue. Further callers wait until there is space.</summary>
    public const int QueueLength = 8192;

    // After this many commits in a row without an answer, the callers are told that the outcome is unknown.
    private const int MaxUnknown = 50;
    private static readonly TimeSpan UnknownPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan AwayPause = TimeSpan.FromMilliseconds(200);

    private readonly IStore _store;
    private readonly RecordVault _vault;
    private readonly Anchor _anchor;
    private readonly IRecordConsumer _consumer;
    private readonly VerifiedStore _state;
    private readonly CommitQueue _queue;
    private readonly UnansweredCommits _unanswered = new();
    private readonly LookRequests _looks = new();
    private readonly SemaphoreSlim _wake = new(0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<StoreException> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Thread _thread;
    private Task _pump = Task.CompletedTask;
    private int _disposed;

    internal Committer(IStore store, RecordVault vault, Anchor anchor, IRecordConsumer consumer, VerifiedStore state)
    {
        (_store, _vault, _anchor, _consumer, _state) = (store, vault, anchor, consumer, state);
        _queue = new CommitQueue(_stopped.Task);
        state.Seen = head => AnswerLate(head.Head.Commit, head.Position);
        state.Skipped = GiveUpUnanswered;
        _thread = new(Run) { IsBackground = true, Name = "committer" };
    }

    /// <summary>
    /// Commits what a function proposes. The function may read the consumer's state, but must have no side effects. It runs on the
    /// committer's thread, and may run several times, each time with a newer state.
    /// </summary>
    /// <returns>Committed: the change is durable and applied to the consumer. Refused: the function proposed nothing.</returns>
    /// <exception cref="StoreFullException">The disk is full. Nothing was written.</exception>
    /// <exception cref="StoreBusyException">Too many changes are waiting. Nothing was written.</exception>
    /// <exception cref="StoreStoppedException">The store has stopped; the message says why. If it stopped during this call, the outcome is
    /// unknown.</exception>
    /// <exception cref="OperationCanceledException">The call was cancelled before the change was added to a batch. Nothing was
    /// written.</exception>
    public async ValueTask<CommitResult<T>> CommitAsync<T>(Func<ISealedView, Proposal<T>> change, CancellationToken cancel = default)
    {
        var pending = new PendingChange<T>(change, cancel);
        await _queue.AddAsync(pending, cancel);
        _wake.Release();
        return await pending.Result;
    }

    internal Task<StoreException> Stopped => _stopped.Task;

    internal void Start()
    {
        _thread.Start();
        _pump = Task.Run(PumpAsync);
    }

    /// <summary>Applies all commits that any HSM made before this call.</summary>
    /// <exception cref="StoreException">The store can't be read now, or has stopped.</exception>
    public async Task LookAsync()
    {
        var look = _looks.Ask();
        _wake.Release();
        if (await Task.WhenAny(look, Stopped) == Stopped)
        {
            throw new StoreStoppedException(await Stopped);
        }
        await look;
    }

    /// <summary>Refuses new changes and finishes those that have started. The store calls this when it closes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
        {
            return;
        }
        Stop(new StoreException("it was closed"));
        await _stop.CancelAsync();
        await _pump;
        _thread.Join();
        _stop.Dispose();
        _wake.Dispose();
    }

    // The loop of the committer's thread. Every exception that ends it stops the store, with that exception as the cause.
    private void Run()
    {
        try
        {
            while (!Stopped.IsCompleted)
            {
                _wake.Wait(_stop.Token);
                try
                {
                    Look();
                    while (!Stopped.IsCompleted && !_queue.IsEmpty)
                    {
                        CommitBatch();
                        Look();
                    }
                }
                catch (StoreException passing) when (!passing.Fatal)
                {
                    // A caller may send its next change as soon as it has its answer. That change must be tried, not refused with this error.
                    var waiting = _queue.TakeAll();
                    GiveUpUnanswered(); // before the refusals, because these changes may have been committed
                    waiting.ForEach(pending => pending.Refuse(passing));
                }
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested) { }
        catch (StoreException cause)
        {
            Stop(cause);
        }
#pragma warning disable CA1031 // A fault in the consumer or in this class must stop the store. Otherwise the thread would end without notice.
        catch (Exception fault)
        {
            Stop(new StoreException($"the committer failed: {fault.Message}", fault));
        }
#pragma warning restore CA1031
        var stopped = new StoreStoppedException(Stopped.Result);
        _queue.TakeAll().ForEach(pending => pending.Refuse(stopped));
    }

    private void Look()
    {
        if (_looks.TryBegin() is not { } look)
        {
            return;
        }
        try
        {
            Wait(_state.CatchUpAsync(_stop.Token));
            _state.AdvanceAnchor();
            look.SetResult();
        }
        catch (StoreException passing) when (!passing.Fatal)
        {
            // The store does not answer for now. Callers of LookAsync get the error. Waiting changes are tried anyway.
            look.SetException(passing);
        }
    }

    private void CommitBatch()
    {
        var turn = Wait(_store.TakeTurnAsync(_stop.Token));
        try
        {
            if (turn.OthersWrote)
            {
                Wait(_state.CatchUpAsync(_stop.Token));
            }
            for (var unknown = 0; ; unknown++)
            {
                var batch = _queue.TakeBatch(_state);
                if (batch.Members.Count == 0)
                {
                    return;
                }
                var status = TryCommit(turn, batch);
                if (status == CommitStatus.Committed)
                {
                    return;
                }
                _queue.PutBack(batch.Members); // before reading the store, which may fail
                switch (status)
                {
                    case CommitStatus.Conflict:
                        unknown = 0;
                        CatchUpAfterConflict(batch);
                        break;
                    default:
                        Thread.Sleep(unknown == 0 ? TimeSpan.Zero : UnknownPause);
                        Wait(_state.CatchUpAsync(_stop.Token));
                        if (unknown >= MaxUnknown)
                        {
                            GiveUpUnanswered();
                        }
                        break;
                }
            }
        }
        finally
        {
            Wait(turn.DisposeAsync());
        }
    }

    // Every commit compares the head. So a conflict means that another HSM has advanced it, or that something changed records without the
    // head, which HSMs never do.
    private void CatchUpAfterConflict(BatchBuilder batch)
    {
        var before = _state.Current;
        Wait(_state.CatchUpAsync(_stop.Token));
        if (_state.Current == before && _unanswered.IsEmpty)
        {
            throw new StoreDamagedException(
                "the store",
                $"the head is still at {before.Position}, but the head or one of {string.Join(", ", batch.Changes.Select(change => $"'{change.Path}'"))} was changed without a new head. Or the store was replaced with an older copy"
            );
        }
    }

    private CommitStatus TryCommit(IStoreTurn turn, BatchBuilder builder)
    {
        var id = CommitId.Draw();
        try
        {
            var batch = SealedBatch.Seal(builder.Changes, _state, _vault, _consumer, id);
            Fault.Point("committer.before-commit");
            var outcome = Wait(turn.CommitAsync(batch.Transaction, _stop.Token));
            switch (outcome.Status)
            {
                case CommitStatus.Committed:
                    Fault.Point("committer.before-anchor");
                    _anchor.Advance(new(batch.Head.Position, batch.HeadHash, batch.Head.Lineage.Term));
                    Fault.Point("committer.after-anchor");
                    _state.ApplyOwn(batch, outcome.Revision);
                    builder.Members.ForEach(member => member.Answer(ChangeStatus.Committed, batch.Head.Position));
                    _unanswered.Clear(); // Earlier attempts compared a head that is now overwritten, so they can't succeed any more.
                    break;
                case CommitStatus.Unknown:
                    _unanswered.Add(id, builder.Members);
                    break;
            }
            return outcome.Status;
        }
        catch (StoreFullException) when (builder.Members.Count > 1)
        {
            // Some changes need no additional space, for example logins. They must not be refused because a new key in the same batch needs
            // space.
            _queue.PutBackSingly(builder.Members);
            return CommitStatus.Committed;
        }
        catch (StoreException refusal) when (!refusal.Fatal)
        {
            GiveUpUnanswered(); // an earlier attempt may still succeed
            builder.Members.ForEach(member => member.Refuse(refusal));
            return CommitStatus.Committed; // the batch is finished: all its callers have an answer
        }
        catch (Exception)
        {
            _queue.PutBack(builder.Members); // so that they are refused with the cause that stops the store
            throw;
        }
    }

    // The commit succeeded after all. Its callers get their answer.
    private void AnswerLate(CommitId id, HeadPosition position)
    {
        if (_unanswered.Contains(id))
        {
            _state.IsAccepting = false;
            _state.AdvanceAnchor();
            _unanswered.Answer(id, position);
        }
    }

    private void GiveUpUnanswered() => _unanswered.GiveUp(_state.Current.Position);

    // Reads the store when it reports commits of other HSMs. If the store does not answer, waits and tries again.
    private async Task PumpAsync()
    {
        try
        {
            while (!Stopped.IsCompleted)
            {
                try
                {
                    await _state.Watch.WaitAsync(_stop.Token);
                    await LookAsync();
                }
                catch (StoreException passing) when (!passing.Fatal)
                {
                    await Task.Delay(AwayPause, _stop.Token);
                }
            }
        }
        catch (StoreStoppedException) { }
        catch (OperationCanceledException) { }
        catch (StoreException cause)
        {
            Stop(cause);
            _wake.Release();
        }
#pragma warning disable CA1031 // If this loop ended without notice, the HSM would miss the commits of other HSMs.
        catch (Exception fault)
        {
            Stop(new StoreException($"following other HSMs' commits failed: {fault.Message}", fault));
            _wake.Release();
        }
#pragma warning restore CA1031
    }

    private void Stop(StoreException cause)
    {
        _stopped.TrySetResult(cause);
        _queue.Close();
    }

    private static void Wait(ValueTask task)
    {
        if (!task.IsCompletedSuccessfully)
        {
            task.AsTask().GetAwaiter().GetResult();
        }
    }

    private static T Wait<T>(ValueTask<T> task) => task.IsCompletedSuccessfully ? task.Result : task.AsTask().GetAwaiter().GetResult();
}
