namespace Strongroom.Store.Commits;

/// <summary>A <see cref="PendingChange"/> with the type of its result.</summary>
internal sealed class PendingChange<T>(Func<ISealedView, Proposal<T>> change, CancellationToken cancel) : PendingChange
{
    // Continuations must not run on the committer's thread, because they are code of the callers.
    private readonly TaskCompletionSource<CommitResult<T>> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T? _value;

    public Task<CommitResult<T>> Result => _answer.Task;

    public override bool Answered => _answer.Task.IsCompleted;

    public override bool Withdraw()
    {
        // Check the token only once, so that a result of true always comes with an answer for the waiting caller.
        if (!cancel.IsCancellationRequested)
        {
            return false;
        }

        _answer.TrySetCanceled(cancel);
        return true;
    }

    public override void Judge(ISealedView view)
    {
        var proposal = change(view);
        _value = proposal.Value;
        Changes = proposal.Changes;
    }

    public override void Answer(ChangeStatus status, HeadPosition position) => _answer.TrySetResult(new(status, _value!, position));

    public override void Refuse(Exception cause) => _answer.TrySetException(cause);
}
