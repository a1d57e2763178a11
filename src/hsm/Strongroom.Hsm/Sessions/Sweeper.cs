using Strongroom.Files;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Sessions;

/// <summary>Removes instances without connections, old replies, and old records of completed requests.</summary>
internal sealed class Sweeper(Instances instances, ClusterView state, Committer committer, TimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>Runs until it is cancelled, or the store has stopped.</summary>
    public Task RunAsync(CancellationToken cancel) => Background.RepeatAfterPauseAsync(Interval, clock, SweepAsync, cancel);

    private async Task SweepAsync(CancellationToken cancel)
    {
        instances.Sweep();
        foreach (CallingInstance caller in instances.All)
        {
            caller.Replies.ExpireOld();
            foreach (var session in caller.Sessions)
            {
                session.Value.Replies.ExpireOld();
            }
        }

        // Delete the expired requests in batches. If a commit fails, for example on a full disk, the next sweep continues.
        Outcome removed = Outcome.Ok;
        while (removed.IsOk && state.ExpiredRequests(Committer.ChangesPerProposal) is { Count: > 0 } expired)
        {
            removed = await committer.TryAsync(_ => Proposal.Write(Outcome.Ok, [.. expired.Select(Change.Delete)]), cancel);
        }
    }
}
