using Strongroom.Audit;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Requests;

/// <summary>Sessions, and the data that PKCS#11 needs about the token.</summary>
public sealed class SessionRequests
{
    private readonly ModuleOptions _options;
    private readonly ClusterView _state;
    private readonly Journal _journal;
    private readonly SessionTable _sessions;

    internal SessionRequests(ModuleOptions options, ClusterView state, Journal journal, SessionTable sessions)
    {
        _options = options;
        _state = state;
        _journal = journal;
        _sessions = sessions;
    }

    public TokenInfo GetTokenInfo(CallingInstance caller)
    {
        int readWrite = caller.Sessions.Keys.Count(session => session.IsReadWrite);
        TokenFlags flags =
            TokenFlags.Rng
            | TokenFlags.LoginRequired
            | TokenFlags.TokenInitialized
            | TokenFlags.DualCryptoOperations
            | (_state.Users.IsActive ? TokenFlags.UserPinInitialized : 0);

        // CK_TOKEN_INFO has space for 16 characters. Use the part of the id that differs between clusters.
        int afterPrefix = _options.Cluster.IndexOf('-', StringComparison.Ordinal) + 1;
        string id = _options.Cluster[afterPrefix..];
        string serial = id.Length > 16 ? id[..16] : id;
        int minNameAndColon = _state.Users.TakesShortPins ? 0 : "a:".Length;
        return new TokenInfo(
            Label: _state.TokenLabel ?? "hsm1",
            Model: "Strongroom",
            serial,
            (ulong)flags,
            SessionLimits.SessionsPerInstance,
            caller.Sessions.Count,
            readWrite,
            MinPin: minNameAndColon + _state.Users.MinPasswordLength,
            MaxPin: UserNames.MaxNameLength + 1 + UserNames.MaxPasswordLength,
            _options.Version,
            _options.Clock.GetUtcNow()
        );
    }

    public Outcome Open(CallingInstance caller, SessionId session)
    {
        Outcome opened = _sessions.GetOrOpen(caller, session).WithoutValue();
        _journal.LogSession(caller.Subject, AuditOperation.OpenSession, session, opened.Rv);
        return opened;
    }

    /// <summary>
    /// Ends a session and its operations, and deletes its session objects. This never logs out: after a restart, only the
    /// client knows whether a session is the last one.
    /// </summary>
    public Outcome Close(CallingInstance caller, SessionId session)
    {
        _sessions.Close(caller, session);
        _journal.LogSession(caller.Subject, AuditOperation.CloseSession, session, Rv.Ok);
        return Outcome.Ok;
    }

    public Outcome CloseAll(CallingInstance caller)
    {
        _sessions.CloseAll(caller);
        _journal.LogSession(caller.Subject, AuditOperation.CloseSession, default, Rv.Ok);
        return Outcome.Ok;
    }

    public Outcome<SessionState> GetState(CallingInstance caller, SessionId session)
    {
        Outcome<Session> open = _sessions.GetOrOpen(caller, session);
        return open.IsOk ? _sessions.StateOf(caller, session) : open.Cause;
    }

    /// <inheritdoc cref="SessionTable.RepliesOf"/>
    public KeptReplies? RepliesOf(CallingInstance caller, SessionId? session) => _sessions.RepliesOf(caller, session);
}
