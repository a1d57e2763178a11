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
    /// Agrees to the removal of another HSM. This is the first step of a removal; after it, the other HSM may destroy its keys. Admins must
    /// approve this, unless the setting auto-join is on. This HSM then stays in the cluster, even if it was to be removed too. So if
    /// several removals run at the same time, there is always one HSM that keeps the cluster's keys.
    /// </summary>
    /// <param name="credentials">The admins' credentials.</param>
    public async ValueTask<Outcome> ReleaseAsync(string hsm, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        if (IsGone(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = await PermitAsync(credentials, isSilent: true, Withdrawal(hsm), isFinal: false, cancel);
        Outcome done = !allowed.IsOk
            ? allowed.Cause
            : await DecideAsync(
                allowed.Value,
                view => JudgeLeaving(view, hsm) is { } refusal ? Proposal.Refuse<Outcome>(refusal) : Proposal.Write(Outcome.Ok, [Leaving(hsm), .. Stay(view)]),
                cancel
            );
        await RecordAsync(AuditOperation.WithdrawHsm, $"{hsm} may leave", credentials, done);
        return done;
    }

    /// <summary>States that this HSM wants to destroy its keys. From now on no other HSM relies on it, unless this is refused.</summary>
    /// <returns>The HSMs that stay and have all keys. One of them must answer before anything is destroyed.</returns>
    public async ValueTask<Outcome<IReadOnlyList<Member>>> LeaveAsync(CancellationToken cancel)
    {
        Member[] staying = [];
        Outcome done = await DecideAsync(
            Nobody,
            view =>
            {
                if (JudgeLeaving(view, _options.Hsm) is { } refusal)
                {
                    return Proposal.Refuse<Outcome>(refusal);
                }

                staying = [.. Staying(_options.Hsm).Where(HasTokenKeys)];
                return Proposal.Write(Outcome.Ok, Leaving(_options.Hsm));
            },
            cancel
        );
        return done.IsOk ? staying : done.Cause;
    }

    /// <summary>States that this HSM has destroyed nothing after <see cref="LeaveAsync"/>. Other HSMs can rely on it again.</summary>
    public async ValueTask<Outcome> StayAsync(CancellationToken cancel) =>
        await DecideAsync(Nobody, view => Stay(view) is { Length: > 0 } changes ? Proposal.Write(Outcome.Ok, changes) : Proposal.Refuse(Outcome.Ok), cancel);

    /// <summary>
    /// Removes an HSM from the cluster, and begins a new epoch. So no copy of the removed HSM's disk or backups can decrypt later records.
    /// Admins must approve this. If the setting auto-join is on, no approval is needed for an HSM that has proved that it was erased,
    /// because it has already lost its keys. An HSM that was already removed can be removed again, so that an interrupted removal can
    /// continue.
    /// </summary>
    /// <param name="isErased">Whether the HSM has proved that it was erased.</param>
    /// <param name="credentials">The admins' credentials.</param>
    /// <param name="nextEpoch">Returns the key of the next epoch for the members that stay. It is called again if the store changes meanwhile.</param>
    public async ValueTask<Outcome> WithdrawAsync(
        string hsm,
        bool isErased,
        IReadOnlyList<AdminCredential> credentials,
        Func<IEnumerable<Member>, EpochKey> nextEpoch,
        CancellationToken cancel
    )
    {
        if (IsGone(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = !_membership.Members.TryGetValue(hsm, out Member? member)
            ? Refusals.HsmUnknown
            : await PermitAsync(credentials, isSilent: isErased, Withdrawal(hsm), isFinal: true, cancel);
        Outcome done = allowed.WithoutValue();
        if (allowed.IsOk)
        {
            var withdrawn = new WithdrawnRecord(WithdrawnRecord.PathOf(member!.IdentityKey), hsm, _options.Clock.GetUtcNow(), isErased);
            done = await DecideAsync(
                allowed.Value,
                view =>
                    JudgeWithdrawal(view, hsm, isErased) is { } refusal
                        ? Proposal.Refuse<Outcome>(refusal)
                        : Proposal.Write(
                            Outcome.Ok,
                            [
                                Change.Delete(MemberRecord.PathOf(hsm)),
                                .. view.Version(KmsRecords.PathOfHolder(hsm)) is null ? [] : (Change[])[Change.Delete(KmsRecords.PathOfHolder(hsm))],
                                Change.Put(withdrawn.Path, withdrawn.Write()),
                                .. Stay(view),
                                .. RaiseForm(Others(hsm)),
                                Put(nextEpoch(Others(hsm)), view.Position.Epoch),
                                .. isErased ? [] : DropNextKey(),
                            ]
                        ),
                cancel
            );
        }

        await RecordAsync(AuditOperation.WithdrawHsm, hsm, credentials, done);
        if (done.IsOk)
        {
            await SealUnderNewEpochAsync();
        }

        return done;
    }

    private Cause? JudgeWithdrawal(ISealedView view, string hsm, bool isErased)
    {
        if (JudgeLeaving(view, hsm) is { } refusal && (!isErased || refusal != Refusals.LastHolder))
        {
            return refusal;
        }

        return isErased ? StolenMachines.RefuseReceipt(_state, view, hsm) : null;
    }

    // Writes the cluster's record without changes. The commit creates a head that is encrypted under the key of the new epoch.
    private async ValueTask SealUnderNewEpochAsync()
    {
        CommitResult<bool> begun = await _committer.CommitAsync(_ => Proposal.Write(true, Change.Put(CreationRecord.Path, _state.Cluster!.Write())));
        Require(begun);
        await _journal.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {begun.Position.Epoch}");
    }

    // Whether an HSM is already removed. Then an interrupted removal only has to delete its files.
    private bool IsGone(string hsm) => !_membership.Members.ContainsKey(hsm) && _membership.IsWithdrawn(hsm);

    private string Withdrawal(string hsm) => OperationTexts.WithdrawHsm(hsm, _options.Cluster);

    // Returns why an HSM can't leave: no other HSM that stays would have the cluster's keys, or those of its KMS. It is evaluated in the
    // change that lets the HSM leave. That change therefore depends on the record of every member.
    internal Cause? JudgeLeaving(ISealedView view, string hsm)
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

        if (!_membership.Members.ContainsKey(_options.Hsm) || !Staying(hsm).Any())
        {
            return Refusals.LastHsm;
        }

        return Staying(hsm).Any(HasTokenKeys) ? null : Refusals.LastHolder;
    }

    // Returns the members that have the cluster's keys after this one is removed. An HSM that agrees to the removal of another one stays
    // itself.
    private IEnumerable<Member> Staying(string without) => Others(without).Where(member => member.Hsm == _options.Hsm || !_membership.IsLeaving(member));

    private bool HasTokenKeys(Member member) =>
        _state.Kms.Epochs.IsEmpty || _state.Kms.Holders.GetValueOrDefault(member.Hsm)?.Newest >= _state.Kms.SealingEpoch;

    // Writes the record of the removal in addition to that of the member, because released HSMs read both.
    private Change Leaving(string hsm)
    {
        var leaving = new WithdrawnRecord(WithdrawnRecord.PathOf(_membership.Members[hsm].IdentityKey), hsm, _options.Clock.GetUtcNow(), IsErased: false);
        return Change.Put(leaving.Path, leaving.Write());
    }

    private Change[] Stay(ISealedView view)
    {
        if (!_membership.Members.TryGetValue(_options.Hsm, out Member? own))
        {
            return [];
        }

        string path = WithdrawnRecord.PathOf(own.IdentityKey);
        return view.Version(path) is null ? [] : [Change.Delete(path)];
    }
}
