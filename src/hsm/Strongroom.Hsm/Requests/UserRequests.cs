using System.Globalization;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>The cluster's users: their passwords and second factors.</summary>
public sealed class UserRequests
{
    private const int UsersPerPage = 256;

    private readonly UserTable _users;
    private readonly Journal _journal;
    private readonly SessionTable _sessions;
    private readonly Logins _logins;
    private readonly LoginService _loginService;
    private readonly Accounts _accounts;
    private readonly KeyHandover _handover;
    private readonly QuorumGate _gate;
    private readonly UserApprovals _approvals;

    internal UserRequests(
        ClusterView state,
        Journal journal,
        SessionTable sessions,
        Logins logins,
        LoginService loginService,
        Accounts accounts,
        KeyHandover handover,
        QuorumGate gate
    )
    {
        _users = state.Users;
        _journal = journal;
        _sessions = sessions;
        _logins = logins;
        _loginService = loginService;
        _accounts = accounts;
        _handover = handover;
        _gate = gate;
        _approvals = new(state);
    }

    /// <summary>Sets the first admin's password. This needs the one-time code that was shown when the cluster was created.</summary>
    public async ValueTask<Outcome> ActivateAsync(CallingInstance caller, ReadOnlyMemory<byte> code, ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        LogUser(caller, caller.Subject, Events.Activate, user: null, Role.None, await _accounts.ActivateAsync(code, password, cancel));

    public async ValueTask<Outcome> CreateAsync(CallingInstance caller, string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        Outcome done = await _gate.RunAsync(
            caller,
            Permission.CreateUsers,
            mandate => _accounts.CreateAsync(mandate, name, role, password, cancel),
            NamedOperation.OnUser(ApprovedOperation.CreateUser, name, role)
        );
        return LogUser(caller, who, Events.CreateUser, _users.NameForAudit(name, role), role, done);
    }

    /// <summary>Deletes a user. Refused while the user owns keys, and for the last admin who could log in.</summary>
    public async ValueTask<Outcome> DeleteAsync(CallingInstance caller, string name, Role role, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        string? auditName = _users.NameForAudit(name, role);
        Outcome done = await _gate.RunAsync(
            caller,
            Permission.DeleteUsers,
            mandate => _accounts.DeleteAsync(_approvals.DropWith(mandate, name, role), name, role, cancel),
            NamedOperation.OnUser(ApprovedOperation.DeleteUser, name, role)
        );
        return LogUser(caller, who, Events.DeleteUser, auditName, role, done);
    }

    /// <summary>Deletes a crypto-user and gives its keys and other objects to another one.</summary>
    /// <returns>How many objects the new owner got.</returns>
    public async ValueTask<Outcome<int>> DeleteAsync(CallingInstance caller, string name, string newOwner, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        string? auditName = _users.NameForAudit(name, Role.CryptoUser);
        string? newOwnerName = _users.NameForAudit(newOwner, Role.CryptoUser);
        Outcome<int> done = await _gate.RunAsync(
            caller,
            Permission.DeleteUsers,
            mandate => _handover.DeleteUserAsync(_approvals.DropWith(mandate, name, Role.CryptoUser), name, newOwner, cancel),
            NamedOperation.OnKeyOwner(name, newOwner)
        );
        bool wasUnauthorized = done.Rv is Rv.FunctionRejected or Rv.UserNotLoggedIn;
        if (!wasUnauthorized)
        {
            // Even after a failure, some objects may have the new owner.
            _journal.LogManagement(caller, Events.GiveKey.Of(who, done.Rv, ObjectHandle.None, newOwnerName, Role.CryptoUser));
        }

        var detail = done.IsOk ? string.Create(CultureInfo.InvariantCulture, $"{done.Value} objects to {newOwnerName}") : null;
        LogUser(caller, who, Events.DeleteUser, auditName, Role.CryptoUser, done.WithoutValue(), detail);
        return done;
    }

    /// <summary>Changes a password. For the user and for admins. Ends all logins of that user, including the caller's own, and unlocks the user.</summary>
    public ValueTask<Outcome> ChangePasswordAsync(CallingInstance caller, string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        ChangePasswordAsync(caller, name, role, password, KeyServices.None, cancel);

    /// <summary>Changes a password.</summary>
    /// <param name="withdrawn">The services for which the user's public key stops being valid.</param>
    public async ValueTask<Outcome> ChangePasswordAsync(
        CallingInstance caller,
        string name,
        Role role,
        ReadOnlyMemory<byte> password,
        KeyServices withdrawn,
        CancellationToken cancel
    )
    {
        AuditSubject who = caller.Subject;
        string? auditName = _users.NameForAudit(name, role);
        bool wasLocked = IsLocked(auditName, role);
        Login? login = _logins.Current(caller);
        bool isOwn = login?.Role == role && string.Equals(login.Name, name, StringComparison.OrdinalIgnoreCase);
        bool isSelfService = isOwn && role != Role.Admin; // admins need the quorum even for their own password
        Outcome<UserRecord> done = await _gate.RunAsync(
            caller,
            isSelfService ? Permission.ChangeOwnPassword : Permission.ChangePasswords,
            mandate => _accounts.ChangePasswordAsync(mandate, name, role, password, withdrawn, keeps: null, cancel),
            NamedOperation.OnPassword(name, role, withdrawn)
        );
        return LogPasswordChange(caller, who, auditName, role, wasLocked, done.WithoutValue(), NamedOperation.Describe(withdrawn));
    }

    /// <summary>Sets a crypto-user's password. The old one and its logins stay valid for overlapSeconds. For admins.</summary>
    public async ValueTask<Outcome> ReplacePasswordAsync(
        CallingInstance caller,
        string name,
        ReadOnlyMemory<byte> password,
        ulong overlapSeconds,
        CancellationToken cancel,
        ulong? toleranceSeconds = null
    )
    {
        AuditSubject who = caller.Subject;
        string? auditName = _users.NameForAudit(name, Role.CryptoUser);
        bool wasLocked = IsLocked(auditName, Role.CryptoUser);
        NamedOperation operation = NamedOperation.OnOverlap(name, overlapSeconds);
        Outcome<UserRecord> done = await _gate.RunAsync<UserRecord>(caller, Permission.ChangePasswords, Replace, operation);
        return LogPasswordChange(caller, who, auditName, Role.CryptoUser, wasLocked, done.WithoutValue(), $"with an overlap of {overlapSeconds} s");

        ValueTask<Outcome<UserRecord>> Replace(Mandate mandate)
        {
            if (overlapSeconds > FormerPassword.MaxOverlap.TotalSeconds)
            {
                return ValueTask.FromResult<Outcome<UserRecord>>(new Cause(Rv.ArgumentsBad, "an overlap can last at most 30 days"));
            }

            var overlap = TimeSpan.FromSeconds(overlapSeconds);
            return _accounts.ChangePasswordAsync(
                mandate,
                name,
                Role.CryptoUser,
                password,
                KeyServices.None,
                keeps: null,
                cancel,
                overlap,
                toleranceSeconds: toleranceSeconds
            );
        }
    }

    /// <summary>C_InitPIN with "user:password", for admins. Creates, or resets and unlocks, the crypto-user.</summary>
    public ValueTask<Outcome> InitPinAsync(CallingInstance caller, SessionId session, ReadOnlyMemory<byte> pin, CancellationToken cancel)
    {
        // First check the caller, so that callers who are not admins learn nothing about the PIN.
        Cause? refusal = _sessions.GetOrOpen(caller, session).Cause ?? Permissions.CheckRole(_logins.Current(caller), Permission.CreateUsers).Cause;
        if (refusal is not null)
        {
            return ValueTask.FromResult<Outcome>(refusal);
        }

        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = _users.SplitPin(pin, Role.CryptoUser);
        if (!split.IsOk)
        {
            return ValueTask.FromResult((Outcome)Refusals.NewPinForm);
        }

        (string name, ReadOnlyMemory<byte> password) = split.Value;
        return _users.Find(Role.CryptoUser, name) is null
            ? CreateAsync(caller, name, Role.CryptoUser, password, cancel)
            : ChangePasswordAsync(caller, name, Role.CryptoUser, password, cancel);
    }

    /// <summary>Returns a challenge of 32 bytes that a user signs to register a key as second factor. For the user and for admins.</summary>
    public Outcome<ReadOnlyMemory<byte>> BeginMfaRegistration(CallingInstance caller, string name, Role role) =>
        _loginService.BeginMfaRegistration(caller, name, role);

    /// <summary>Turns a second factor on or off, by its user or an admin. Ends the user's other logins.</summary>
    public async ValueTask<Outcome> ChangeMfaAsync(CallingInstance caller, string name, Role role, MfaChange change, CancellationToken cancel)
    {
        AuditSubject who = caller.Subject;
        string? auditName = _users.NameForAudit(name, role);
        Outcome done = await _loginService.ChangeMfaAsync(caller, name, role, change, cancel);
        string detail = change.Key is null ? "off" : "on";
        detail += change is { Key: not null, ChangeQuorum: true } ? ", also as approval key" : "";
        detail += change.Password is null ? "" : ", with a new password";
        return LogUser(caller, who, Events.ChangeMfa, auditName, role, done, detail);
    }

    /// <summary>Returns a page of the users, ordered by name and role.</summary>
    /// <param name="after">Empty, or the last name of the previous page. A page always contains all users with the same name.</param>
    public UserPage List(string after)
    {
        List<UserSummary> users =
        [
            .. _users
                .All.Where(user => string.CompareOrdinal(user.Name, after) > 0)
                .OrderBy(user => user.Name, StringComparer.Ordinal)
                .ThenBy(user => user.Role)
                .Select(user => new UserSummary(user.Name, user.Role, user.Locked, user.MultiFactor, user.Approves)),
        ];
        int count = Math.Min(users.Count, UsersPerPage);
        while (count < users.Count && count > 1 && users[count].Name == users[count - 1].Name)
        {
            count--; // Do not split the users with the same name between two pages.
        }

        return new UserPage(users.GetRange(0, count), count < users.Count);
    }

    private bool IsLocked(string? user, Role role) => user is not null && _users.Find(role, user) is { Locked: true };

    private Outcome LogPasswordChange(CallingInstance caller, AuditSubject who, string? user, Role role, bool wasLocked, Outcome done, string? detail)
    {
        LogUser(caller, who, Events.ChangePassword, user, role, done, detail);
        return done.IsOk && wasLocked ? LogUser(caller, who, Events.UnlockUser, user, role, done) : done;
    }

    private Outcome LogUser(CallingInstance caller, AuditSubject who, UserEvent kind, string? user, Role role, Outcome done, string? detail = null)
    {
        _journal.LogManagement(caller, kind.Of(who, done.Rv, user, role, detail));
        return done;
    }
}
