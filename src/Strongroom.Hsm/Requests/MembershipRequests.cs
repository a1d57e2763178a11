using System.Security.Cryptography;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Kms;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Policy;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// The HSMs of the cluster, its certificate and its epoch keys. They are records in the store, so every HSM gets them. This class decides
/// who can join. The caller must verify the identity of an HSM.
/// </summary>
public sealed class MembershipRequests
{
    /// <summary>Maximum number of HSMs of a cluster. This is CloudHSM's limit.</summary>
    public const int MaxMembers = 28;

    // For changes that an HSM makes to its own record, which need no permission.
    private static readonly Mandate Nobody = new(_ => null);

    private readonly ModuleOptions _options;
    private readonly ClusterView _state;
    private readonly MembershipView _membership;
    private readonly Committer _committer;
    private readonly AdminWords _words;
    private readonly Journal _journal;

    internal MembershipRequests(ModuleOptions options, ClusterView state, Committer committer, AdminWords adminWords, Journal journal)
    {
        _options = options;
        _state = state;
        _membership = state.Membership;
        _committer = committer;
        _words = adminWords;
        _journal = journal;
    }

    /// <summary>Raised after the members or the certificate have changed, on the thread that applies commits.</summary>
    public event Action Changed
    {
        add => _membership.Changed += value;
        remove => _membership.Changed -= value;
    }

    /// <summary>
    /// The cluster's HSMs, ordered by id. Empty for a store of the first release that its HSM has not opened with this version yet.
    /// </summary>
    public IReadOnlyList<Member> Members => [.. _membership.Members.Values.OrderBy(member => member.Hsm, StringComparer.Ordinal)];

    /// <summary>
    /// HSMs that were removed from the cluster without proof that they were erased, with the time of their removal. They may still have the
    /// keys of that time.
    /// </summary>
    public IReadOnlyList<(string Hsm, DateTimeOffset At)> Unerased => [.. _membership.Unerased.Select(lost => (lost.Hsm, lost.At)).OrderBy(lost => lost.At)];

    /// <summary>The certificate that all HSMs present to clients. Null in the same case in which <see cref="Members"/> is empty.</summary>
    public ClusterCertificate? Certificate => _membership.Certificate;

    /// <summary>The newest record format that the cluster writes. All its HSMs can read it.</summary>
    public int WrittenForm => _membership.WrittenForm;

    /// <summary>Writes the first member and the cluster's certificate, if there are none.</summary>
    public async ValueTask FoundAsync(Member first, ClusterCertificate certificate) =>
        Require(
            await _committer
                .CommitAsync(_ =>
                    _membership.Certificate is null
                        ? Proposal.Write(
                            true,
                            [
                                Change.Put(CertificateRecord.Path, CertificateRecord.Write(certificate)),
                                .. _membership.Members.IsEmpty ? (Change[])[Put(first), .. RaiseForm([first])] : [],
                            ]
                        )
                        : Proposal.Refuse(true)
                )
                .ConfigureAwait(false)
        );

    /// <summary>Writes the present address of a member, and the newest record format that its program can read.</summary>
    public async ValueTask MoveAsync(string hsm, string address, int port) =>
        Require(
            await _committer
                .CommitAsync(_ =>
                {
                    if (!_membership.Members.TryGetValue(hsm, out Member? known))
                    {
                        return Proposal.Refuse(true);
                    }

                    Member now = known with { Address = address, Port = port, RecordForm = Member.NewestForm };
                    Change[] changes = [.. known == now ? [] : (Change[])[Put(now)], .. RaiseForm([now, .. Others(hsm)])];
                    return changes.Length > 0 ? Proposal.Write(true, changes) : Proposal.Refuse(true);
                })
                .ConfigureAwait(false)
        );

    /// <summary>The cluster's next TLS key, encrypted like <see cref="ClusterCertificate.SealedKey"/>; null if none was generated.</summary>
    public ReadOnlyMemory<byte>? NextKey => _membership.NextKey?.SealedKey;

    /// <summary>Stores a new key pair as the cluster's next TLS key, unless there is already one.</summary>
    /// <returns>The stored key.</returns>
    public async ValueTask<Outcome<ReadOnlyMemory<byte>>> KeepNextKeyAsync(Mandate mandate, ReadOnlyMemory<byte> drawn, CancellationToken cancel)
    {
        Outcome done = await _committer
            .TryAsync(
                mandate,
                _ =>
                    _membership.NextKey is null
                        ? Proposal.Write(Outcome.Ok, Change.Put(NextKeyRecord.Path, new NextKeyRecord(drawn).Write()))
                        : Proposal.Refuse(Outcome.Ok),
                cancel
            )
            .ConfigureAwait(false);
        if (!done.IsOk)
        {
            return done.Cause;
        }

        return NextKey is { } kept ? kept : (Outcome<ReadOnlyMemory<byte>>)Refusals.HsmsChanged;
    }

    /// <summary>Replaces the certificate of all HSMs.</summary>
    /// <param name="mandate">Permission for this change. Null while the cluster is being initialized and has no admin yet.</param>
    /// <param name="certificate">PEM.</param>
    /// <param name="customerCa">PEM of the CA that signed it.</param>
    /// <param name="nextKey">The cluster's next key, if the certificate is for that key. It then replaces the present key.</param>
    /// <param name="cancel">Cancels the change.</param>
    public async ValueTask<Outcome> ReplaceCertificateAsync(
        Mandate? mandate,
        string certificate,
        string customerCa,
        ReadOnlyMemory<byte>? nextKey,
        CancellationToken cancel
    ) =>
        await _committer
            .TryAsync(
                mandate ?? new Mandate(_ => _state.Users.IsActive ? Refusals.AdminsDecide : null),
                _ =>
                {
                    ClusterCertificate present = _membership.Certificate!;
                    if (nextKey is not { } next)
                    {
                        return Proposal.Write(
                            Outcome.Ok,
                            Change.Put(CertificateRecord.Path, CertificateRecord.Write(present with { Certificate = certificate, CustomerCa = customerCa }))
                        );
                    }

                    return _membership.NextKey is { } kept && kept.SealedKey.Span.SequenceEqual(next.Span)
                        ? Proposal.Write(
                            Outcome.Ok,
                            [
                                Change.Put(CertificateRecord.Path, CertificateRecord.Write(new ClusterCertificate(next, certificate, customerCa))),
                                Change.Delete(NextKeyRecord.Path),
                            ]
                        )
                        : Proposal.Refuse<Outcome>(Refusals.HsmsChanged);
                },
                cancel
            )
            .ConfigureAwait(false);

    /// <summary>
    /// Admits an HSM. Admins must approve this, unless the setting auto-join is on. An HSM that is already a member can be admitted again,
    /// so that an interrupted joining can continue.
    /// </summary>
    /// <param name="wanted">The HSM. Its identity must be verified.</param>
    /// <param name="words">The admins' credentials.</param>
    /// <param name="cancel">Cancels the request.</param>
    public async ValueTask<Outcome> AdmitAsync(Member wanted, IReadOnlyList<AdminWord> words, CancellationToken cancel)
    {
        string identity = Convert.ToHexStringLower(SHA256.HashData(wanted.IdentityKey.Span));
        Outcome<Mandate> allowed = await PermitAsync(words, isSilent: true, $"admit {wanted.Hsm} with the identity {identity} to {_options.Cluster}", cancel)
            .ConfigureAwait(false);
        Outcome done = !allowed.IsOk
            ? allowed.Cause
            : await DecideAsync(
                    allowed.Value,
                    _ =>
                        Judge(wanted) is { } refusal ? Proposal.Refuse<Outcome>(refusal)
                        : _membership.Members.ContainsKey(wanted.Hsm) ? Proposal.Refuse(Outcome.Ok)
                        : Proposal.Write(Outcome.Ok, Put(wanted)),
                    cancel
                )
                .ConfigureAwait(false);
        await RecordAsync(AuditOperation.AdmitHsm, wanted.Hsm, words, done).ConfigureAwait(false);
        return done;
    }

    /// <summary>
    /// Agrees to the removal of another HSM. This is the first step of a removal; after it, the other HSM may destroy its keys. Admins must
    /// approve this, unless the setting auto-join is on. This HSM then stays in the cluster, even if it was to be removed too. So if
    /// several removals run at the same time, there is always one HSM that keeps the cluster's keys.
    /// </summary>
    /// <param name="hsm">Id of the HSM to remove.</param>
    /// <param name="words">The admins' credentials.</param>
    /// <param name="cancel">Cancels the request.</param>
    public async ValueTask<Outcome> ReleaseAsync(string hsm, IReadOnlyList<AdminWord> words, CancellationToken cancel)
    {
        if (IsGone(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = await PermitAsync(words, isSilent: true, Withdrawal(hsm), cancel).ConfigureAwait(false);
        Outcome done = !allowed.IsOk
            ? allowed.Cause
            : await DecideAsync(
                    allowed.Value,
                    view =>
                        JudgeLeaving(view, hsm) is { } refusal ? Proposal.Refuse<Outcome>(refusal) : Proposal.Write(Outcome.Ok, [Leaving(hsm), .. Stay(view)]),
                    cancel
                )
                .ConfigureAwait(false);
        await RecordAsync(AuditOperation.WithdrawHsm, $"{hsm} may leave", words, done).ConfigureAwait(false);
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
            )
            .ConfigureAwait(false);
        return done.IsOk ? staying : done.Cause;
    }

    /// <summary>States that this HSM has destroyed nothing after <see cref="LeaveAsync"/>. Other HSMs can rely on it again.</summary>
    public async ValueTask<Outcome> StayAsync(CancellationToken cancel) =>
        await DecideAsync(Nobody, view => Stay(view) is { Length: > 0 } changes ? Proposal.Write(Outcome.Ok, changes) : Proposal.Refuse(Outcome.Ok), cancel)
            .ConfigureAwait(false);

    /// <summary>
    /// Removes an HSM from the cluster. Admins must approve this. If the setting auto-join is on, no approval is needed for an HSM that has
    /// proved that it was erased, because it has already lost its keys. An HSM that was already removed can be removed again, so that an
    /// interrupted removal can continue.
    /// </summary>
    /// <param name="hsm">Id of the HSM to remove.</param>
    /// <param name="words">The admins' credentials.</param>
    /// <param name="key">The key of a new epoch for all other HSMs; null if the HSM has proved that it was erased.</param>
    /// <param name="cancel">Cancels the request.</param>
    public async ValueTask<Outcome> WithdrawAsync(string hsm, IReadOnlyList<AdminWord> words, EpochKey? key, CancellationToken cancel)
    {
        if (IsGone(hsm))
        {
            return Outcome.Ok;
        }

        Outcome<Mandate> allowed = !_membership.Members.TryGetValue(hsm, out Member? member)
            ? Refusals.HsmUnknown
            : await PermitAsync(words, isSilent: key is null, Withdrawal(hsm), cancel).ConfigureAwait(false);
        Outcome done = allowed.WithoutValue();
        if (allowed.IsOk)
        {
            var withdrawn = new WithdrawnRecord(WithdrawnRecord.PathOf(member!.IdentityKey), hsm, _options.Clock.GetUtcNow(), IsErased: key is null);
            done = await DecideAsync(
                    allowed.Value,
                    view =>
                        JudgeLeaving(view, hsm) is { } refusal && (key is not null || refusal != Refusals.LastHolder) ? Proposal.Refuse<Outcome>(refusal)
                        : key is not null && !key.Envelopes.Keys.ToHashSet().SetEquals(_membership.Members.Keys.Where(other => other != hsm))
                            ? Proposal.Refuse<Outcome>(Refusals.HsmsChanged)
                        : Proposal.Write(
                            Outcome.Ok,
                            [
                                Change.Delete(MemberRecord.PathOf(hsm)),
                                .. view.Version(KmsRecords.PathOfHolder(hsm)) is null ? [] : (Change[])[Change.Delete(KmsRecords.PathOfHolder(hsm))],
                                Change.Put(withdrawn.Path, withdrawn.Write()),
                                .. Stay(view),
                                .. RaiseForm(Others(hsm)),
                                .. key is null ? [] : (Change[])[Put(key, view.Position.Epoch), .. DropNextKey()],
                            ]
                        ),
                    cancel
                )
                .ConfigureAwait(false);
        }

        await RecordAsync(AuditOperation.WithdrawHsm, hsm, words, done).ConfigureAwait(false);
        if (done.IsOk && key is not null)
        {
            await SealUnderNewEpochAsync().ConfigureAwait(false);
        }

        return done;
    }

    // Writes the cluster's record without changes. The commit creates a head that is encrypted under the key of the new epoch.
    private async ValueTask SealUnderNewEpochAsync()
    {
        CommitResult<bool> begun = await _committer
            .CommitAsync(_ => Proposal.Write(true, Change.Put(BirthRecord.Path, _state.Cluster!.Write())))
            .ConfigureAwait(false);
        Require(begun);
        await _journal.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {begun.Position.Epoch}").ConfigureAwait(false);
    }

    private Cause? Judge(Member wanted)
    {
        if (_membership.IsWithdrawn(wanted.IdentityKey))
        {
            return Refusals.HsmWithdrawn;
        }

        if (_membership.Members.TryGetValue(wanted.Hsm, out Member? known))
        {
            return known.IdentityKey.Span.SequenceEqual(wanted.IdentityKey.Span) && known.WrappingKey.Span.SequenceEqual(wanted.WrappingKey.Span)
                ? null
                : Refusals.HsmIdTaken;
        }

        return _membership.Members.Values.Any(other => other.IdentityKey.Span.SequenceEqual(wanted.IdentityKey.Span)) ? Refusals.HsmIdTaken
            : _membership.Members.Count >= MaxMembers ? Refusals.TooManyHsms
            : wanted.RecordForm < _membership.WrittenForm ? Refusals.HsmTooOld
            : null;
    }

    // Whether an HSM is already removed. Then an interrupted removal only has to delete its files.
    private bool IsGone(string hsm) => !_membership.Members.ContainsKey(hsm) && _membership.IsWithdrawn(hsm);

    // Reads the latest state before the decision. A refusal writes nothing, so the store would not notice that it is based on outdated
    // data.
    private async ValueTask<Outcome> DecideAsync(Mandate mandate, Func<ISealedView, Proposal<Outcome>> change, CancellationToken cancel) =>
        await _committer.TryLookAsync(cancel).ConfigureAwait(false) is { IsOk: false } away
            ? away
            : await _committer.TryAsync(mandate, change, cancel).ConfigureAwait(false);

    private string Withdrawal(string hsm) => $"withdraw {hsm} from {_options.Cluster}";

    // Checks the admins' approvals. Needs none if they are optional and the setting auto-join is on.
    private async ValueTask<Outcome<Mandate>> PermitAsync(IReadOnlyList<AdminWord> words, bool isSilent, string statement, CancellationToken cancel) =>
        isSilent && words.Count == 0 && _state.Settings.AutoJoin
            ? new Mandate(view =>
            {
                view.Version(ClusterSettings.Path);
                return _state.Settings.AutoJoin ? null : Refusals.AdminsDecide;
            })
            : await _words.ProveAsync(words, statement, cancel).ConfigureAwait(false);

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

        return !_membership.Members.ContainsKey(hsm) ? Refusals.HsmUnknown
            : !_membership.Members.ContainsKey(_options.Hsm) || !Staying(hsm).Any() ? Refusals.LastHsm
            : !Staying(hsm).Any(HasTokenKeys) ? Refusals.LastHolder
            : null;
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

    private Change[] Stay(ISealedView view) =>
        _membership.Members.TryGetValue(_options.Hsm, out Member? own) && WithdrawnRecord.PathOf(own.IdentityKey) is var path && view.Version(path) is not null
            ? [Change.Delete(path)]
            : [];

    private async ValueTask RecordAsync(AuditOperation operation, string hsm, IReadOnlyList<AdminWord> words, Outcome done)
    {
        string by = words.Count == 0 ? "auto-join" : string.Join(", ", words.Select(word => _state.Users.NameForAudit(word.Name, Role.Admin) ?? "?"));
        await _journal.RecordAsync(operation, $"{hsm}, by {by}", done.Rv).ConfigureAwait(false);
    }

    private IEnumerable<Member> Others(string hsm) => _membership.Members.Values.Where(member => member.Hsm != hsm);

    // When all members can read a newer record format, the next commit states that it will be written from then on. HSMs with older
    // programs are then refused.
    private Change[] RaiseForm(IEnumerable<Member> members) =>
        members.Min(member => member.RecordForm) is var common && common > _membership.WrittenForm
            ? [Change.Put(FormRecord.Path, new FormRecord(common).Write())]
            : [];

    // Deletes the next TLS key, because an HSM that left without being erased also knows it.
    private Change[] DropNextKey() => _membership.NextKey is null ? [] : [Change.Delete(NextKeyRecord.Path)];

    private static Change Put(Member member) => Change.Put(MemberRecord.PathOf(member.Hsm), MemberRecord.Write(member));

    private static Change Put(EpochKey key, ulong sealedUnder) =>
        Change.Put(EpochRecord.PathOf(key.Epoch), EpochRecord.Write(key)) with
        {
            Epoch = sealedUnder,
        };

    private static void Require(CommitResult<bool> result)
    {
        if (result.Status == ChangeStatus.Unknown)
        {
            throw new StoreException("the store did not confirm the change to the cluster's HSMs");
        }
    }
}
