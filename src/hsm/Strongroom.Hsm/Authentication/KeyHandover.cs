using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

/// <summary>Deletes a user whose keys get another owner.</summary>
internal sealed class KeyHandover(ClusterView state, Committer committer, Accounts accounts)
{
    // One change of the transaction is left for the user's own record, and some bytes for the overhead of encrypting the records.
    private const int MaxObjectsAtOnce = Committer.ChangesPerProposal - 1;
    private const int MaxBytesAtOnce = StoreLimits.TransactionBytes / 2;

    private readonly UserTable _users = state.Users;
    private readonly TokenObjects _objects = state.Objects;

    /// <summary>Deletes a crypto-user and gives its objects to another, in one transaction if they fit.</summary>
    /// <returns>How many objects the new owner got.</returns>
    public async ValueTask<Outcome<int>> DeleteUserAsync(Mandate mandate, string name, string newOwner, CancellationToken cancel)
    {
        if (_users.FindByRawName(Role.CryptoUser, name) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (_users.FindByRawName(Role.CryptoUser, newOwner) is not { } recipient || recipient.Id == user.Id)
        {
            return Refusals.NewOwnerUnknown;
        }

        // If one of the keys can't be handed over, refuse before anything has changed.
        foreach (ObjectHandle handle in _objects.HandlesOf(user.Id))
        {
            if (_objects.TryGet(handle, out HsmObject? item) && HandOver(item, recipient) is { IsOk: false } refusal)
            {
                return refusal.Cause;
            }
        }

        // End the user's logins first, so that the user can't create more objects.
        Outcome<UserRecord> loginsEnded = await committer.TryAsync(
            mandate,
            view => accounts.ProposeChange(user, current => accounts.RefuseIfQuorumNeeds(view, current), Accounts.EndLogins),
            cancel
        );
        if (!loginsEnded.IsOk)
        {
            return loginsEnded.Cause;
        }

        int given = 0;
        bool isDeleted = false;
        while (!isDeleted)
        {
            ObjectHandle[] handles = [.. _objects.HandlesOf(user.Id)];
            Outcome<(int Given, bool IsDeleted)> step = await committer.TryAsync(mandate, view => ProposeNewOwner(view, user, recipient, handles), cancel);
            if (!step.IsOk)
            {
                return step.Cause;
            }

            given += step.Value.Given;
            isDeleted = step.Value.IsDeleted;
        }

        return given;
    }

    // Hands over as many objects as fit into one transaction. The last transaction also deletes the user.
    private Proposal<Outcome<(int Given, bool IsDeleted)>> ProposeNewOwner(ISealedView view, UserRecord user, UserRecord heir, ObjectHandle[] handles)
    {
        // Makes the commit depend on the new owner's record, so that it can't be deleted at the same time.
        view.Version(heir.Path);
        if (_users.FindCurrent(user) is not { } current)
        {
            return Refuse(Refusals.UserUnknown);
        }

        if (_users.FindCurrent(heir) is null)
        {
            return Refuse(Refusals.NewOwnerUnknown);
        }

        if (accounts.RefuseIfQuorumNeeds(view, current) is { } refusal)
        {
            return Refuse(refusal);
        }

        var changes = new List<Change>();
        int bytes = 0;
        foreach (ObjectHandle handle in handles)
        {
            if (!_objects.TryGet(handle, out HsmObject? item) || item.Owner != user.Id)
            {
                continue;
            }

            Outcome<HsmObject> handedOver = HandOver(item, heir);
            if (!handedOver.IsOk)
            {
                return Refuse(handedOver.Cause);
            }

            byte[] record = ObjectRecord.Write(handedOver.Value);
            bytes += record.Length;
            bool isTooLarge = changes.Count > 0 && bytes > MaxBytesAtOnce; // The first object is always accepted.
            if (changes.Count == MaxObjectsAtOnce || isTooLarge)
            {
                break;
            }

            changes.Add(Change.Put(ObjectRecord.PathOf(handle), record));
        }

        int given = changes.Count;
        bool isLast = given == _objects.CountOwnedBy(user.Id);
        if (isLast)
        {
            changes.Add(Change.Delete(current.Path));
        }

        // No changes means that the user owns only objects that are newer than the list. The caller then lists again.
        return changes.Count > 0 ? Proposal.Write<Outcome<(int, bool)>>((given, isLast), changes) : Refuse((0, false));

        static Proposal<Outcome<(int, bool)>> Refuse(Outcome<(int, bool)> answer) => Proposal.Refuse(answer);
    }

    // Returns the object with its new owner. Refuses if too few users would remain to approve its use.
    private Outcome<HsmObject> HandOver(HsmObject item, UserRecord newOwner)
    {
        var remainingShares = item.SharedWith.Where(other => other != newOwner.Id && _users.Find(other) is not null);
        HsmObject handedOver = item with { Owner = newOwner.Id, SharedWith = [.. remainingShares] };
        int neededApprovers = handedOver.HighestQuorum;
        return neededApprovers >= 2 && Approvers.CountForKey(handedOver, _users) < neededApprovers ? Refusals.QuorumNeedsUser : handedOver;
    }
}
