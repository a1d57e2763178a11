using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authentication;

// Multi-factor logins, which need a password and a signature.
internal sealed partial class LoginService
{
    /// <summary>Returns a challenge for a login of this user. It accepts any name, so that it does not reveal which users exist.</summary>
    public Outcome<ReadOnlyMemory<byte>> BeginMfaLogin(CallingInstance caller, LoginType type, string name)
    {
        Outcome<string> normalName = UserNames.Normalize(name);
        if (!normalName.IsOk)
        {
            return normalName.Cause;
        }

        if (RoleOf(type) is not { } role)
        {
            return Refusals.UserTypeWrong;
        }

        return (ReadOnlyMemory<byte>)caller.Challenges.Generate(ChallengePurpose.MfaLogin, UserRecord.PathOf(role, normalName.Value), clock.Now.SinceBoot);
    }

    /// <summary>Logs an instance in with "user:password" and a signature over one of its challenges.</summary>
    public async ValueTask<Outcome<Ticket>> LoginWithMfaAsync(
        CallingInstance caller,
        LoginType type,
        ReadOnlyMemory<byte> pin,
        ReadOnlyMemory<byte> challenge,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel
    )
    {
        if (RoleOf(type) is not { } role)
        {
            return Refusals.UserTypeWrong;
        }

        if (!users.IsActive)
        {
            return Refusals.NotActive;
        }

        Outcome<(string Name, ReadOnlyMemory<byte> Password)> split = UserNames.SplitPin(pin);
        if (!split.IsOk)
        {
            return split.Cause;
        }

        await caller.LoginGate.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(caller.LoginGate);

        // Taking the challenge uses it up, even if the login fails.
        string path = UserRecord.PathOf(role, split.Value.Name);
        TimeSpan now = clock.Now.SinceBoot;
        bool isChallengeValid = caller.Challenges.TryTake(ChallengePurpose.MfaLogin, path, challenge.Span, now);
        SecondFactor factor = SecondFactor.Of(isChallengeValid ? challenge : default, signature);
        return await AuthenticateAndLogInAsync(caller, role, pin, factor, request: 0, cancel);
    }

    /// <summary>Returns a challenge for registering a key as a user's second factor.</summary>
    public Outcome<ReadOnlyMemory<byte>> BeginMfaRegistration(CallingInstance caller, string name, Role role)
    {
        Login? login = logins.Current(caller);
        if (Permissions.CheckRole(login, PermissionToChangeMfa(login, name, role)) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (accounts.FindAdminOrCryptoUser(name, role) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        return (ReadOnlyMemory<byte>)caller.Challenges.Generate(ChallengePurpose.MfaKey, user.Path, clock.Now.SinceBoot);
    }

    /// <summary>Turns a second factor on or off. All logins of the user end, except for the caller's own.</summary>
    public async ValueTask<Outcome> ChangeMfaAsync(CallingInstance caller, string name, Role role, MfaChange change, CancellationToken cancel)
    {
        Login? login = logins.Current(caller);
        Permission permission = PermissionToChangeMfa(login, name, role);
        if (Permissions.CheckRole(login, permission) is { IsOk: false } refusal)
        {
            return refusal;
        }

        if (accounts.FindAdminOrCryptoUser(name, role) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (change.Key is { } key)
        {
            bool isChallengeValid = caller.Challenges.TryTake(ChallengePurpose.MfaKey, user.Path, change.Challenge.Span, clock.Now.SinceBoot);
            if (!SignerKey.IsSupportedKey(key))
            {
                return Refusals.TokenKeyWrong;
            }

            if (!isChallengeValid || !SignerKey.Verify(key, change.Challenge.Span, change.Signature.Span))
            {
                return Refusals.ChallengeWrong;
            }
        }

        Login? ownLogin = login!.User == user.Id ? login : null;
        string approvalNote = change.ChangeQuorum ? ", also as approval key" : "";
        string operationText = change.Key is { } newKey
            ? $"give the {RoleNames.Of(role)} {user.Name} the second factor with the SHA-256 {SignerKey.Fingerprint(newKey.Span)}{approvalNote}"
            : $"remove the second factor of the {RoleNames.Of(role)} {user.Name}";
        Outcome<UserRecord> changed = await gate.RunAsync(
            caller,
            permission,
            mandate => accounts.ChangeMfaAsync(mandate, name, role, change.Key, change.ChangeQuorum, change.Password, ownLogin, cancel),
            operationText: change.Password is null ? operationText : $"{operationText}, and set a new password"
        );

        // Move the login to the new credentials. TryLogIn does nothing if the caller has logged out meanwhile.
        if (changed.IsOk && ownLogin is not null)
        {
            var continued = new Login(ownLogin.User, ownLogin.Name, ownLogin.Role, changed.Value.Generation, ownLogin.PasswordGiven) { Epoch = ownLogin.Epoch };
            Logins.TryLogIn(caller, continued, before: ownLogin);
        }

        return changed.WithoutValue();
    }

    private static Permission PermissionToChangeMfa(Login? login, string name, Role role)
    {
        bool areCryptoUsers = login is { Role: Role.CryptoUser } && role == Role.CryptoUser;
        bool isOwn = areCryptoUsers && string.Equals(login!.Name, name, StringComparison.OrdinalIgnoreCase);
        return isOwn ? Permission.ChangeOwnMfa : Permission.ChangeMfa;
    }

    private static Role? RoleOf(LoginType type) =>
        type switch
        {
            LoginType.User => Role.CryptoUser,
            LoginType.SecurityOfficer => Role.Admin,
            _ => null,
        };
}
