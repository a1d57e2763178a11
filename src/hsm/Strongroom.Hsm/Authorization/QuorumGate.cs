using Strongroom.Files;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Decides whether an operation has the approvals that it needs. It needs an approved token of the same login, for the same service and
/// key, or an approved request that names the admin and the operation. The signers are counted again, because users may have been deleted since.
/// </summary>
internal sealed class QuorumGate(ClusterView state, Logins logins, QuorumTokens tokens, ApprovalRequests requests)
{
    /// <summary>Checks the caller's role and, if the operation needs approvals, takes an approved token.</summary>
    /// <param name="operation">The operation and its target. If null, only tokens that name no operation fit.</param>
    public Outcome<Mandate> Admit(CallingInstance caller, Permission permission, NamedOperation? operation = null)
    {
        Login? login = logins.Current(caller);
        if (Permissions.CheckRole(login, permission) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (permission is Permission.ChangeOwnPassword or Permission.ChangeOwnMfa)
        {
            return Admit(login!);
        }

        QuorumService service = Permissions.ServiceOf(permission);
        Outcome passed = TakeApproval(caller, login, service, key: null, judgeOnly: false, out TakenApproval? approval, operation);
        if (passed.IsOk)
        {
            return new Mandate(view => RefuseAtCommit(view, login!, service, ObjectHandle.None, approval?.Token), cause => approval?.End(cause));
        }

        // No approved token fits. An approved request can still permit a named operation.
        if (operation is not { } named)
        {
            return passed.Cause;
        }

        Mandate? requested = requests.Permit(OperationTextOf(login!, named), service);
        return requested is null ? passed.Cause : BindToLogin(login!, requested);
    }

    /// <summary>Like <see cref="Admit(CallingInstance, Permission, NamedOperation?)"/>, but opens a request if approvals are missing.</summary>
    /// <param name="operationText">If operation is null, the request's text is "NAME may " and this text.</param>
    public async ValueTask<Outcome<Mandate>> AdmitAsync(CallingInstance caller, Permission permission, NamedOperation? operation, string? operationText)
    {
        Login? login = logins.Current(caller);
        Outcome<Mandate> admitted = Admit(caller, permission, operation);

        // Open a request only if nothing but approvals is missing, and the operation can be described.
        if (admitted.Cause != Refusals.QuorumNeeded || !Permissions.CheckRole(login, permission).IsOk || (operation is null && operationText is null))
        {
            return admitted;
        }

        if (operation is { } onUser && RefuseBadUserName(onUser) is { } fault)
        {
            return AdminRefusals.NotRequested(fault);
        }

        // Escape the text, because the caller chooses parts of it. A line feed would add an operation to the request.
        string text = OperationTexts.Escape(operation is { } named ? OperationTextOf(login!, named) : $"{login!.Name} may {operationText}");
        Outcome<Mandate> requested = await requests.PermitOrOpenAsync(
            text,
            Permissions.ServiceOf(permission),
            isFinal: true,
            CancellationToken.None,
            caller.Subject
        );
        if (requested.IsOk)
        {
            return BindToLogin(login!, requested.Value);
        }

        if (requested.Rv == Rv.FunctionRejected)
        {
            return AdminRefusals.Requested(requested.Cause);
        }

        // No request could be opened. Unless named approvals are required, the caller can still use a token.
        return state.Settings.NamedApprovals ? requested.Cause : admitted;
    }

    /// <summary>Checks only the caller's role, for an operation that must read its target before it can ask for approvals.</summary>
    public Outcome CheckRole(CallingInstance caller, Permission permission) => Permissions.CheckRole(logins.Current(caller), permission);

    /// <summary>Takes an approved token or request, if the operation needs approvals. Without either, it opens a request.</summary>
    /// <param name="operationText">Completes the sentence "ADMIN may".</param>
    /// <param name="isFinal">See <see cref="ApprovalRequests.Permit"/>.</param>
    public async ValueTask<Outcome<Mandate>> AdmitOrRequestAsync(
        CallingInstance caller,
        Permission permission,
        string operationText,
        bool isFinal,
        CancellationToken cancel
    )
    {
        Login? login = logins.Current(caller);
        Outcome<Mandate> admitted = Admit(caller, permission);
        if (admitted.Cause != Refusals.QuorumNeeded || !Permissions.CheckRole(login, permission).IsOk)
        {
            return admitted;
        }

        string text = $"{login!.Name} may {operationText}";
        QuorumService service = Permissions.ServiceOf(permission);
        Outcome<Mandate> requested = await requests.PermitOrOpenAsync(text, service, isFinal, cancel, caller.Subject);
        if (requested.IsOk)
        {
            return BindToLogin(login, requested.Value);
        }

        return requested.Rv == Rv.FunctionRejected
            ? new Cause(Rv.FunctionRejected, $"Quorum Failed: {requested.Cause.Text}", Code: requested.Cause.Code)
            : requested.Cause;
    }

    /// <summary>Takes the approvals for one change to a key. The user must already be allowed to make it.</summary>
    public Outcome<Mandate> Admit(CallingInstance caller, Login login, HsmObject key)
    {
        Outcome passed = TakeApproval(caller, login, QuorumService.KeyManagement, key, judgeOnly: false, out TakenApproval? approval);
        return passed.IsOk
            ? new Mandate(view => RefuseAtCommit(view, login, QuorumService.KeyManagement, key.Handle, approval?.Token), cause => approval?.End(cause))
            : passed.Cause;
    }

    /// <summary>Takes the admins' approval of a crypto user's operation, or opens a request. Even without a quorum, one admin must approve.</summary>
    /// <param name="operationText">Completes the sentence "USER may".</param>
    public async ValueTask<Outcome<Mandate>> AskAdminsAsync(CallingInstance caller, string operationText, CancellationToken cancel)
    {
        if (logins.Current(caller) is not { } login)
        {
            return Refusals.NotLoggedIn;
        }

        string text = $"the crypto-user {login.Name} may {operationText}";
        Outcome<Mandate> requested = await requests.PermitOrOpenAsync(text, QuorumService.Cluster, isFinal: true, cancel, caller.Subject);
        return !requested.IsOk && requested.Rv == Rv.FunctionRejected ? AdminRefusals.Requested(requested.Cause) : requested;
    }

    /// <summary>
    /// Returns the permission to change the user's own credentials, which needs no approvals. A login with a <see cref="FormerPassword"/> is refused.
    /// Otherwise the holder of a replaced password could keep the account, and lock out the holder of the new one.
    /// </summary>
    public Mandate Admit(Login proven) =>
        new(view => RefuseAtCommit(view, proven, QuorumService.None, ObjectHandle.None, token: null) ?? RefuseOwnChange(proven));

    /// <summary>Makes a change if the caller is permitted to, and reports the result to the approval that was taken for it.</summary>
    public async ValueTask<Outcome> RunAsync(
        CallingInstance caller,
        Permission permission,
        Func<Mandate, ValueTask<Outcome>> change,
        NamedOperation? operation = null,
        string? operationText = null
    )
    {
        Outcome<Mandate> permitted = await AdmitAsync(caller, permission, operation, operationText);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        Outcome done = await change(permitted.Value);
        permitted.Value.End(done.Cause);
        return done;
    }

    public async ValueTask<Outcome<T>> RunAsync<T>(
        CallingInstance caller,
        Permission permission,
        Func<Mandate, ValueTask<Outcome<T>>> change,
        NamedOperation? operation = null,
        string? operationText = null
    )
    {
        Outcome<Mandate> permitted = await AdmitAsync(caller, permission, operation, operationText);
        if (!permitted.IsOk)
        {
            return permitted.Cause;
        }

        Outcome<T> done = await change(permitted.Value);
        permitted.Value.End(done.Cause);
        return done;
    }

    /// <summary>Takes an approved token for an operation on a key, if the key needs approvals.</summary>
    /// <param name="key">Null for the admins' services.</param>
    /// <param name="judgeOnly">Only check: the operation does not start yet, so the token is not taken.</param>
    /// <param name="approval">The token that was taken; report the operation's end to it. Null if none was needed.</param>
    /// <param name="operation">The operation, for tokens that name one.</param>
    public Outcome TakeApproval(
        CallingInstance caller,
        Login? login,
        QuorumService service,
        HsmObject? key,
        bool judgeOnly,
        out TakenApproval? approval,
        NamedOperation? operation = null
    )
    {
        approval = null;
        int required = GetRequiredApprovals(service, key);
        return required < 2 ? Outcome.Ok : TakeToken(caller, login, service, key, operation, required, judgeOnly, out approval);
    }

    // Takes a token with enough valid signers. This method is separate from TakeApproval, so that a key without a
    // quorum does not allocate the closure at every use.
    private Outcome TakeToken(
        CallingInstance caller,
        Login? login,
        QuorumService service,
        HsmObject? key,
        NamedOperation? operation,
        int required,
        bool judgeOnly,
        out TakenApproval? approval
    )
    {
        ObjectHandle handle = key?.Handle ?? ObjectHandle.None;
        return tokens.TryTake(
            caller,
            login,
            service,
            handle,
            token => IsAccepted(token) && CountValidSigners(token, key) >= required,
            judgeOnly,
            out approval,
            operation
        )
            ? Outcome.Ok
            : Refusals.QuorumNeeded;
    }

    /// <summary>Generates a token for a service, or for one operation of it.</summary>
    /// <returns>The approval data. Approvers sign its SHA-256.</returns>
    public Outcome<ReadOnlyMemory<byte>> GenerateToken(CallingInstance caller, QuorumService service, HsmObject? key, NamedOperation? operation = null)
    {
        Login? login = logins.Current(caller);
        if (Permissions.Check(login, key is null ? Permission.GenerateAdminTokens : Permission.GenerateKeyTokens) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (GetRequiredApprovals(service, key) < 2)
        {
            return Refusals.QuorumOff;
        }

        if (key is null && IsRefusedAsUnnamed(operation))
        {
            return Refusals.UnnamedToken;
        }

        Outcome<QuorumToken> token = tokens.Issue(caller, login!, service, key?.Handle ?? ObjectHandle.None, state.Quorum.GeneratedFor, operation);
        return token.IsOk ? (ReadOnlyMemory<byte>)token.Value.ApprovalData : token.Cause;
    }

    /// <summary>Verifies signatures for a token. With enough different signers, it permits one operation.</summary>
    public Outcome<IReadOnlyList<string>> Approve(CallingInstance caller, ReadOnlyMemory<byte> approvalData, IReadOnlyList<ApprovalSignature> signatures)
    {
        if (logins.Current(caller) is not { } login)
        {
            return Refusals.NotLoggedIn;
        }

        if (tokens.Find(caller, login, approvalData.Span) is not { } token)
        {
            return Refusals.QuorumTokenUnknown;
        }

        HsmObject? key = null;
        if (token.Key != ObjectHandle.None && !state.Objects.TryGet(token.Key, out key))
        {
            return Refusals.KeyUnknown;
        }

        if (signatures.Count > ClusterLimits.MaxQuorumSignatures)
        {
            return Refusals.ApprovalWrong;
        }

        byte[] signedHash = SignerKey.HashToSign(approvalData.Span);
        var signers = new Dictionary<UserId, UserRecord>();
        foreach (ApprovalSignature signature in signatures)
        {
            if (
                UserNames.Normalize(signature.User) is not { IsOk: true, Value: var name }
                || state.Users.Find(signature.Role, name) is not { } user
                || !MayApprove(user, key)
            )
            {
                return Refusals.ApproverWrong;
            }

            if (!SignerKey.Verify(user.TokenKey, signedHash, signature.Signature.Span))
            {
                return Refusals.ApprovalWrong;
            }

            signers[user.Id] = user;
        }

        bool isEnough = signers.Count >= GetRequiredApprovals(token.Service, key);
        tokens.SetSigners(token, [.. signers.Values.Select(user => (user.Id, user.TokenKey))], isEnough, state.Quorum.ApprovedFor);
        return isEnough ? signers.Values.Select(user => user.Name).Order(StringComparer.Ordinal).ToArray() : Refusals.TooFewApprovals;
    }

    /// <summary>Returns the key that the caller's approval token is for. None if there is no such token.</summary>
    public ObjectHandle FindKeyOfToken(CallingInstance caller, ReadOnlySpan<byte> approvalData) =>
        (logins.Current(caller) is { } login ? tokens.Find(caller, login, approvalData)?.Key : null) ?? ObjectHandle.None;

    /// <summary>Returns the quorum value of a service. Below 2, no approvals are needed.</summary>
    public int GetRequiredApprovals(QuorumService service, HsmObject? key) =>
        service switch
        {
            QuorumService.None => 0,
            QuorumService.KeyUsage => key!.UseQuorum,
            QuorumService.KeyManagement => key!.HighestQuorum,
            _ => state.Quorum.ApprovalsFor(service),
        };

    private static string OperationTextOf(Login login, NamedOperation named) =>
        OperationTexts.Operation(login.Name, named.Operation.ToString(), (int)named.Role, named.SignedTarget);

    // Refuses an invalid user name, an unknown one, and a new user's name that is taken. A wrong name may be a
    // password that was typed in the wrong place, and anybody can list requests.
    private Cause? RefuseBadUserName(NamedOperation named)
    {
        if (named.Role == Role.None)
        {
            return null;
        }

        bool isNew = named.Operation == ApprovedOperation.CreateUser;
        // For an existing user, the target is the name followed by details of the change.
        Outcome<string> name = UserNames.Normalize(isNew ? named.Target : named.Target.Split(' ', ',')[0]);
        if (!name.IsOk)
        {
            return name.Cause;
        }

        return (isNew, state.Users.Find(named.Role, name.Value)) switch
        {
            (true, not null) => Refusals.UserExists,
            (false, null) => Refusals.UserUnknown,
            _ => null,
        };
    }

    // Settings can require an admin's token to name its operation. This rule does not apply to tokens for keys.
    private bool IsAccepted(QuorumToken token) => token.Key != ObjectHandle.None || !IsRefusedAsUnnamed(token.Operation);

    // With named approvals, a token must name its operation. To enrol a public key, it must also name that key.
    private bool IsRefusedAsUnnamed(NamedOperation? operation) => state.Settings.NamedApprovals && operation is null or { LacksKey: true };

    private Cause? RefuseOwnChange(Login proven)
    {
        UserRecord? user = state.Users.Find(proven.User);
        Cause? replaced = user is not null && proven.MatchesCredentials(user) ? null : Refusals.PasswordReplaced;

        // A locked user can still be logged in, and must not end the lock by setting a new password.
        return user is { Locked: true } ? Refusals.UserLocked : replaced;
    }

    // Returns a mandate that becomes invalid when the login ends, or when the approved request becomes invalid.
    private Mandate BindToLogin(Login login, Mandate requested) =>
        new(view => RefuseAtCommit(view, login, QuorumService.None, ObjectHandle.None, token: null) ?? requested.FindRefusal(view), use: requested.UseUp);

    // Checks at commit time that the login and the approvals are still valid. Each call of view.Version makes the
    // commit depend on that record, so a concurrent change of it can't go unnoticed.
    private Cause? RefuseAtCommit(ISealedView view, Login login, QuorumService service, ObjectHandle handle, QuorumToken? token)
    {
        view.Version(UserRecord.PathOf(login.Role, login.Name));
        if (!logins.IsValid(login))
        {
            return Refusals.LoginEnded;
        }

        if (service == QuorumService.None)
        {
            return null;
        }

        HsmObject? key = null;
        if (handle == ObjectHandle.None)
        {
            view.Version(QuorumRecord.Path);
            view.Version(ClusterSettings.Path);
        }
        else if (view.Version(ObjectRecord.PathOf(handle)) is null || !state.Objects.TryGet(handle, out key))
        {
            return null; // The key was destroyed, so the change itself will be refused.
        }

        foreach ((UserId signer, _) in token?.Signers ?? [])
        {
            _ = state.Users.Find(signer) is { } user ? view.Version(user.Path) : null; // depends on the signer's record
        }

        int required = GetRequiredApprovals(service, key); // Below 2, the caller needs no token.
        return required < 2 || (token is not null && IsAccepted(token) && CountValidSigners(token, key) >= required) ? null : Refusals.QuorumNeeded;
    }

    // Admins approve the admins' services. Operations with a key are approved by its owner and by those who share it.
    private static bool MayApprove(UserRecord user, HsmObject? key) =>
        user.Approves && (key is null ? user.Role == Role.Admin : key.Owner == user.Id || key.SharedWith.Contains(user.Id));

    private int CountValidSigners(QuorumToken token, HsmObject? key) =>
        token.Signers.Count(signer => state.Users.Find(signer.User) is { } user && MayApprove(user, key) && user.TokenKey.Span.SequenceEqual(signer.Key.Span));
}
