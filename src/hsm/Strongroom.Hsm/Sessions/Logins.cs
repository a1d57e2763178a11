using Strongroom.Hsm.Time;

namespace Strongroom.Hsm.Sessions;

/// <summary>Manages the logins of all instances, and decides when a login ends.</summary>
internal sealed class Logins(ClusterView state, Clock clock, Action<ObjectHandle> forgetKey, Action<string> notice)
{
    /// <summary>Returns the login of an instance if it is still valid.</summary>
    public Login? Current(CallingInstance caller)
    {
        if (caller.Login is not { } login)
        {
            return null;
        }

        if (EndOf(login) is not { } cause)
        {
            return login;
        }

        if (caller.TryRemove(login))
        {
            Note(caller, login, cause);
            Clear(caller);
        }

        return null;
    }

    /// <summary>Returns the login of a user who has just given the password.</summary>
    public Login Create(UserId user, string name, Role role, ulong generation) =>
        new(user, name, role, generation, clock.Now) { Epoch = LoginCutoff.Of(state) };

    /// <summary>Whether a login is still valid.</summary>
    public bool IsGood(Login login) => EndOf(login) is null;

    /// <summary>
    /// Returns why a login is no longer valid, or null if it is valid. Locking a user does not end the user's logins. Otherwise anyone
    /// could stop a server by sending five wrong passwords.
    /// </summary>
    public Cause? EndOf(Login login) =>
        state.Users.Find(login.User) is not { } user ? Refusals.LoginOfDeletedUser
        : !login.IsOf(user) && FormerPassword.Of(user, state, clock.Wall)?.Generation != login.Generation ? Refusals.LoginOfOldPassword
        : login.Epoch < LoginCutoff.Of(state) ? Refusals.LoginEndedByAdmins
        : state.Settings.LoginAge is { } age && clock.Now.Since(login.PasswordGiven) >= age ? Refusals.LoginTooOld
        : null;

    /// <summary>Logs an instance in with the login of a ticket, if it is still valid. A locked user can't log in with a ticket.</summary>
    public Outcome Resume(CallingInstance caller, Login login)
    {
        Cause? cause = EndOf(login) ?? (state.Users.Find(login.User) is { Locked: true } ? Refusals.LoginOfLockedUser : null);
        if (cause is not null)
        {
            Note(caller, login, cause);
            return cause;
        }

        return Begin(caller, login) || caller.Login?.User == login.User ? Outcome.Ok : Refusals.OtherLoggedIn;
    }

    /// <summary>Returns what ended the instance's last login; null if it was a logout, or if there was no login.</summary>
    /// <remarks>The cause is determined again, because a user is deleted in two steps, and the first one looks like a changed password.</remarks>
    public Cause? WhatEnded(CallingInstance caller) => caller.Ended is { } ended ? EndOf(ended.Login) ?? ended.Cause : null;

    /// <summary>Logs an instance in, unless its login has changed meanwhile.</summary>
    /// <param name="login">The new login.</param>
    /// <param name="before">The login to replace; null if nobody is logged in.</param>
    /// <returns>False if another thread has logged in or out. Then nothing has changed.</returns>
    public static bool Begin(CallingInstance caller, Login login, Login? before = null)
    {
        if (!caller.TryReplace(before, login))
        {
            return false;
        }

        caller.Ended = null;
        return true;
    }

    /// <summary>
    /// Logs out. Private session objects and open operations are deleted. Public session objects and sessions stay (PKCS#11 3.2, C_Logout).
    /// </summary>
    public void End(CallingInstance caller)
    {
        caller.Login = null;
        Clear(caller);
    }

    // Every connection of an instance presents the same ticket, so log this only once.
    private void Note(CallingInstance caller, Login login, Cause cause)
    {
        bool isNew = caller.Ended?.Cause != cause;
        caller.Ended = new EndedLogin(login, cause);
        if (isNew)
        {
            notice($"{RoleNames.Of(login.Role)} {login.Name}, from {caller.Address}: {cause}");
        }
    }

    private void Clear(CallingInstance caller)
    {
        caller.EndContextLogin();
        foreach (Session session in caller.Sessions.Values)
        {
            session.DropAll();
        }

        foreach (HsmObject gone in caller.Objects.RemoveWhere(item => item.Has(ObjectFlags.Private)))
        {
            forgetKey(gone.Handle);
        }
    }
}
