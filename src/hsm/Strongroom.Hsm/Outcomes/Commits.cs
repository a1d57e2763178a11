using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Outcomes;

/// <summary>
/// Commits changes, and returns temporary failures of the store as refusals: if the disk is full or the store is overloaded, only this
/// change is refused, and reading still works. If the store has stopped, the exception is not caught.
/// </summary>
internal static class Commits
{
    public static async ValueTask<Outcome> TryAsync(this Committer committer, Func<ISealedView, Proposal<Outcome>> change, CancellationToken cancel)
    {
        try
        {
            CommitResult<Outcome> result = await committer.CommitAsync(change, cancel);
            return result.Status == ChangeStatus.Unknown ? Refusals.CommitUnknown : result.Value;
        }
        catch (StoreException refused) when (!refused.Fatal)
        {
            return CauseOf(refused);
        }
    }

    public static async ValueTask<Outcome<T>> TryAsync<T>(this Committer committer, Func<ISealedView, Proposal<Outcome<T>>> change, CancellationToken cancel)
    {
        try
        {
            CommitResult<Outcome<T>> result = await committer.CommitAsync(change, cancel);
            return result.Status == ChangeStatus.Unknown ? Refusals.CommitUnknown : result.Value;
        }
        catch (StoreException refused) when (!refused.Fatal)
        {
            return CauseOf(refused);
        }
    }

    /// <summary>Commits a change that needs a permission. The permission is checked again in the same transaction.</summary>
    public static ValueTask<Outcome> TryAsync(
        this Committer committer,
        Mandate mandate,
        Func<ISealedView, Proposal<Outcome>> change,
        CancellationToken cancel
    ) =>
        committer.TryAsync(
            view =>
                mandate.FindRefusal(view) is { } refusal
                    ? Proposal.Refuse<Outcome>(refusal)
                    : AddUseOfApprovals(mandate, view, change(view), done => done.IsOk),
            cancel
        );

    public static ValueTask<Outcome<T>> TryAsync<T>(
        this Committer committer,
        Mandate mandate,
        Func<ISealedView, Proposal<Outcome<T>>> change,
        CancellationToken cancel
    ) =>
        committer.TryAsync(
            view =>
                mandate.FindRefusal(view) is { } refusal
                    ? Proposal.Refuse<Outcome<T>>(refusal)
                    : AddUseOfApprovals(mandate, view, change(view), done => done.IsOk),
            cancel
        );

    /// <summary>Applies what other HSMs have committed.</summary>
    public static ValueTask<Outcome> TryCatchUpAsync(this Committer committer, CancellationToken cancel) =>
        committer.TryCatchUpAsync(Timeout.InfiniteTimeSpan, cancel);

    public static async ValueTask<Outcome> TryCatchUpAsync(this Committer committer, TimeSpan within, CancellationToken cancel)
    {
        try
        {
            await committer.CatchUpAsync().WaitAsync(within, cancel);
            return Outcome.Ok;
        }
        catch (TimeoutException)
        {
            return Refusals.StoreBusy;
        }
        catch (StoreException refused) when (!refused.Fatal)
        {
            return CauseOf(refused);
        }
    }

    // If the proposal succeeds, adds the changes that use up the mandate's approvals.
    private static Proposal<T> AddUseOfApprovals<T>(Mandate mandate, ISealedView view, Proposal<T> proposal, Predicate<T> isSuccess)
    {
        Change[] useUp = isSuccess(proposal.Value) ? mandate.UseUp(view) : [];
        return useUp is [] ? proposal : Proposal.Write(proposal.Value, [.. proposal.Changes, .. useUp]);
    }

    private static Cause CauseOf(StoreException refused) => refused is StoreFullException ? Refusals.StoreFull : Refusals.StoreBusy;
}
