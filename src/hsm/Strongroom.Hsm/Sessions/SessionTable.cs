namespace Strongroom.Hsm.Sessions;

/// <summary>Opens and closes sessions. After a restart, an unknown session is reopened at its first use.</summary>
internal sealed class SessionTable(Logins logins, Action<ObjectHandle> forgetKey)
{
    public Outcome<Session> GetOrOpen(CallingInstance caller, SessionId id)
    {
        if (caller.Sessions.TryGetValue(id, out Session? session))
        {
            return session;
        }

        const int LowestId = 2; // The lowest bit marks a read-write session. The other bits are a positive number.
        if (id.Value < LowestId)
        {
            return Refusals.SessionUnknown;
        }

        if (!id.IsReadWrite && logins.Current(caller) is { Role: Role.Admin })
        {
            return Refusals.AdminLoggedIn;
        }

        if (caller.Sessions.Count >= SessionLimits.SessionsPerInstance || !caller.Budget.Sessions.TryAdd())
        {
            return Refusals.TooManySessions;
        }

        var opened = new Session(id, caller.Budget);
        if (caller.Sessions.TryAdd(id, opened))
        {
            return opened;
        }

        caller.Budget.Sessions.Subtract(); // Another thread has just opened the same session.
        return caller.Sessions.TryGetValue(id, out session) ? session : Refusals.SessionUnknown;
    }

    /// <summary>Ends a session and its operations, and deletes the session objects that it created. Closing an unknown session succeeds.</summary>
    public void Close(CallingInstance caller, SessionId id)
    {
        if (!caller.Sessions.TryRemove(id, out Session? session))
        {
            return;
        }

        caller.Budget.Sessions.Subtract();
        session.Dispose();
        caller.Objects.RemoveWhere(item => item.Session == id, forgetKey);
    }

    /// <summary>Ends all sessions of an instance, and its login.</summary>
    public void CloseAll(CallingInstance caller)
    {
        logins.LogOut(caller);
        foreach (SessionId id in caller.Sessions.Keys)
        {
            Close(caller, id);
        }
    }

    /// <summary>Deletes the whole state of an instance: sessions, operations, session objects and login.</summary>
    public void Clear(CallingInstance caller)
    {
        CloseAll(caller);
        caller.Replies.ForgetAll();
        caller.Objects.RemoveWhere(_ => true, forgetKey);
    }

    /// <summary>Returns the kept replies of a session, or of the instance if no session is given.</summary>
    /// <returns>Null if the session can't be opened.</returns>
    public KeptReplies? RepliesOf(CallingInstance caller, SessionId? id)
    {
        // Called for its side effect: if the login has become invalid, Current clears the replies that contain secrets.
        _ = logins.Current(caller);
        if (id is not { } sessionId)
        {
            return caller.Replies;
        }

        Outcome<Session> session = GetOrOpen(caller, sessionId);
        return session.IsOk ? session.Value.Replies : null;
    }

    public SessionState StateOf(CallingInstance caller, SessionId id) =>
        (logins.Current(caller)?.Role, id.IsReadWrite) switch
        {
            (Role.Admin or Role.Auditor, true) => SessionState.ReadWriteSo,
            (Role.CryptoUser or Role.ApplianceUser, true) => SessionState.ReadWriteUser,
            (Role.CryptoUser or Role.ApplianceUser, false) => SessionState.ReadOnlyUser,
            (_, true) => SessionState.ReadWritePublic,
            _ => SessionState.ReadOnlyPublic,
        };
}
