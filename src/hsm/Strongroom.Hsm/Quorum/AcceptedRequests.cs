using Strongroom.Hsm.SharedRecords;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>
/// An accepted store may lack the rejection or the use of a request, or the cancellation of a job. So its requests and jobs end, and admins must approve
/// them again.
/// </summary>
internal static class AcceptedRequests
{
    public static async Task EndAsync(Committer committer, ClusterView state, CancellationToken cancel)
    {
        await EndRequestsAsync(committer, state, cancel);
        Change[] jobs =
        [
            .. state
                .Shared.ByName.Keys.Where(name => name.StartsWith(JobRules.Prefix, StringComparison.Ordinal))
                .Select(name => Change.Delete(SharedRecord.Prefix + name)),
            .. state.ModuleRecords.Keys.Where(path => path.StartsWith(JobRules.MarkPrefix, StringComparison.Ordinal)).Select(Change.Delete),
        ];
        if (jobs is not [])
        {
            await committer.CommitAsync(_ => Proposal.Write(true, jobs), cancel);
        }
    }

    // The records stay, so that their numbers are not used twice.
    private static Task<CommitResult<bool>[]> EndRequestsAsync(Committer committer, ClusterView state, CancellationToken cancel) =>
        Task.WhenAll(
            from record in state.ModuleRecords.Values
            where record.Path.StartsWith(RequestRecord.Prefix, StringComparison.Ordinal)
            let request = RequestRecord.Read(record)
            where request is { Expires: > 0 }
            select committer.CommitAsync(_ => Proposal.Write(true, (request with { Expires = 0 }).Put()), cancel).AsTask()
        );
}
