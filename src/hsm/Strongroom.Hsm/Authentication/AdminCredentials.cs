using System.Text;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Checks approvals of several admins in one request. Each admin gives a password and, if one is registered, a second factor. A wrong
/// password counts like a wrong password of a login.
/// </summary>
internal sealed class AdminCredentials(PasswordCheck passwords, ClusterView state, ApprovalRequests requests, Journal journal)
{
    private readonly ApprovalEvents _events = new(journal, state.Users);

    // A refusal quotes the text that a second factor must sign, and has at most 1024 bytes.
    private const int MaxQuotedLength = 920;

    /// <summary>Permits a statement if the cluster's quorum of admins approves it, or else opens a request.</summary>
    /// <param name="credentials">The admins' credentials. A single nameless one means: use an approval request.</param>
    /// <param name="statement">The statement in one line. A second factor signs its SHA-256.</param>
    /// <param name="isFinal">False for a step that must not use up the approval, such as a preparation.</param>
    /// <param name="isRenewal">If true, passwords always count, because approvers may be unable to connect.</param>
    public async ValueTask<Outcome<Mandate>> ProveAsync(
        IReadOnlyList<AdminCredential> credentials,
        string statement,
        CancellationToken cancel,
        bool isFinal = true,
        bool isRenewal = false
    )
    {
        if (StandsForRequest(credentials))
        {
            return await PermitOrOpenRequestAsync(statement, isFinal, tooFew: null, cancel);
        }

        Outcome<UserRecord[]> admins = await AuthenticateAsync(credentials, statement, cancel);
        if (!admins.IsOk)
        {
            return admins.Cause;
        }

        if (!isRenewal && credentials.Count > 0 && !PasswordsMayApprove(QuorumService.Cluster))
        {
            return await PermitOrOpenRequestAsync(statement, isFinal, tooFew: null, cancel); // Passwords don't count here.
        }

        if (RefuseTooFew(admins.Value.Length, QuorumService.Cluster) is { } tooFew)
        {
            return credentials.Count == 0 ? tooFew : await PermitOrOpenRequestAsync(statement, isFinal, tooFew, cancel);
        }

        foreach (UserRecord admin in admins.Value)
        {
            await _events.LogPasswordApprovalAsync(admin, statement);
        }

        Mandate ofAdmins = CreateMandate(admins.Value, QuorumService.Cluster);
        return new Mandate(ofAdmins.FindRefusal, use: view => isFinal ? requests.EndRequestsFor(view, statement) : []);
    }

    /// <summary>Whether passwords count as approvals. They always count if one admin is enough.</summary>
    public bool PasswordsMayApprove(QuorumService service) => state.Settings.PasswordApprovals || state.Quorum.ApprovalsFor(service) < 2;

    /// <summary>Checks all credentials, and returns each admin once. A wrong one is logged as a failed login.</summary>
    /// <param name="statement">A second factor signs its SHA-256.</param>
    public async ValueTask<Outcome<UserRecord[]>> AuthenticateAsync(IEnumerable<AdminCredential> credentials, string statement, CancellationToken cancel)
    {
        statement = OperationTexts.Shorten(statement, MaxQuotedLength);
        byte[] statementHash = SignerKey.HashToSign(Encoding.UTF8.GetBytes(statement));
        var admins = new Dictionary<UserId, UserRecord>();
        foreach (AdminCredential credential in credentials)
        {
            Outcome<string> name = UserNames.Normalize(credential.Name);
            if (!name.IsOk)
            {
                await journal.RecordPasswordCheckAsync(admin: null, Refusals.NoSuchAdmin.Rv);
                return Refusals.NoSuchAdmin;
            }

            SecondFactor factor = credential.Signature.IsEmpty ? SecondFactor.NotShown : SecondFactor.Of(statementHash, credential.Signature);
            Outcome<UserRecord> proven = await passwords.AuthenticateAsync(Role.Admin, name.Value, credential.Password, factor, attempt: 0, cancel);
            if (proven.Cause == Refusals.MfaNeeded)
            {
                return AdminRefusals.SecondFactorMissing(name.Value, statement);
            }

            if (!proven.IsOk)
            {
                await journal.RecordPasswordCheckAsync(state.Users.NameForAudit(name.Value, Role.Admin), proven.Rv);
                return WithAdminName(name.Value, proven.Cause);
            }

            admins[proven.Value.Id] = proven.Value;
        }

        return admins.Values.ToArray();
    }

    /// <summary>Returns a permission that recounts the admins at commit time, as they may have changed since.</summary>
    public Mandate CreateMandate(UserRecord[] admins, QuorumService service) =>
        new(view =>
        {
            view.Version(QuorumRecord.Path);
            foreach (UserRecord admin in admins)
            {
                view.Version(admin.Path);
            }

            return RefuseTooFew(admins.Count(IsUnchanged), service);
        });

    /// <summary>Returns the admins' names for the audit log. An unknown name is not logged, because it may be a mistyped password.</summary>
    /// <param name="isDone">Whether the operation was permitted. If by too few admins, "request" is added.</param>
    public string NamesForAudit(IReadOnlyList<AdminCredential> credentials, bool isDone)
    {
        if (StandsForRequest(credentials))
        {
            return "request";
        }

        string[] names = [.. credentials.Select(credential => state.Users.NameForAudit(credential.Name, Role.Admin) ?? "?").Distinct()];
        bool usedRequest = isDone && names.Length < state.Quorum.Cluster;
        return string.Join(", ", usedRequest ? names.Append("request") : names);
    }

    // One credential without a name means: use the approvals of a request instead of passwords.
    private static bool StandsForRequest(IReadOnlyList<AdminCredential> credentials) => credentials is [{ Name: "" }];

    // Adds an existing admin's name, which is public. An unknown name is left out: it may be a mistyped password.
    private Cause WithAdminName(string admin, Cause refusal)
    {
        bool isAboutPassword = refusal.Rv is Rv.PinIncorrect or Rv.PinLocked;
        bool namesAdmin = isAboutPassword && state.Users.Find(Role.Admin, admin) is not null;
        return namesAdmin ? AdminRefusals.NameAdmin(admin, refusal) : refusal;
    }

    private bool IsUnchanged(UserRecord admin) =>
        state.Users.Find(admin.Id) is { Locked: false } current && current.Role == admin.Role && current.Generation == admin.Generation;

    // Permits a statement whose request is approved, or else opens that request and refuses for now.
    // If the caller has sent too few passwords, tooFew is the refusal that says so. Otherwise it is null.
    private async ValueTask<Outcome<Mandate>> PermitOrOpenRequestAsync(string statement, bool isFinal, Cause? tooFew, CancellationToken cancel)
    {
        // Approvers of a request would see only the shortened text. So such a statement needs passwords.
        if (OperationTexts.IsShortened(statement))
        {
            Cause refusal = AdminRefusals.TooFew(state.Quorum.ApprovalsFor(QuorumService.Cluster));
            return refusal with { Text = $"{refusal.Text}, with their passwords, because the text is too long for a request" };
        }

        if (requests.Permit(statement, QuorumService.Cluster, isFinal) is { } permitted)
        {
            return permitted;
        }

        Outcome<RequestInfo> opened = await requests.OpenPartsAsync(statement, QuorumService.Cluster, cancel);
        if (!opened.IsOk)
        {
            bool lacksRoom = opened.Rv == Rv.DeviceMemory;
            return lacksRoom || tooFew is null ? opened.Cause : tooFew;
        }

        Cause requestPending = AdminRefusals.RequestWaits(opened.Value.Number, opened.Value.Operations, opened.Value.Missing, statement);
        return tooFew is null ? requestPending : tooFew with { Text = $"{tooFew.Text}: {requestPending.Text}", Code = requestPending.Code };
    }

    private Cause? RefuseTooFew(int admins, QuorumService service) =>
        admins >= state.Quorum.ApprovalsFor(service) ? null : AdminRefusals.TooFew(state.Quorum.ApprovalsFor(service));
}
