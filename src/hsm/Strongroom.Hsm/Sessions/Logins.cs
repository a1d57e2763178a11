using Strongroom.Hsm.Time;

namespace Strongroom.Hsm.Sessions;

/// <summary>Manages the logins of all instances, and decides when a login ends.</summary>
internal sealed class Logins(ClusterView state, Clock clock, Action<ObjectHandle> forgetKey, Action<string> notice)
{
    /// <summary>Returns an instance's valid login, or null. A login that has become invalid is ended here.</summary>
    public Login? Current(CallingInstance caller)
    {
        if (caller.Login is not { } login)
        {
            return null;
        }

        if (WhyInvalid(login) is not { } cause)
        {
            return login;
        }

        if (ContinueAfterPinChange(caller, login) is { } next)
        {
            caller.TryReplaceLogin(login, next);
            return Current(caller); // reads it again, because another thread may have replaced it first
        }

        if (caller.TryReplaceLogin(login, after: null))
        {
            RecordEnd(caller, login, cause);
            ClearPrivateState(caller);
        }

        return null;
    }

    /// <summary>Returns the login of a user who has just given the password.</summary>
    public Login Create(UserId user, string name, Role role, ulong generation) =>
        new(user, name, role, generation, clock.Now) { Epoch = LoginCutoff.ReadEpoch(state) };

    public bool IsValid(Login login) => WhyInvalid(login) is null;

    /// <summary>
    /// Returns why a login is no longer valid, or null if it is valid. Locking a user does not end the user's logins. Otherwise anyone
    /// could stop a server by sending five wrong passwords.
    /// </summary>
    public Cause? WhyInvalid(Login login)
    {
        if (state.Users.Find(login.User) is not { } user)
        {
            return Refusals.LoginOfDeletedUser;
        }

        // After a password change, the former password can stay valid for a time. So can the logins that used it.
        if (!login.MatchesCredentials(user) && FormerPassword.FindValid(user, state, clock.Wall)?.Generation != login.Generation)
        {
            return Refusals.LoginOfOldPassword;
        }

        if (login.Epoch < LoginCutoff.ReadEpoch(state))
        {
            return Refusals.LoginEndedByAdmins;
        }

        bool isTooOld = state.Settings.LoginAge is { } maxAge && AgeOf(login) >= maxAge;
        return isTooOld ? Refusals.LoginTooOld : null;
    }

    /// <summary>Returns the time since the user gave the password.</summary>
    public TimeSpan AgeOf(Login login) => clock.Now.Since(login.PasswordGiven);

    /// <summary>Returns why the ticket of a login is refused, or null. A locked user can't use a ticket.</summary>
    public Cause? WhyNotResumed(Login login) => WhyInvalid(login) ?? (state.Users.Find(login.User) is { Locked: true } ? Refusals.LoginOfLockedUser : null);

    /// <summary>Logs an instance in with the login of a ticket, if it is still valid.</summary>
    public Outcome Resume(CallingInstance caller, Login login)
    {
        login = ContinueAfterPinChange(caller, login) ?? login;
        if (WhyNotResumed(login) is { } cause)
        {
            RecordEnd(caller, login, cause);
            return cause;
        }

        bool isLoggedIn = TryLogIn(caller, login) || caller.Login?.User == login.User;
        return isLoggedIn ? Outcome.Ok : Refusals.OtherLoggedIn;
    }

    /// <summary>Returns what ended the instance's last login; null if it was a logout, or if there was no login.</summary>
    /// <remarks>The stored cause can be outdated: the first step of deleting a user looks like a password change.</remarks>
    public Cause? WhatEnded(CallingInstance caller) => caller.Ended is { } ended ? WhyInvalid(ended.Login) ?? ended.Cause : null;

    /// <summary>Logs an instance in, unless its login has changed meanwhile.</summary>
    /// <param name="before">The login to replace; null if nobody is logged in.</param>
    /// <returns>False if another thread has logged in or out. Then nothing has changed.</returns>
    public static bool TryLogIn(CallingInstance caller, Login login, Login? before = null)
    {
        if (!caller.TryReplaceLogin(before, login))
        {
            return false;
        }

        caller.Ended = null;
        return true;
    }

    /// <summary>Logs out. Only private session objects and open operations end (PKCS#11 3.2, C_Logout).</summary>
    public void LogOut(CallingInstance caller)
    {
        caller.Login = null;
        ClearPrivateState(caller);
    }

    /// <summary>Whether this request has changed a PIN in the last ten minutes, at any HSM.</summary>
    public bool HasChangedPin(CallingInstance caller, ulong request) =>
        request != 0 && state.Recent.TryGet(new CreationId(caller.Instance, CreationNumber.OfChange(request)), out _);

    /// <summary>Returns the records of a C_SetPIN. The first detects a repetition. The second keeps the login valid.</summary>
    /// <param name="request">0 if the client does not repeat the request.</param>
    /// <param name="generation">The generation of the new credentials. It is stored in the records' handle field.</param>
    public DoneRequest[] RecordsOfPinChange(CallingInstance caller, ulong request, Login? login, ulong generation)
    {
        if (request == 0)
        {
            return [];
        }

        var done = new DoneRequest(new CreationId(caller.Instance, CreationNumber.OfChange(request)), new ObjectHandle(generation), clock.Wall);
        return login is null ? [done] : [done, done with { Request = new CreationId(caller.Instance, CreationNumber.OfGeneration(login.Generation)) }];
    }

    // Returns the login with its new credentials if this instance has changed the user's PIN, else null.
    // This keeps the login valid when an HSM fails after it changes the PIN, but before it issues a new ticket.
    private Login? ContinueAfterPinChange(CallingInstance caller, Login login)
    {
        if (!state.Recent.TryGet(new CreationId(caller.Instance, CreationNumber.OfGeneration(login.Generation)), out RecentCreations.Result change))
        {
            return null;
        }

        ulong newGeneration = change.First.Value; // RecordsOfPinChange stores the generation in the handle field.
        var next = new Login(login.User, login.Name, login.Role, newGeneration, login.PasswordGiven) { Epoch = login.Epoch };
        return IsValid(next) ? next : null;
    }

    // Remembers why a login ended. Logs each cause only once, although every connection of the instance runs into it.
    private void RecordEnd(CallingInstance caller, Login login, Cause cause)
    {
        bool isNew = caller.Ended?.Cause != cause;
        caller.Ended = new EndedLogin(login, cause);
        if (isNew)
        {
            notice($"{RoleNames.Of(login.Role)} {login.Name}, from {caller.Address}: {cause}");
        }
    }

    private void ClearPrivateState(CallingInstance caller)
    {
        caller.EndContextLogin();
        caller.Replies.ForgetSecrets();
        foreach (Session session in caller.Sessions.Values)
        {
            session.DropAll();
        }

        caller.Objects.RemoveWhere(item => item.Has(ObjectFlags.Private), forgetKey);
    }
}
