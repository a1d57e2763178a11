using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authentication;

/// <summary>C_Login, C_Logout, C_SetPIN and tickets.</summary>
internal sealed partial class LoginService(
    Logins logins,
    Accounts accounts,
    PasswordCheck passwords,
    LoginThrottle throttle,
    LoginAttempts attempts,
    UserTable users,
    QuorumGate gate,
    Tickets tickets,
    Clock clock
)
{
    /// <summary>Logs an instance in with "user:password".</summary>
    /// <param name="request">The number of the request in its instance. A repeated request has the same number. 0: it has none.</param>
    public async ValueTask<Outcome<Ticket>> LoginAsync(
        CallingInstance caller,
        LoginType type,
        ReadOnlyMemory<byte> pin,
        ulong request,
        CancellationToken cancel
    )
    {
        if (!Enum.IsDefined(type))
        {
            return Refusals.UserTypeWrong;
        }

        if (!users.IsActive)
        {
            return Refusals.NotActive;
        }

        await caller.LoginGate.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(caller.LoginGate);
        if (type == LoginType.ContextSpecific)
        {
            return await ConfirmAnyUseAsync(caller, pin, request, cancel);
        }

        Role role = type == LoginType.SecurityOfficer ? Role.Admin : Role.CryptoUser;
        ulong requestNumber = type == LoginType.UnattendedUser ? LoginAttempts.OfAnyInstance : request;
        return await AuthenticateAndLogInAsync(caller, role, pin, SecondFactor.NotShown, requestNumber, cancel);
    }

    /// <summary>C_Logout. It does not wait for other requests, so a login in progress takes effect after it.</summary>
    public Outcome Logout(CallingInstance caller)
    {
        if (logins.Current(caller) is null)
        {
            return Refusals.NotLoggedIn;
        }

        logins.LogOut(caller);
        return Outcome.Ok;
    }

    public Outcome<Ticket> RenewTicket(CallingInstance caller) =>
        logins.Current(caller) is { } login ? tickets.Issue(caller.Instance, login) : Refusals.NotLoggedIn;

    /// <summary>Accepts a ticket on a new connection.</summary>
    /// <returns>Success if the instance is logged in now; else why the ticket is no longer valid.</returns>
    public Outcome PresentTicket(CallingInstance caller, ReadOnlySpan<byte> ticket)
    {
        Outcome<Login> login = tickets.Accept(caller.Instance, ticket);
        if (!login.IsOk)
        {
            return login.WithoutValue();
        }

        if (logins.Current(caller) is not { } current)
        {
            return logins.Resume(caller, login.Value);
        }

        return current.User == login.Value.User ? Outcome.Ok : Refusals.OtherLoggedIn;
    }

    /// <summary>
    /// C_SetPIN. Changes the password of the logged-in user. If nobody is logged in, it changes the password of the crypto-user that the
    /// old PIN names (PKCS#11 3.2, 5.5.9: R/W public sessions).
    /// This instance stays logged in. All other logins of the user end.
    /// </summary>
    /// <returns>Null if this request is a repetition, and its first attempt has already changed the password.</returns>
    public async ValueTask<Outcome?> SetPinAsync(
        CallingInstance caller,
        ReadOnlyMemory<byte> oldPin,
        ReadOnlyMemory<byte> newPin,
        ulong request,
        CancellationToken cancel
    )
    {
        await caller.LoginGate.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(caller.LoginGate);
        ulong changeNumber = TagOfPinChange(caller, request, oldPin, newPin);
        if (logins.HasChangedPin(caller, changeNumber))
        {
            return null;
        }

        Outcome changed = await SetOwnPinAsync(caller, oldPin, newPin, request, cancel);

        // Another HSM may have finished the first attempt meanwhile.
        bool wasChangedElsewhere = !changed.IsOk && logins.HasChangedPin(caller, changeNumber);
        return wasChangedElsewhere ? default(Outcome?) : changed;
    }

    // Identifies a PIN change by its request and both PINs, to recognise a repetition. 0 if the request has no number.
    private ulong TagOfPinChange(CallingInstance caller, ulong request, ReadOnlyMemory<byte> oldPin, ReadOnlyMemory<byte> newPin) =>
        attempts.TagOf(caller.Instance, request, "old", oldPin.Span) ^ attempts.TagOf(caller.Instance, request, "new", newPin.Span);

    private async ValueTask<Outcome> SetOwnPinAsync(
        CallingInstance caller,
        ReadOnlyMemory<byte> oldPin,
        ReadOnlyMemory<byte> newPin,
        ulong request,
        CancellationToken cancel
    )
    {
        if (logins.Current(caller) is not { } login)
        {
            return await SetPinWithoutLoginAsync(caller, oldPin, newPin, request, cancel);
        }

        Outcome<ReadOnlyMemory<byte>> oldPassword = ExtractPassword(oldPin, login);
        Outcome<ReadOnlyMemory<byte>> newPassword = ExtractPassword(newPin, login);
        if (!oldPassword.IsOk || !newPassword.IsOk)
        {
            return (oldPassword.Cause ?? newPassword.Cause)!;
        }

        Outcome<UserRecord> proven = await AuthenticateAsync(caller, login.Role, login.Name, oldPassword.Value, SecondFactor.NotAsked, request, cancel);
        if (!proven.IsOk)
        {
            return proven.WithoutValue();
        }

        // These records let HSMs recognise a repetition of this request.
        DoneRequest[] BuildRecords(ulong generation) => logins.RecordsOfPinChange(caller, TagOfPinChange(caller, request, oldPin, newPin), login, generation);
        Outcome<UserRecord> changed = await gate.RunAsync(
            caller,
            login.Role == Role.Admin ? Permission.ChangePasswords : Permission.ChangeOwnPassword,
            mandate =>
                accounts.ChangePasswordAsync(mandate, login.Name, login.Role, newPassword.Value, KeyServices.None, keeps: login, cancel, records: BuildRecords),
            NamedOperation.OnPassword(login.Name, login.Role, KeyServices.None)
        );

        // Move the login to the new password. TryLogIn does nothing if the caller has logged out meanwhile.
        if (changed.IsOk)
        {
            Logins.TryLogIn(caller, logins.Create(login.User, login.Name, login.Role, changed.Value.Generation), before: login);
        }

        return changed.WithoutValue();
    }

    private async ValueTask<Outcome> SetPinWithoutLoginAsync(
        CallingInstance caller,
        ReadOnlyMemory<byte> oldPin,
        ReadOnlyMemory<byte> newPin,
        ulong request,
        CancellationToken cancel
    )
    {
        if (!users.IsActive)
        {
            return Refusals.NotActive;
        }

        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = users.SplitPin(oldPin, Role.CryptoUser);
        if (!split.IsOk)
        {
            return split.WithoutValue();
        }

        (string name, ReadOnlyMemory<byte> password) = split.Value;
        Outcome<UserRecord> proven = await AuthenticateAsync(caller, Role.CryptoUser, name, password, SecondFactor.NotShown, request, cancel);
        if (!proven.IsOk)
        {
            return proven.WithoutValue();
        }

        var login = logins.Create(proven.Value.Id, proven.Value.Name, Role.CryptoUser, proven.Value.Generation);
        if (Permissions.Check(login, Permission.ChangeOwnPassword) is { IsOk: false } forbidden)
        {
            return forbidden;
        }

        Outcome<ReadOnlyMemory<byte>> newPassword = ExtractPassword(newPin, login);
        if (!newPassword.IsOk)
        {
            return newPassword.Cause;
        }

        Outcome<UserRecord> changed = await accounts.ChangePasswordAsync(
            gate.Admit(login),
            login.Name,
            login.Role,
            newPassword.Value,
            KeyServices.None,
            keeps: null,
            cancel,
            records: generation => logins.RecordsOfPinChange(caller, TagOfPinChange(caller, request, oldPin, newPin), login: null, generation)
        );
        return changed.WithoutValue();
    }

    // Accepts "user:password" of this user, or only the password, which can't contain a colon.
    private static Outcome<ReadOnlyMemory<byte>> ExtractPassword(ReadOnlyMemory<byte> pin, Login login)
    {
        if (!pin.Span.Contains((byte)':'))
        {
            return pin;
        }

        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = UserNames.SplitPin(pin);
        return split.IsOk && split.Value.Name == login.Name ? split.Value.Password : Refusals.PinForm;
    }

    private ValueTask<Outcome<UserRecord>> AuthenticateAsync(
        CallingInstance caller,
        Role role,
        string name,
        ReadOnlyMemory<byte> password,
        SecondFactor factor,
        ulong request,
        CancellationToken cancel
    )
    {
        string path = UserRecord.PathOf(role, name);
        ulong attempt = attempts.TagOf(caller.Instance, request, path, password.Span);
        return throttle.RunAttemptAsync(
            caller.Address,
            path,
            attempt,
            () => passwords.AuthenticateAsync(role, name, password, factor, attempt, cancel),
            cancel
        );
    }

    private async ValueTask<Outcome<Ticket>> AuthenticateAndLogInAsync(
        CallingInstance caller,
        Role role,
        ReadOnlyMemory<byte> pin,
        SecondFactor factor,
        ulong request,
        CancellationToken cancel
    )
    {
        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = users.SplitPin(pin, role);
        if (!split.IsOk)
        {
            return split.Cause;
        }

        role = users.RoleOfLogin(role, split.Value.Name);
        if (logins.Current(caller) is { } current)
        {
            return current.Role == role && current.Name == split.Value.Name ? Refusals.AlreadyLoggedIn : Refusals.OtherLoggedIn;
        }

        if (role == Role.Admin && caller.Sessions.Keys.Any(session => !session.IsReadWrite))
        {
            return Refusals.ReadOnlySessionsOpen;
        }

        Outcome<UserRecord> user = await AuthenticateAsync(caller, role, split.Value.Name, split.Value.Password, factor, request, cancel);
        if (!user.IsOk)
        {
            return user.Cause;
        }

        var login = logins.Create(user.Value.Id, user.Value.Name, role, user.Value.Generation);
        return Logins.TryLogIn(caller, login) ? tickets.Issue(caller.Instance, login) : (Outcome<Ticket>)Refusals.OtherLoggedIn;
    }

    /// <summary>Checks the PIN again to permit one operation of a session (CKU_CONTEXT_SPECIFIC).</summary>
    /// <param name="use">The use of the operation; null: the next single call (C_UnwrapKey and similar functions).</param>
    public async ValueTask<Outcome> ConfirmAsync(
        CallingInstance caller,
        Session session,
        Use? use,
        ObjectHandle key,
        ReadOnlyMemory<byte> pin,
        ulong request,
        CancellationToken cancel
    )
    {
        await caller.LoginGate.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(caller.LoginGate);
        Outcome<Login> proven = await RecheckPasswordAsync(caller, pin, request, cancel);
        if (proven.IsOk && use is { } begunUse)
        {
            session.ContextLogins.Grant(begunUse, key);
        }
        else if (proven.IsOk)
        {
            caller.GrantContextLogin(ofAnyKind: false);
        }

        return proven.WithoutValue();
    }

    // Like ConfirmAsync, for a Login that does not say which operation it confirms. The .NET client of 0.11.0 offers that.
    private async ValueTask<Outcome<Ticket>> ConfirmAnyUseAsync(CallingInstance caller, ReadOnlyMemory<byte> pin, ulong request, CancellationToken cancel)
    {
        Outcome<Login> proven = await RecheckPasswordAsync(caller, pin, request, cancel);
        if (!proven.IsOk)
        {
            return proven.Cause;
        }

        caller.GrantContextLogin(ofAnyKind: true);
        return tickets.Issue(caller.Instance, proven.Value);
    }

    private async ValueTask<Outcome<Login>> RecheckPasswordAsync(CallingInstance caller, ReadOnlyMemory<byte> pin, ulong request, CancellationToken cancel)
    {
        if (logins.Current(caller) is not { } login)
        {
            return Refusals.NotLoggedIn;
        }

        Outcome<ReadOnlyMemory<byte>> password = ExtractPassword(pin, login);
        if (!password.IsOk)
        {
            return password.Cause;
        }

        Outcome<UserRecord> user = await AuthenticateAsync(caller, login.Role, login.Name, password.Value, SecondFactor.NotAsked, request, cancel);
        return user.IsOk ? login : user.Cause;
    }
}
