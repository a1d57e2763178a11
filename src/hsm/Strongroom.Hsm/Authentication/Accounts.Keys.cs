using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Policy;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

// A user's public key. As in CloudHSM, it is used for approvals and multi-factor logins.
internal sealed partial class Accounts
{
    /// <summary>Registers the key with which a user approves operations. The caller must have verified that the user has the private key.</summary>
    public async ValueTask<Outcome> RegisterQuorumKeyAsync(Login login, ReadOnlyMemory<byte> key, CancellationToken cancel)
    {
        Outcome<UserRecord> registered = await CommitAsync(
            _ =>
                _users.Find(login.User) is not { } user || !IsOf(user, login) ? Refuse(Refusals.LoginEnded)
                : user.MultiFactor && !user.TokenKey.Span.SequenceEqual(key.Span) ? Refuse(Refusals.TokenKeyDiffers)
                : Write(user with { TokenKey = key, Approves = true }),
            cancel
        );
        return registered.WithoutValue();
    }

    /// <summary>Turns a user's second factor on with this key, or off. Ends all logins of the user.</summary>
    /// <param name="mandate">Permission for this change.</param>
    /// <param name="name">Name of the user.</param>
    /// <param name="role">Role of the user.</param>
    /// <param name="key">The public key; null turns the second factor off.</param>
    /// <param name="changeQuorum">Whether the key is also used for approvals.</param>
    /// <param name="password">A new password, if it is to change too; else null.</param>
    /// <param name="keeps">A login of this user that must not end; null: all end.</param>
    /// <returns>The user with the new credentials.</returns>
    public async ValueTask<Outcome<UserRecord>> ChangeMfaAsync(
        Mandate mandate,
        string name,
        Role role,
        ReadOnlyMemory<byte>? key,
        bool changeQuorum,
        ReadOnlyMemory<byte>? password,
        Login? keeps,
        CancellationToken cancel
    )
    {
        if (Named(name, role) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (password is { } given && UserNames.CheckPassword(given.Span) is { IsOk: false } bad)
        {
            return bad.Cause;
        }

        byte[]? hash = password is { } fresh ? await HashAsync(fresh, cancel) : null;
        ulong generation = Draw();
        keeps?.GoOnWith(generation);
        return await committer.TryAsync(
            mandate,
            _ =>
                Current(user) is not { } current ? Refuse(Refusals.UserUnknown)
                : key is { } other && current.Approves && !changeQuorum && !current.TokenKey.Span.SequenceEqual(other.Span) ? Refuse(Refusals.TokenKeyDiffers)
                : Write(
                    (
                        key is { } one
                            ? current with
                            {
                                TokenKey = one,
                                MultiFactor = true,
                                Approves = current.Approves || changeQuorum,
                            }
                            : Without(current, KeyServices.MultiFactor)
                    ) with
                    {
                        Generation = generation,
                        PasswordHash = hash ?? current.PasswordHash,
                    }
                ),
            cancel
        );
    }

    /// <summary>Returns the admin or crypto-user with this name, or null.</summary>
    public UserRecord? Named(string name, Role role) =>
        UserNames.Normalize(name) is { IsOk: true, Value: var normal } && (role is Role.Admin or Role.CryptoUser) ? _users.Find(role, normal) : null;

    private Cause? NeededForQuorum(ISealedView view, UserRecord user) =>
        !Approvers.AreEnoughWithout(user, state, view) ? Refusals.ApproverNeeded
        : user.Role == Role.CryptoUser && Approvers.SomeKeyNeeds(user, state) ? Refusals.QuorumNeedsUser
        : null;

    private static bool IsOf(UserRecord user, Login login) => login.IsOf(user);

    private static UserRecord Without(UserRecord user, KeyServices withdrawn)
    {
        UserRecord changed = user with
        {
            Approves = user.Approves && !withdrawn.HasFlag(KeyServices.Approvals),
            MultiFactor = user.MultiFactor && !withdrawn.HasFlag(KeyServices.MultiFactor),
        };
        return changed.Approves || changed.MultiFactor ? changed : changed with { TokenKey = ReadOnlyMemory<byte>.Empty };
    }
}
