using Strongroom.Audit;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Settings;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>
/// The HSMs of the cluster, its certificate and its cluster keys. They are records in the store, so every HSM gets them. This class decides
/// who can join. The caller must verify the identity of an HSM.
/// </summary>
public sealed partial class MembershipRequests
{
    // For changes that an HSM makes to its own record, which need no permission.
    private static readonly Mandate NoPermissionNeeded = new(_ => null);

    private readonly ModuleOptions _options;
    private readonly ClusterView _state;
    private readonly MembershipView _membership;
    private readonly Committer _committer;
    private readonly AdminCredentials _credentials;
    private readonly Journal _journal;

    internal MembershipRequests(ModuleOptions options, ClusterView state, Committer committer, AdminCredentials adminCredentials, Journal journal)
    {
        _options = options;
        _state = state;
        _membership = state.Membership;
        _committer = committer;
        _credentials = adminCredentials;
        _journal = journal;
    }

    /// <summary>Raised after the members or the certificate have changed, on the thread that applies commits.</summary>
    public event Action Changed
    {
        add => _membership.Changed += value;
        remove => _membership.Changed -= value;
    }

    /// <summary>The HSMs by id. Empty until the first HSM has written its record.</summary>
    public IReadOnlyList<Member> Members => [.. _membership.Members.Values.OrderBy(member => member.Hsm, StringComparer.Ordinal)];

    /// <summary>
    /// HSMs that were removed from the cluster without proof that they were erased, with the time of their removal. They may still have the
    /// keys of that time.
    /// </summary>
    public IReadOnlyList<(string Hsm, DateTimeOffset At)> Unerased => [.. _membership.Unerased.Select(lost => (lost.Hsm, lost.At)).OrderBy(lost => lost.At)];

    /// <summary>The newest record format that the cluster writes. All its HSMs can read it.</summary>
    public int WrittenForm => _membership.WrittenForm;

    /// <summary>Writes the first member and the cluster's certificate, if there are none.</summary>
    public async ValueTask WriteFirstMemberAsync(Member first, ClusterCertificate certificate)
    {
        ThrowIfUnconfirmed(await _committer.CommitAsync(Propose));

        Proposal<bool> Propose(ISealedView view)
        {
            if (_membership.Certificate is not null)
            {
                return Proposal.Refuse(true); // succeeds without writing
            }

            Change[] member = _membership.Members.IsEmpty ? [Put(first), .. RaiseForm([first])] : [];
            return Proposal.Write(true, [Put(certificate), .. member]);
        }
    }

    /// <summary>Writes the present address of a member, and the newest record format that its program can read.</summary>
    public async ValueTask UpdateMemberAsync(string hsm, string address, int port) =>
        ThrowIfUnconfirmed(
            await _committer.CommitAsync(view =>
            {
                view.DependOnAll(MemberRecord.Prefix); // The format must not rise in a commit that also admits an HSM.
                if (!_membership.Members.TryGetValue(hsm, out Member? existing))
                {
                    return Proposal.Refuse(true); // not a member, so nothing is written
                }

                Member updated = existing with { Address = address, Port = port, RecordForm = Member.NewestForm };
                Change[] member = existing == updated ? [] : [Put(updated)];
                Change[] changes = [.. member, .. RaiseForm([updated, .. MembersExcept(hsm)])];
                return Proposal.Write(true, changes);
            })
        );

    /// <summary>
    /// Admits an HSM. Admins must approve this, unless the setting auto-join is on. An HSM that is already a member can be admitted again,
    /// so that an interrupted joining can continue.
    /// </summary>
    /// <param name="wanted">The HSM. Its identity must be verified.</param>
    public async ValueTask<Outcome> AdmitAsync(Member wanted, IReadOnlyList<AdminCredential> credentials, CancellationToken cancel)
    {
        string operationText = OperationTexts.AdmitHsm(wanted.Hsm, wanted.IdentityKey.Span, _options.Cluster);
        bool isNew = !_membership.Members.ContainsKey(wanted.Hsm);
        Outcome<Mandate> allowed = await PermitAsync(credentials, allowsAutoJoin: true, operationText, isFinal: isNew, cancel);
        Outcome done = allowed.IsOk ? await CatchUpAndCommitAsync(allowed.Value, view => ProposeAdmission(view, wanted), cancel) : allowed.Cause;
        await LogChangeAsync(AuditOperation.AdmitHsm, wanted.Hsm, credentials, done);
        return done;
    }

    private Proposal<Outcome> ProposeAdmission(ISealedView view, Member wanted)
    {
        view.Version(FormRecord.Path); // makes the change depend on the record format
        if (RefuseAdmission(wanted) is { } refusal)
        {
            return Proposal.Refuse<Outcome>(refusal);
        }

        bool isMember = _membership.Members.ContainsKey(wanted.Hsm); // Then it succeeds without writing.
        return isMember ? Proposal.Refuse(Outcome.Ok) : Proposal.Write(Outcome.Ok, Put(wanted));
    }

    private Cause? RefuseAdmission(Member wanted)
    {
        if (_membership.IsWithdrawn(wanted.IdentityKey))
        {
            return Refusals.HsmWithdrawn;
        }

        if (_membership.Members.TryGetValue(wanted.Hsm, out Member? existing))
        {
            bool hasSameKeys =
                existing.IdentityKey.Span.SequenceEqual(wanted.IdentityKey.Span) && existing.WrappingKey.Span.SequenceEqual(wanted.WrappingKey.Span);
            return hasSameKeys ? null : Refusals.HsmIdTaken;
        }

        if (_membership.Members.Values.Any(other => other.IdentityKey.Span.SequenceEqual(wanted.IdentityKey.Span)))
        {
            return Refusals.HsmIdTaken;
        }

        if (_membership.Members.Count >= ClusterLimits.MaxHsms)
        {
            return Refusals.TooManyHsms;
        }

        return wanted.RecordForm < _membership.WrittenForm ? Refusals.HsmTooOld : null;
    }

    // Applies other HSMs' commits before it commits the change. A refusal writes nothing, so the store would not notice
    // if it were based on outdated data.
    private async ValueTask<Outcome> CatchUpAndCommitAsync(Mandate mandate, Func<ISealedView, Proposal<Outcome>> change, CancellationToken cancel) =>
        (await _committer.TryCatchUpAsync(cancel)).Cause ?? await _committer.TryAsync(mandate, change, cancel);

    // Checks the admins' credentials. With allowsAutoJoin, the setting auto-join can replace missing credentials.
    private async ValueTask<Outcome<Mandate>> PermitAsync(
        IReadOnlyList<AdminCredential> credentials,
        bool allowsAutoJoin,
        string statement,
        bool isFinal,
        CancellationToken cancel
    )
    {
        bool usesAutoJoin = allowsAutoJoin && credentials.Count == 0 && _state.Settings.AutoJoin;
        if (!usesAutoJoin)
        {
            return await _credentials.ProveAsync(credentials, statement, cancel, isFinal);
        }

        return new Mandate(view =>
        {
            view.Version(ClusterSettings.Path); // makes the change depend on the settings
            return _state.Settings.AutoJoin ? null : Refusals.AdminsDecide;
        });
    }

    private async ValueTask LogChangeAsync(AuditOperation operation, string hsm, IReadOnlyList<AdminCredential> credentials, Outcome done)
    {
        string by = credentials.Count == 0 ? "auto-join" : _credentials.NamesForAudit(credentials, done.IsOk);
        await _journal.RecordAsync(operation, $"{hsm}, by {by}", done.Rv);
    }

    private IEnumerable<Member> MembersExcept(string hsm) => _membership.Members.Values.Where(member => member.Hsm != hsm);

    private Change[] RaiseForm(IEnumerable<Member> members) => FormRecord.RaiseIfAllCanRead(members, _membership.WrittenForm);

    private static Change Put(Member member) => Change.Put(MemberRecord.PathOf(member.Hsm), MemberRecord.Write(member));

    private static Change Put(ClusterCertificate certificate) => Change.Put(CertificateRecord.Path, CertificateRecord.Write(certificate));

    private static void ThrowIfUnconfirmed(CommitResult<bool> result)
    {
        if (result.Status == ChangeStatus.Unknown)
        {
            throw new StoreException("the store did not confirm the change to the cluster's HSMs");
        }
    }
}
