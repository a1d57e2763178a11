using System.Text;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Requests;

/// <summary>Instances of the client library, and their logins.</summary>
public sealed class LoginRequests
{
    private readonly ModuleOptions _options;
    private readonly UserTable _users;
    private readonly Journal _journal;
    private readonly Instances _instances;
    private readonly Logins _logins;
    private readonly LoginService _loginService;
    private readonly SessionTable _sessions;
    private long _loginsDone;
    private long _loginsRefused;

    internal LoginRequests(
        ModuleOptions options,
        ClusterView state,
        Journal journal,
        Instances instances,
        Logins logins,
        LoginService loginService,
        SessionTable sessions
    )
    {
        _options = options;
        _users = state.Users;
        _journal = journal;
        _instances = instances;
        _logins = logins;
        _loginService = loginService;
        _sessions = sessions;
    }

    /// <summary>
    /// Attaches an instance on a new connection. The instance proves its key with an Ed25519 signature, which covers the
    /// challenge and the ids of this cluster and HSM.
    /// </summary>
    /// <param name="challenge">The challenge that this HSM has generated for this connection; valid only once.</param>
    /// <param name="signature">64 bytes.</param>
    /// <param name="ticket">The ticket from an earlier login of the instance; empty if there is none.</param>
    /// <param name="address">The address of the client without the port, for the audit log.</param>
    public Outcome<Attachment> Attach(
        InstanceKey instance,
        ReadOnlySpan<byte> challenge,
        ReadOnlySpan<byte> signature,
        ReadOnlySpan<byte> ticket,
        string address = ""
    )
    {
        byte[] signedData =
        [
            .. "strongroom attach v1\0"u8,
            .. challenge,
            .. Encoding.UTF8.GetBytes(_options.Cluster),
            0,
            .. Encoding.UTF8.GetBytes(_options.Hsm),
        ];
        if (!Ed25519.Verify(instance.ToArray(), signedData, signature))
        {
            return Refusals.BadInstanceProof;
        }

        Outcome<CallingInstance> caller = _instances.Attach(instance);
        if (!caller.IsOk)
        {
            return caller.Cause;
        }

        caller.Value.Address = address;
        Outcome resumed = ticket.IsEmpty ? Outcome.Ok : Resume(caller.Value, ticket);
        return new Attachment(caller.Value, _logins.Current(caller.Value) is not null, resumed.Cause);
    }

    /// <summary>Reports that a connection of the instance has ended. After the last one, the instance's state is kept for a minute.</summary>
    /// <param name="isCutOff">True if the HSM closed the connection. Session objects then outlast that minute.</param>
    public void Detach(CallingInstance caller, bool isCutOff = false) => _instances.Detach(caller, isCutOff);

    /// <summary>C_Login with "user:password". The password hash takes tens of milliseconds by design.</summary>
    public ValueTask<Outcome<Ticket>> LoginAsync(CallingInstance caller, LoginType type, ReadOnlyMemory<byte> pin, CancellationToken cancel) =>
        LoginAsync(caller, type, pin, request: 0, cancel);

    /// <summary>C_Login for a request with a number.</summary>
    /// <param name="request">The number of the request in its instance. If a client does not get the answer, it repeats the request with
    /// the same number. A wrong password is then counted only once.</param>
    public async ValueTask<Outcome<Ticket>> LoginAsync(
        CallingInstance caller,
        LoginType type,
        ReadOnlyMemory<byte> pin,
        ulong request,
        CancellationToken cancel
    )
    {
        Outcome<Ticket> done = await _loginService.LoginAsync(caller, type, pin, request, cancel);
        LogLogin(caller, type, pin, done.Rv);
        return done;
    }

    /// <summary>C_Login with CKU_CONTEXT_SPECIFIC, for the operation that was started in a session.</summary>
    /// <param name="use">The use of the operation; null: the next single call (C_UnwrapKey and similar functions).</param>
    /// <param name="request">See <see cref="LoginAsync(CallingInstance, LoginType, ReadOnlyMemory{byte}, ulong, CancellationToken)"/>.</param>
    public async ValueTask<Outcome> ConfirmUseAsync(
        CallingInstance caller,
        SessionId session,
        Use? use,
        ObjectHandle key,
        ReadOnlyMemory<byte> pin,
        ulong request,
        CancellationToken cancel
    )
    {
        bool isUseUnknown = use is { } named && UseRules.Of(named) is null;
        Outcome<Session> open = isUseUnknown ? Refusals.UseUnknown : _sessions.GetOrOpen(caller, session);
        Outcome done = open.IsOk ? await _loginService.ConfirmAsync(caller, open.Value, use, key, pin, request, cancel) : open.WithoutValue();
        LogLogin(caller, LoginType.ContextSpecific, pin, done.Rv);
        return done;
    }

    /// <summary>Returns 32 bytes to sign for a login. It accepts any name, to hide which users exist.</summary>
    public Outcome<ReadOnlyMemory<byte>> BeginMfaLogin(CallingInstance caller, LoginType type, string name) => _loginService.BeginMfaLogin(caller, type, name);

    /// <summary>Logs in with "user:password" and a signature over a challenge of this instance.</summary>
    public async ValueTask<Outcome<Ticket>> LoginWithMfaAsync(
        CallingInstance caller,
        LoginType type,
        ReadOnlyMemory<byte> pin,
        ReadOnlyMemory<byte> challenge,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel
    )
    {
        Outcome<Ticket> done = await _loginService.LoginWithMfaAsync(caller, type, pin, challenge, signature, cancel);
        LogLogin(caller, type, pin, done.Rv);
        return done;
    }

    public Outcome Logout(CallingInstance caller)
    {
        AuditSubject who = caller.Subject;
        Outcome done = _loginService.Logout(caller);
        _journal.LogManagement(caller, Events.Logout.Of(who, done.Rv));
        return done;
    }

    public Outcome<Ticket> RenewTicket(CallingInstance caller) => _loginService.RenewTicket(caller);

    /// <summary>A Unix socket needs a login, because the HSM can't limit the kernel resources that its client uses.</summary>
    public Outcome MayUseLocalSocket(CallingInstance caller) => Permissions.Check(_logins.Current(caller), Permission.UseLocalSocket);

    /// <summary>Returns the refusal to show. "Not logged in" is replaced by the reason why the login ended.</summary>
    public Cause Explain(CallingInstance caller, Cause refusal)
    {
        bool lacksLogin = refusal == Refusals.NotLoggedIn || refusal == Refusals.LoginEnded;
        return lacksLogin && _logins.WhatEnded(caller) is { } ending ? ending : refusal;
    }

    /// <summary>C_SetPIN. Changes the logged-in user's own password. Other logins of the user end. This login needs a new ticket.</summary>
    /// <param name="request">The client's number for the request, used to detect a repetition. 0 if it has none.</param>
    public async ValueTask<Outcome> SetPinAsync(
        CallingInstance caller,
        SessionId session,
        ReadOnlyMemory<byte> oldPin,
        ReadOnlyMemory<byte> newPin,
        CancellationToken cancel,
        ulong request = 0
    )
    {
        AuditSubject who = caller.Subject;
        Outcome? result = session.IsReadWrite ? await _loginService.SetPinAsync(caller, oldPin, newPin, request, cancel) : (Outcome)Refusals.SessionReadOnly;
        if (result is not { } done) // Null means that an earlier attempt of this request has made the change.
        {
            return Outcome.Ok;
        }

        string? userOfPin = null; // without a login, the old PIN names the user
        if (who.User is "" && _users.SplitPin(oldPin, Role.CryptoUser) is { IsOk: true } split)
        {
            userOfPin = _users.NameForAudit(split.Value.Name, Role.CryptoUser);
        }

        string target = userOfPin ?? who.User;
        Role role = userOfPin is null ? who.Role : Role.CryptoUser;
        if (done.Rv is Rv.PinIncorrect or Rv.PinLocked)
        {
            _journal.LogManagement(caller, Events.Login.Of(who, done.Rv, target is "" ? null : target, role, Journal.PasswordCheck));
        }

        _journal.LogManagement(caller, Events.ChangePassword.Of(who, done.Rv, target, role, session: session));
        return done;
    }

    internal IEnumerable<Counter> ReadCounters() =>
        [
            new Counter("strongroom_logins_total{result=\"ok\"}", (ulong)Interlocked.Read(ref _loginsDone)),
            new Counter("strongroom_logins_total{result=\"refused\"}", (ulong)Interlocked.Read(ref _loginsRefused)),
        ];

    private Outcome Resume(CallingInstance caller, ReadOnlySpan<byte> ticket)
    {
        Outcome resumed = _loginService.PresentTicket(caller, ticket);
        _journal.LogSession(caller.Subject, AuditOperation.ResumeLogin, default, resumed.Rv);
        return resumed;
    }

    private void LogLogin(CallingInstance caller, LoginType type, ReadOnlyMemory<byte> pin, Rv result)
    {
        ref var counter = ref (result == Rv.Ok ? ref _loginsDone : ref _loginsRefused);
        Interlocked.Increment(ref counter);
        Role requestedRole = type == LoginType.SecurityOfficer ? Role.Admin : Role.CryptoUser;
        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = _users.SplitPin(pin, requestedRole);
        Role role = split.IsOk ? _users.RoleOfLogin(requestedRole, split.Value.Name) : requestedRole;
        bool pinNamesUser = split.IsOk && type != LoginType.ContextSpecific;
        string? user = pinNamesUser ? _users.NameForAudit(split.Value.Name, role) : null;
        _journal.LogManagement(caller, Events.Login.Of(caller.Subject, result, user, role));
    }
}
