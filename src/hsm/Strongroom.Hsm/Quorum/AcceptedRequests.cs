using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Quorum;

/// <summary>An accepted store may lack the rejection or the use of a request. So its requests end, and admins must approve their operations again.</summary>
internal static class AcceptedRequests
{
    /// <summary>Marks all approval requests as expired. The records stay, so that no number is used twice.</summary>
    public static Task EndAsync(Committer committer, ClusterView state, CancellationToken cancel) =>
        Task.WhenAll(
            from record in state.ModuleRecords.Values
            where record.Path.StartsWith(RequestRecord.Prefix, StringComparison.Ordinal)
            let request = RequestRecord.Read(record)
            where request is { Expires: > 0 }
            select committer.CommitAsync(_ => Proposal.Write(true, request.End()), cancel).AsTask()
        );
}
