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
    /// <param name="key">The new epoch's key. This HSM already encrypts under it.</param>
    /// <param name="members">The cluster's HSMs from now on.</param>
    /// <param name="deleted">Records to delete, such as damaged ones that the admins agreed to give up.</param>
    /// <exception cref="StoreException">The store did not report whether the commit succeeded, or another HSM has begun the epoch.</exception>
    public static async Task CommitAsync(
        Committer committer,
        MembershipView membership,
        EpochKey key,
        IReadOnlyList<Member> members,
        IReadOnlyList<string> deleted,
        CancellationToken cancel
    )
    {
        CommitResult<bool> result = await committer.CommitAsync(view => Propose(view.Position.Epoch), cancel);
        if (result.Status == ChangeStatus.Unknown)
        {
            throw new StoreAwayException("The store did not confirm that the new epoch has started");
        }

        Proposal<bool> Propose(ulong previousEpoch)
        {
            var memberPaths = members.Select(member => MemberRecord.PathOf(member.Hsm));
            Change[] changes =
            [
                EpochRecord.Put(key, previousEpoch),
                .. ReplaceMembers(membership, members, previousEpoch),
                .. deleted.Except(memberPaths).Select(Change.Delete),
            ];
            return Proposal.Write(true, changes);
        }
    }

    // Encrypts the member records under the previous epoch, because other HSMs need them to verify the new key.
    private static IEnumerable<Change> ReplaceMembers(MembershipView stored, IReadOnlyList<Member> members, ulong previousEpoch)
    {
        var changed = members.Where(member => !IsStored(stored, member));
        var puts = changed.Select(member => Change.Put(MemberRecord.PathOf(member.Hsm), MemberRecord.Write(member)));
        var removed = stored.Members.Keys.Except(members.Select(member => member.Hsm));
        var deletes = removed.Select(hsm => Change.Delete(MemberRecord.PathOf(hsm)));
        var putsUnderEpoch = puts.Select(put => put with { Epoch = previousEpoch });
        return [.. putsUnderEpoch, .. FormRecord.RaiseIfAllCanRead(members, stored.WrittenForm), .. deletes];
    }

    private static bool IsStored(MembershipView stored, Member member) =>
        stored.Members.TryGetValue(member.Hsm, out Member? old) && MemberRecord.Write(old).SequenceEqual(MemberRecord.Write(member));
}
