using Strongroom.Audit;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Audit;

/// <summary>Stores the newest head of an HSM's audit log as a record of its cluster. The cluster's own head and anchors then protect it.</summary>
internal sealed class ClusterHeadKeeper(ClusterView state, Committer committer, string hsm) : IAuditHeadKeeper
{
    public AuditHead? Newest => state.AuditHeads.GetValueOrDefault(AuditHeadRecord.PathOf(hsm));

    public async Task KeepAsync(AuditHead head, CancellationToken cancel)
    {
        Change change = Change.Put(AuditHeadRecord.PathOf(hsm), AuditHeadRecord.Write(head));
        CommitResult<bool> result = await committer.CommitAsync(_ => Proposal.Write(true, change), cancel);
        if (result.Status != ChangeStatus.Committed)
        {
            throw new StoreException("the store did not confirm that it has stored the head");
        }
    }
}
