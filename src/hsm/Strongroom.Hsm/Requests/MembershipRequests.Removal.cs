using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.SharedRecords;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

// Removing an HSM from the cluster. One HSM with the cluster's keys always stays.
public sealed partial class MembershipRequests
{
    /// <summary>
    /// Lets another HSM leave and destroy its keys. This is the first step of a removal. Admins must approve it, unless
    /// the setting auto-join is on. If this HSM was leaving too, it now stays. So one HSM always keeps the cluster's keys,
    /// even if several removals run at the same time.
    /// </summary>
    public async ValueTask<Outcome> ReleaseAsync(string hsm, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        if (IsAlreadyRemoved(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = await PermitAsync(credentials, allowsAutoJoin: true, WithdrawalText(hsm), isFinal: false, cancel);
        Outcome done = allowed.IsOk ? await CatchUpAndCommitAsync(allowed.Value, Propose, cancel) : allowed.Cause;
        await LogChangeAsync(AuditOperation.WithdrawHsm, $"{hsm} may leave", credentials, done);
        return done;

        Proposal<Outcome> Propose(ISealedView view) =>
            RefuseLeaving(view, hsm) is { } refusal
                ? Proposal.Refuse<Outcome>(refusal)
                : Proposal.Write(Outcome.Ok, [MarkAsLeaving(hsm), .. ClearOwnLeavingMark(view)]);
    }

    /// <summary>Marks this HSM as leaving before it destroys its keys, so that no other HSM relies on it.</summary>
    /// <returns>The HSMs that stay and have all keys. One of them must answer before anything is destroyed.</returns>
    public async ValueTask<Outcome<IReadOnlyList<Member>>> LeaveAsync(CancellationToken cancel)
    {
        Member[] staying = [];
        Outcome done = await CatchUpAndCommitAsync(NoPermissionNeeded, Propose, cancel);
        return done.IsOk ? staying : done.Cause;

        Proposal<Outcome> Propose(ISealedView view)
        {
            if (RefuseLeaving(view, _options.Hsm) is { } refusal)
            {
                return Proposal.Refuse<Outcome>(refusal);
            }

            staying = [.. MembersThatStay(_options.Hsm).Where(HasCurrentDomainKey)];
            return Proposal.Write(Outcome.Ok, MarkAsLeaving(_options.Hsm));
        }
    }

    /// <summary>Undoes <see cref="LeaveAsync"/>, so that other HSMs rely on this one again. It must still have its keys.</summary>
    public async ValueTask<Outcome> StayAsync(CancellationToken cancel) =>
        await CatchUpAndCommitAsync(NoPermissionNeeded, view => Proposal.Write(Outcome.Ok, ClearOwnLeavingMark(view)), cancel);

    /// <summary>
    /// Removes an HSM from the cluster and begins a new epoch, so that its disk and backups can't decrypt later records.
    /// Admins must approve this. The exception is an HSM that has proved its erasure, if the setting auto-join is on.
    /// Removing an HSM a second time succeeds, so that an interrupted removal can continue.
    /// </summary>
    /// <param name="nextEpoch">Returns the key of the next epoch for the members that stay. It is called again if the store changes meanwhile.</param>
    public async ValueTask<Outcome> WithdrawAsync(
        string hsm,
        bool isErased,
        IReadOnlyList<AdminCredential> credentials,
        Func<IEnumerable<Member>, EpochKey> nextEpoch,
        CancellationToken cancel
    )
    {
        if (IsAlreadyRemoved(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = _membership.Members.TryGetValue(hsm, out Member? member)
            ? await PermitAsync(credentials, allowsAutoJoin: isErased, WithdrawalText(hsm), isFinal: true, cancel)
            : Refusals.HsmUnknown;
        Outcome done = allowed.WithoutValue();
        if (allowed.IsOk)
        {
            var withdrawn = new WithdrawnRecord(WithdrawnRecord.PathOf(member!.IdentityKey), hsm, _options.Clock.GetUtcNow(), isErased);
            done = await CatchUpAndCommitAsync(allowed.Value, view => ProposeWithdrawal(view, withdrawn, nextEpoch), cancel);
        }

        await LogChangeAsync(AuditOperation.WithdrawHsm, hsm, credentials, done);
        if (done.IsOk)
        {
            await SealUnderNewEpochAsync();
        }

        return done;
    }

    private Proposal<Outcome> ProposeWithdrawal(ISealedView view, WithdrawnRecord withdrawn, Func<IEnumerable<Member>, EpochKey> nextEpoch)
    {
        string hsm = withdrawn.Hsm;
        if (RefuseWithdrawal(view, hsm, withdrawn.IsErased) is { } refusal)
        {
            return Proposal.Refuse<Outcome>(refusal);
        }

        string holderPath = KmsRecords.PathOfHolder(hsm);
        Change[] holder = view.Version(holderPath) is null ? [] : [Change.Delete(holderPath)];
        Change[] changes =
        [
            Change.Delete(MemberRecord.PathOf(hsm)),
            .. holder,
            Change.Put(withdrawn.Path, withdrawn.Write()),
            .. ClearOwnLeavingMark(view),
            .. RaiseForm(MembersExcept(hsm)),
            EpochRecord.Put(nextEpoch(MembersExcept(hsm)), view.Position.Epoch),
            .. withdrawn.IsErased ? [] : DropNextKey(),
        ];
        return Proposal.Write(Outcome.Ok, changes);
    }

    private Cause? RefuseWithdrawal(ISealedView view, string hsm, bool isErased)
    {
        // An erased HSM has already lost the KMS's keys, so being their last holder is no reason to keep it.
        Cause? refusal = RefuseLeaving(view, hsm);
        bool isIrrelevant = isErased && refusal == Refusals.LastHolder;
        if (refusal is not null && !isIrrelevant)
        {
            return refusal;
        }

        return isErased ? StolenMachines.RefuseReceipt(_state, view, hsm) : null;
    }

    // Forces a commit by rewriting the cluster's record unchanged. The commit encrypts the head with the new epoch's key.
    private async ValueTask SealUnderNewEpochAsync()
    {
        CommitResult<bool> begun = await _committer.CommitAsync(_ => Proposal.Write(true, Change.Put(CreationRecord.Path, _state.Cluster!.Write())));
        ThrowIfUnconfirmed(begun);
        await _journal.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {begun.Position.Epoch}");
    }

    // Whether an HSM is already removed. Then an interrupted removal only has to delete its files.
    private bool IsAlreadyRemoved(string hsm) => !_membership.Members.ContainsKey(hsm) && _membership.IsWithdrawn(hsm);

    private string WithdrawalText(string hsm) => OperationTexts.WithdrawHsm(hsm, _options.Cluster);

    // Refuses to let an HSM leave unless a remaining HSM has the cluster's keys and the KMS's keys.
    // Call it inside the commit. Reading the versions makes that commit depend on every member's records.
    internal Cause? RefuseLeaving(ISealedView view, string hsm)
    {
        foreach (Member member in _membership.Members.Values)
        {
            view.Version(MemberRecord.PathOf(member.Hsm));
            view.Version(WithdrawnRecord.PathOf(member.IdentityKey));
            view.Version(KmsRecords.PathOfHolder(member.Hsm));
        }

        if (!_membership.Members.ContainsKey(hsm))
        {
            return Refusals.HsmUnknown;
        }

        if (!_membership.Members.ContainsKey(_options.Hsm) || !MembersThatStay(hsm).Any())
        {
            return Refusals.LastHsm;
        }

        return MembersThatStay(hsm).Any(HasCurrentDomainKey) ? null : Refusals.LastHolder;
    }

    // The other members that are not leaving. This HSM always counts, because it stays if it lets another one leave.
    private IEnumerable<Member> MembersThatStay(string without) =>
        MembersExcept(without).Where(member => member.Hsm == _options.Hsm || !_membership.IsLeaving(member));

    // Whether a member has the KMS's current domain key, or there is no such key.
    private bool HasCurrentDomainKey(Member member) => _state.Kms.Epochs.IsEmpty || _state.Kms.HasKey(member.Hsm, _state.Kms.SealingEpoch);

    // A member counts as leaving if it also has a WithdrawnRecord.
    private Change MarkAsLeaving(string hsm)
    {
        var leaving = new WithdrawnRecord(WithdrawnRecord.PathOf(_membership.Members[hsm].IdentityKey), hsm, _options.Clock.GetUtcNow(), IsErased: false);
        return Change.Put(leaving.Path, leaving.Write());
    }

    // Returns the change that deletes this HSM's mark as leaving, or no change if it has no such mark.
    private Change[] ClearOwnLeavingMark(ISealedView view)
    {
        if (!_membership.Members.TryGetValue(_options.Hsm, out Member? self))
        {
            return [];
        }

        string path = WithdrawnRecord.PathOf(self.IdentityKey);
        return view.Version(path) is null ? [] : [Change.Delete(path)];
    }
}
