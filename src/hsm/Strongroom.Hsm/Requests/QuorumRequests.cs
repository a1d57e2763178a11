using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>Approvals by several users (M of N).</summary>
public sealed class QuorumRequests
{
    private readonly ModuleOptions _options;
    private readonly ClusterView _state;
    private readonly Journal _journal;
    private readonly Logins _logins;
    private readonly Accounts _accounts;
    private readonly QuorumGate _gate;
    private readonly KeyRing _ring;
    private readonly QuorumTokens _tokens;
    private readonly QuorumKeeper _quorum;

    internal QuorumRequests(
        ModuleOptions options,
        ClusterView state,
        Journal journal,
        Logins logins,
        Accounts accounts,
        QuorumGate gate,
        KeyRing ring,
        QuorumTokens quorumTokens,
        QuorumKeeper quorum
    )
    {
        _options = options;
        _state = state;
        _journal = journal;
        _logins = logins;
        _accounts = accounts;
        _gate = gate;
        _ring = ring;
        _tokens = quorumTokens;
        _quorum = quorum;
    }

    /// <summary>How many approvals the admins' services need, and how long tokens are valid. No login needed.</summary>
    public QuorumSettings Settings => _state.Quorum;

    /// <summary>Generates a token for this login. A user can have only one for each of User, Quorum and Cluster.</summary>
    /// <param name="key">The key, for services that concern a key; else None.</param>
    /// <returns>The approval data. Its SHA-256 is the token, which the approvers sign.</returns>
    public Outcome<ReadOnlyMemory<byte>> GenerateToken(CallingInstance caller, QuorumService service, ObjectHandle key)
    {
        AuditSubject who = caller.Subject;
        Outcome<ReadOnlyMemory<byte>> done = service switch
        {
            QuorumService.KeyUsage or QuorumService.KeyManagement => _ring
                .FindForApproval(key, caller)
                .Then(found => _gate.GenerateToken(caller, service, found)),
            QuorumService.User or QuorumService.Quorum or QuorumService.Cluster => _gate.GenerateToken(caller, service, key: null),
            _ => Refusals.QuorumServiceWrong,
        };
        _journal.LogManagement(caller, Events.GetToken.Of(who, done.Rv, key, service.ToString()));
        return done;
    }

    /// <summary>Generates a token for one operation, which its approvers see before they sign.</summary>
    /// <returns>The approval data: its SHA-256 is the token.</returns>
    public Outcome<ReadOnlyMemory<byte>> GenerateToken(CallingInstance caller, NamedOperation operation)
    {
        AuditSubject who = caller.Subject;
        Outcome<ReadOnlyMemory<byte>> done = operation.Operation switch
        {
            ApprovedOperation.CreateUser
            or ApprovedOperation.DeleteUser
            or ApprovedOperation.ChangePassword
            or ApprovedOperation.DeleteKeyOwner
            or ApprovedOperation.ReplacePassword => GenerateUserToken(),
            ApprovedOperation.EnrolKmsServer
            or ApprovedOperation.WithdrawKmsServer
            or ApprovedOperation.RotateKmsKey
            or ApprovedOperation.ScheduleKmsRotation
            or ApprovedOperation.EnrolKeyPartner
            or ApprovedOperation.RotateClusterKey
            or ApprovedOperation.EndLogins
            or ApprovedOperation.ScheduleClusterRotation
            or ApprovedOperation.WithdrawKeyPartner => GenerateClusterToken(),
            _ => Refusals.QuorumServiceWrong,
        };
        string detail = done.IsOk ? $"{operation.Operation} {operation.SignedTarget}" : operation.Operation.ToString();
        _journal.LogManagement(caller, Events.GetToken.Of(who, done.Rv, ObjectHandle.None, detail));
        return done;

        Outcome<ReadOnlyMemory<byte>> GenerateUserToken() =>
            NormalizeUserOperation(operation) is { } normalized
                ? _gate.GenerateToken(caller, QuorumService.User, key: null, normalized)
                : Refusals.UserNameInvalid;

        Outcome<ReadOnlyMemory<byte>> GenerateClusterToken() =>
            Enrolments.IsValidName(operation.Target)
                ? _gate.GenerateToken(caller, QuorumService.Cluster, key: null, operation with { Role = Role.None })
                : Refusals.KmsServerName;
    }

    /// <summary>Submits the approvers' signatures over a token. Once there are enough, this login may do the operation once.</summary>
    public Outcome ApproveToken(CallingInstance caller, ReadOnlyMemory<byte> approvalData, IReadOnlyList<ApprovalSignature> signatures)
    {
        AuditSubject who = caller.Subject;
        ObjectHandle key = _gate.FindKeyOfToken(caller, approvalData.Span);
        Outcome<IReadOnlyList<string>> done = _gate.Approve(caller, approvalData, signatures);

        // Log one event for each known signer. Skip them if the caller has no login, so that it can't flood the log.
        int maxLogged = who.Role == Role.None ? 0 : ClusterLimits.MaxQuorumSignatures;
        IEnumerable<(string? Name, Role Role)> signers =
            from signature in signatures.Take(maxLogged)
            where Enum.IsDefined(signature.Role) && signature.Role != Role.None
            let name = _state.Users.NameForAudit(signature.User, signature.Role)
            where name is not null
            select (name, signature.Role);
        foreach ((string? name, Role role) in signers.Distinct().DefaultIfEmpty()) // Without signers, log one event.
        {
            _journal.LogManagement(caller, Events.ApproveToken.Of(who, done.Rv, key, name, role, done.IsOk ? $"by {name}" : null));
        }

        return done.WithoutValue();
    }

    public Outcome<IReadOnlyList<QuorumTokenInfo>> ListTokens(CallingInstance caller)
    {
        if (Permissions.Check(_logins.Current(caller), Permission.ListTokens) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        return _tokens.List().Select(entry => Describe(entry.Token, entry.Signers, entry.Left)).ToArray();

        QuorumTokenInfo Describe(QuorumToken token, int signers, TimeSpan left) =>
            new(token.Login.Name, token.Login.Role, token.Service, token.Key, CountRequiredApprovals(token), signers, left);
    }

    /// <summary>Deletes tokens. For admins.</summary>
    /// <param name="all">True: the tokens of all users. False: only the admin's own.</param>
    public Outcome DeleteTokens(CallingInstance caller, bool all) => DeleteAndLog(caller, all ? "all" : "own", admin => _tokens.Delete(all ? null : admin));

    /// <summary>Deletes one of the admin's own tokens, if it exists.</summary>
    public Outcome DeleteToken(CallingInstance caller, ReadOnlyMemory<byte> approvalData) =>
        DeleteAndLog(caller, "one", admin => _tokens.Delete(admin, Sha256Name.Of(approvalData.Span)));

    private Outcome DeleteAndLog(CallingInstance caller, string detail, Action<UserId> deleteTokens)
    {
        AuditSubject who = caller.Subject;
        Login? login = _logins.Current(caller);
        Outcome permitted = Permissions.Check(login, Permission.DeleteTokens);
        if (permitted.IsOk)
        {
            deleteTokens(login!.User);
        }

        _journal.LogManagement(caller, Events.DeleteToken.Of(who, permitted.Rv, detail));
        return permitted;
    }

    /// <summary>Sets how many approvals a service of the admins needs. With 1, one admin acts alone.</summary>
    public async ValueTask<Outcome> SetValueAsync(CallingInstance caller, QuorumService service, int value, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        string subject = service switch
        {
            QuorumService.User => "changes of users",
            QuorumService.Quorum => "changes of the quorum",
            QuorumService.Cluster => "changes of the cluster",
            _ => "changes of users, of the cluster and of the quorum",
        };
        string operationText = value == 1 ? $"let ONE admin make {subject}, without approvals" : $"require {value} approvals for {subject}";

        // Admins must not be asked to approve a change that will fail.
        Outcome done = _gate.CheckRole(caller, Permission.SetQuorumValues).Cause
            ?? await _quorum.RefuseValueAsync(service, value, cancel)
            ?? await _gate.RunAsync(
                caller,
                Permission.SetQuorumValues,
                mandate => _quorum.SetValueAsync(mandate, service, value, cancel),
                operationText: operationText
            );
        _journal.LogManagement(caller, Events.SetQuorum.Of(who, done.Rv, done.IsOk ? DescribeValue(service, value) : null));
        return done;
    }

    /// <summary>Sets the time limits of quorum tokens; null means no change.</summary>
    public async ValueTask<Outcome> SetTimeoutsAsync(CallingInstance caller, TimeSpan? generated, TimeSpan? approved, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome done = await _gate.RunAsync(caller, Permission.SetQuorumTimeouts, mandate => _quorum.SetTimeoutsAsync(mandate, generated, approved, cancel));
        string? detail = done.IsOk ? $"token timeouts {_state.Quorum.GeneratedFor.TotalSeconds} s, {_state.Quorum.ApprovedFor.TotalSeconds} s" : null;
        _journal.LogManagement(caller, Events.ChangeSetting.Of(who, done.Rv, detail));
        return done;
    }

    /// <summary>Starts the registration of a key for approvals.</summary>
    /// <returns>32 bytes. The user signs their SHA-256.</returns>
    public Outcome<ReadOnlyMemory<byte>> BeginKeyRegistration(CallingInstance caller)
    {
        Login? login = _logins.Current(caller);
        Outcome permitted = Permissions.Check(login, Permission.RegisterQuorumKey);
        return permitted.IsOk
            ? (ReadOnlyMemory<byte>)caller.Challenges.Generate(ChallengePurpose.QuorumKey, UserRecord.PathOf(login!.Role, login.Name), _options.BootClock.Now)
            : permitted.Cause;
    }

    /// <summary>Registers the user's own key for approvals, after <see cref="BeginKeyRegistration"/>.</summary>
    /// <param name="key">SubjectPublicKeyInfo.</param>
    /// <param name="signature">Over the SHA-256 of the challenge, by the new key.</param>
    public async ValueTask<Outcome> RegisterKeyAsync(
        CallingInstance caller,
        ReadOnlyMemory<byte> key,
        ReadOnlyMemory<byte> challenge,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel
    )
    {
        AuditSubject who = caller.Subject;
        Outcome done = await RegisterAsync();
        _journal.LogManagement(caller, Events.RegisterApprovalKey.Of(who, done.Rv, who.User, who.Role));
        return done;

        async ValueTask<Outcome> RegisterAsync()
        {
            Login? login = _logins.Current(caller);
            if (Permissions.Check(login, Permission.RegisterQuorumKey) is { IsOk: false } refusal)
            {
                return refusal;
            }

            if (!SignerKey.IsSupportedKey(key))
            {
                return Refusals.TokenKeyWrong;
            }

            byte[] signedHash = SignerKey.HashToSign(challenge.Span);
            string userPath = UserRecord.PathOf(login!.Role, login.Name);
            bool isChallengeValid = caller.Challenges.TryTake(ChallengePurpose.QuorumKey, userPath, challenge.Span, _options.BootClock.Now);
            if (!isChallengeValid || !SignerKey.Verify(key, signedHash, signature.Span))
            {
                return Refusals.ChallengeWrong;
            }

            if (login.Role != Role.Admin || _state.Settings.PasswordApprovals)
            {
                return await _accounts.RegisterQuorumKeyAsync(_gate.Admit(login), login, key, cancel);
            }

            // This cluster does not accept passwords as approvals. So an admin's password is not enough to register a key.
            string operationText = $"register the approval key with the SHA-256 {SignerKey.Fingerprint(key.Span)}";
            return await _gate.RunAsync(
                caller,
                Permission.ChangeMfa,
                mandate => _accounts.RegisterQuorumKeyAsync(mandate, login, key, cancel),
                operationText: operationText
            );
        }
    }

    // Normalizes the user's name in the target. Returns null if the target is invalid.
    // The target is "NAME NEW_OWNER" for DeleteKeyOwner, "NAME OVERLAP_SECONDS" for ReplacePassword, and else "NAME".
    private static NamedOperation? NormalizeUserOperation(NamedOperation operation)
    {
        string[] words = operation.Target.Split(' ');
        if (UserNames.Normalize(words[0]) is not { IsOk: true, Value: var user })
        {
            return null;
        }

        return (operation.Operation, words.Length) switch
        {
            (ApprovedOperation.DeleteKeyOwner, 2) when UserNames.Normalize(words[1]).IsOk => NamedOperation.OnKeyOwner(user, words[1]),
            (ApprovedOperation.ReplacePassword, 2) when ulong.TryParse(words[1], out ulong seconds) => NamedOperation.OnOverlap(user, seconds),
            (ApprovedOperation.DeleteKeyOwner or ApprovedOperation.ReplacePassword, _) => null,
            (_, 1) => operation with { Target = user },
            _ => null,
        };
    }

    private static string DescribeValue(QuorumService service, int value) =>
        service == QuorumService.OfAdmins ? $"User {value}, Quorum {value}, Cluster {value}" : $"{service} {value}";

    // Returns how many approvals a token needs, or 0 if its key was destroyed.
    private int CountRequiredApprovals(QuorumToken token)
    {
        HsmObject? key = _state.Objects.Find(token.Key);
        return key is null && token.Key != ObjectHandle.None ? 0 : _gate.GetRequiredApprovals(token.Service, key);
    }
}
