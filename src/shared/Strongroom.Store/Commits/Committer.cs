using Strongroom.Store.Anchors;

namespace Strongroom.Store.Commits;

/// <summary>
/// Makes all changes to a cluster's store. It evaluates changes, encrypts and commits them in batches, and answers a change when its batch
/// is durable and recorded in the anchor. All of this runs on one thread of its own, because SQLite and fdatasync block. That thread also
/// records the commits that <see cref="Follower"/> has applied in the anchor.
/// </summary>
public sealed class Committer : IAsyncDisposable
{
    /// <summary>Maximum number of changes in one proposal. The head needs one operation of the transaction.</summary>
    public const int ChangesPerProposal = StoreLimits.Operations - 1;

    /// <summary>Maximum number of changes that can wait in the queue. Further callers wait until there is space.</summary>
    public const int QueueLength = 8192;

    // After this many commits in a row without an answer, the callers are told that the outcome is unknown.
    private const int MaxUnansweredInRow = 50;
    private static readonly TimeSpan UnknownPause = TimeSpan.FromMilliseconds(100);

    private readonly IStore _store;
    private readonly RecordVault _vault;
    private readonly Anchor _anchor;
    private readonly IRecordConsumer _consumer;
    private readonly VerifiedStore _state;
    private readonly CommitQueue _queue;
    private readonly UnansweredCommits _unanswered = new();
    private readonly SharedRequests _anchorRequests = new();
    private readonly SemaphoreSlim _wake = new(0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<StoreException> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Thread _thread;
    private int _disposed;

    internal Committer(IStore store, RecordVault vault, Anchor anchor, IRecordConsumer consumer, VerifiedStore state)
    {
        _store = store;
        _vault = vault;
        _anchor = anchor;
        _consumer = consumer;
        _state = state;
        _queue = new CommitQueue(_stopped.Task);
        state.OnCommitSeen = head => AnswerIfOwnCommit(head.Head.Commit, head.Position);
        state.OnCommitsSkipped = () => _unanswered.GiveUpAfterScan(state.Current.Position);
        Follower = new(state, _stopped.Task, applied: () => _wake.Release(), fail: Stop, _stop.Token);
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

    internal Follower Follower { get; }

    internal void Start()
    {
        _thread.Start();
        Follower.Start();
    }

    /// <summary>Applies all commits that any HSM made before this call, and records them in the anchor.</summary>
    /// <exception cref="StoreException">The store can't be read now, or has stopped.</exception>
    public async Task CatchUpAsync()
    {
        await Follower.ReadAsync();
        await _anchorRequests.RequestStepAsync(_wake, Stopped);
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
        await Follower.DisposeAsync();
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
                    AdvanceAnchor();
                    while (!Stopped.IsCompleted && !_queue.IsEmpty)
                    {
                        CommitBatch();
                        AdvanceAnchor();
                    }
                }
                catch (StoreException temporary) when (!temporary.Fatal)
                {
                    // A caller may send its next change as soon as it has its answer. That change must be tried, not refused with this error.
                    var waiting = _queue.TakeAll();
                    GiveUpUnanswered(); // before the refusals, because these changes may have been committed
                    waiting.ForEach(pending => pending.Refuse(temporary));
                }
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested) { }
        catch (StoreException cause)
        {
            Stop(cause);
        }
        catch (Exception fault)
        {
            // A fault in the consumer or in this class must stop the store. Otherwise the thread would end without notice.
            Stop(new StoreException($"the committer failed: {fault.Message}", fault));
        }
        var stopped = new StoreStoppedException(Stopped.Result);
        _queue.TakeAll().ForEach(pending => pending.Refuse(stopped));
    }

    private void AdvanceAnchor()
    {
        var waitingCallers = _anchorRequests.TakeWaitingCallers();
        _state.AdvanceAnchor();
        waitingCallers?.SetResult();
    }

    // Takes the write lock and commits a batch. After a conflict or a lost answer, catches up and tries again.
    private void CommitBatch()
    {
        var writeLock = Blocking.Wait(_store.TakeWriteLockAsync(_stop.Token));
        try
        {
            if (writeLock.OthersWrote)
            {
                Blocking.Wait(Follower.ReadAsync());
            }

            var unansweredInRow = 0;
            while (TryCommit(writeLock) is { } failed)
            {
                _queue.PutBack(failed.Batch.Members); // before reading the store, which may fail
                if (failed.Status == CommitStatus.Conflict)
                {
                    unansweredInRow = 0;
                    CatchUpAfterConflict(failed.Batch);
                    continue;
                }

                unansweredInRow++;
                if (unansweredInRow > 1) // A single lost answer is normal, so the first retry needs no pause.
                {
                    Thread.Sleep(UnknownPause);
                }

                Blocking.Wait(Follower.ReadAsync());
                if (unansweredInRow >= MaxUnansweredInRow)
                {
                    GiveUpUnanswered();
                }
            }
        }
        finally
        {
            Blocking.Wait(writeLock.DisposeAsync());
        }
    }

    // A conflict normally means that another HSM has written a new head. If the head is still the same, another
    // program has changed the store, because HSMs never change records without the head.
    private void CatchUpAfterConflict(BatchBuilder batch)
    {
        Blocking.Wait(Follower.ReadAsync());
        lock (_state.Gate)
        {
            if (_state.Current == batch.Before && _unanswered.IsEmpty)
            {
                throw new StoreDamagedException(
                    "the store",
                    $"the head is still at {batch.Position}, but the head or one of {string.Join(", ", batch.Changes.Select(change => $"'{change.Path}'"))} was changed without a new head. Or the store was replaced with an older copy"
                );
            }
        }
    }

    // Commits the next batch. Returns the batch if it must be repeated (a conflict, or no answer), otherwise null.
    private (BatchBuilder Batch, CommitStatus Status)? TryCommit(IWriteLock writeLock)
    {
        BatchBuilder? builder = null;
        try
        {
            SealedBatch batch;
            lock (_state.Gate)
            {
                builder = _queue.TakeBatch(_state);
                if (builder.Members.Count == 0)
                {
                    return null;
                }

                batch = SealedBatch.Seal(builder.Changes, _state, _vault, _consumer, CommitId.Generate());
                _unanswered.RecordSent(batch.Head.Commit);
            }

            Fault.Point("committer.before-commit");
            var outcome = Blocking.Wait(writeLock.CommitAsync(batch.Transaction, _stop.Token));
            lock (_state.Gate)
            {
                var hasSucceeded = _unanswered.RecordOutcome(outcome.Status, builder.Members, _state.Current.Position);
                if (!hasSucceeded)
                {
                    return (builder, outcome.Status);
                }
            }

            // There is no revision if only the follower has seen that the commit succeeded.
            AnchorAndAnswer(batch, builder.Members, outcome.Status == CommitStatus.Committed ? outcome.Revision : null);
        }
        catch (StoreFullException) when (builder?.Members.Count > 1)
        {
            // Changes that need no space, such as logins, must not fail because another one in the batch does.
            _queue.PutBackUnbatched(builder.Members);
        }
        catch (StoreException refusal) when (!refusal.Fatal && builder is not null)
        {
            GiveUpUnanswered(); // an earlier attempt may still succeed
            builder.Members.ForEach(member => member.Refuse(refusal));
        }
        catch (Exception) when (builder is not null)
        {
            _queue.PutBack(builder.Members); // so that they are refused with the cause that stops the store
            throw;
        }

        return null;
    }

    private void AnchorAndAnswer(SealedBatch batch, List<PendingChange> members, Revision? revision)
    {
        Fault.Point("committer.before-anchor");
        _anchor.Advance(new(batch.Head.Position, batch.HeadHash, batch.Head.Lineage.Term));
        Fault.Point("committer.after-anchor");
        lock (_state.Gate)
        {
            _state.ApplyOwn(batch, revision);
            members.ForEach(member => member.Answer(ChangeStatus.Committed, batch.Head.Position));
        }
    }

    // The follower's thread calls this for each commit. If this HSM sent it and got no answer, answers its callers now.
    private void AnswerIfOwnCommit(CommitId id, HeadPosition position)
    {
        if (_unanswered.RecordApplied(id))
        {
            _state.IsAccepting = false; // Any own commit completes an acceptance, so the anchor can move.
            _state.AdvanceAnchor();
            _unanswered.Answer(id, position);
        }
    }

    private void GiveUpUnanswered()
    {
        lock (_state.Gate)
        {
            _unanswered.GiveUp(_state.Current.Position);
        }
    }

    private void Stop(StoreException cause)
    {
        if (_stopped.TrySetResult(cause))
        {
            _queue.Close();
            _wake.Release();
        }
    }
}
