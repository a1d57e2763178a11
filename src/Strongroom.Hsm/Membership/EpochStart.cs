using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// Starts a new epoch in a store that admins have accepted. This is the first commit of the HSM. Its head is encrypted under the new key,
/// and the same commit contains that key for the other members. The record with the key is encrypted under the epoch of the previous head,
/// whose key all members have.
/// </summary>
internal static class EpochStart
{
    /// <param name="committer">The committer of a store that no module serves yet.</param>
    /// <param name="membership">The membership records in the store.</param>
    /// <param name="key">The new epoch's key. This HSM already encrypts under it.</param>
    /// <param name="only">The cluster's only HSM from now on; null: the cluster keeps its HSMs.</param>
    /// <param name="damaged">Damaged records that the admins agreed to give up. They are deleted.</param>
    /// <param name="cancel">Cancels the commit.</param>
    /// <exception cref="StoreException">The store did not report whether the commit succeeded, or another HSM has begun the epoch.</exception>
    public static async Task CommitAsync(
        Committer committer,
        MembershipView membership,
        EpochKey key,
        Member? only,
        IReadOnlyList<string> damaged,
        CancellationToken cancel
    )
    {
        CommitResult<bool> begun = await committer
            .CommitAsync(
                view =>
                    Proposal.Write(
                        true,
                        [
                            Change.Put(EpochRecord.PathOf(key.Epoch), EpochRecord.Write(key)) with
                            {
                                Epoch = view.Position.Epoch,
                            },
                            .. only is null ? [] : MakeOnly(only, membership),
                            .. damaged.Select(Change.Delete),
                        ]
                    ),
                cancel
            )
            .ConfigureAwait(false);
        if (begun.Status == ChangeStatus.Unknown)
        {
            throw new StoreAwayException("The store did not confirm that the new epoch has started");
        }
    }

    private static IEnumerable<Change> MakeOnly(Member only, MembershipView membership) =>
        [
            Change.Put(MemberRecord.PathOf(only.Hsm), MemberRecord.Write(only)),
            .. only.RecordForm > membership.WrittenForm ? [Change.Put(FormRecord.Path, new FormRecord(only.RecordForm).Write())] : (Change[])[],
            .. membership.Members.Keys.Where(other => other != only.Hsm).Select(other => Change.Delete(MemberRecord.PathOf(other))),
        ];
}
