using System.Collections.Concurrent;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Policy;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Changes users. Each change is a compare-and-swap of the user's record. A password is hashed first. The result is compared with the
/// record that is current when the change is committed.
/// Wrong passwords are counted before they are answered. After the fifth wrong one, a correct password gets the answer that the user is
/// locked. So even if an attacker sends many guesses at the same time to several HSMs, only five of them are answered.
/// </summary>
internal sealed partial class Accounts(ClusterView state, Committer committer, ClusterMode mode, PasswordCost cost, Clock clock)
{
    /// <summary>Maximum number of users of a cluster, of all roles together.</summary>
    public const int MaxUsers = 1024;

    private readonly UserTable _users = state.Users;
    private readonly TokenObjects _objects = state.Objects;
    private readonly Lockout _lockout = new(state.Users, clock);

    // Users with an attempt that could not be counted. Until counting works again, a correct password gets the same answer as a wrong one.
    // Otherwise attackers could guess without limit while the disk is full.
    private readonly ConcurrentDictionary<UserId, bool> _uncounted = new();

    // Compared if the user does not exist, so that the response time does not reveal this.
    private readonly Lazy<Task<byte[]>> _nobody = new(() =>
        PasswordHash.CreateAsync("nobody has this password"u8.ToArray(), cost, mode == ClusterMode.Fips).AsTask()
    );

    /// <summary>
    /// Checks a password, and a signature if the user has a second factor. Counts failures. The answer does not reveal which of the two was
    /// wrong.
    /// </summary>
    /// <param name="role">Role of the user.</param>
    /// <param name="name">Name of the user.</param>
    /// <param name="password">The given password.</param>
    /// <param name="factor">The given second factor, if any.</param>
    /// <param name="attempt">The tag of the attempt (<see cref="LoginAttempts"/>); 0 if it has none.</param>
    public async ValueTask<Outcome<UserRecord>> AuthenticateAsync(
        Role role,
        string name,
        ReadOnlyMemory<byte> password,
        SecondFactor factor,
        ulong attempt,
        CancellationToken cancel
    )
    {
        if (_users.Find(role, name) is not { } user)
        {
            await PasswordHash.VerifyAsync(password, await _nobody.Value, cancel);
            return Refusals.PinWrong;
        }

        if (_lockout.Bars(user) is { } barred)
        {
            return barred;
        }

        // The list of users shows who has a second factor. So this may be checked before the password.
        if (factor.Refusal(user) is { } otherWay)
        {
            return otherWay;
        }

        bool right = factor.Holds(user) & await PasswordHash.VerifyAsync(password, user.PasswordHash, cancel);
        // Wrong passwords that other HSMs have counted meanwhile must be included.
        if (right && !state.Membership.IsAlone && await committer.TryLookAsync(cancel) is { IsOk: false } away)
        {
            return away.Cause;
        }

        if (right && NeedsNoCommit(user) is { } unchanged)
        {
            return unchanged;
        }

        Outcome<UserRecord> counted = await CommitAsync(
            view => Unchanged(user) is { } current ? _lockout.Count(view, current, right, attempt) : Refuse(Refusals.PinWrong),
            cancel
        );
        if (counted.Cause == Refusals.StoreFull || counted.Cause == Refusals.StoreBusy || counted.Cause == Refusals.CommitUnknown)
        {
            _uncounted[user.Id] = true;
        }
        else
        {
            _uncounted.TryRemove(user.Id, out _);
        }

        return counted;
    }

    /// <summary>Creates a user.</summary>
    public async ValueTask<Outcome> CreateAsync(Mandate mandate, string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        Outcome<string> normal = UserNames.Normalize(name);
        if (!normal.IsOk)
        {
            return normal.Cause;
        }

        if (role is not (Role.Admin or Role.CryptoUser))
        {
            return Refusals.RoleNotCreated;
        }

        if (UserNames.CheckPassword(password.Span) is { IsOk: false } bad)
        {
            return bad;
        }

        byte[] hash = await HashAsync(password, cancel);
        var user = new UserRecord(DrawId(), normal.Value, role, hash, Draw());
        Outcome<UserRecord> created = await committer.TryAsync(
            mandate,
            _ =>
                _users.Find(role, user.Name) is not null ? Refuse(Refusals.UserExists)
                : _users.Count >= MaxUsers ? Refuse(Refusals.TooManyUsers)
                : Write(user),
            cancel
        );
        return created.WithoutValue();
    }

    /// <summary>
    /// Deletes a user who owns no keys. It takes two commits. The first one ends the user's logins, so that no more keys can be created.
    /// The second one checks again and deletes the user. If the second one is refused, the logins stay ended, because credentials that
    /// became invalid never become valid again.
    /// </summary>
    public async ValueTask<Outcome> DeleteAsync(Mandate mandate, string name, Role role, CancellationToken cancel)
    {
        Outcome<string> normal = UserNames.Normalize(name);
        if (!normal.IsOk || _users.Find(role, normal.Value) is not { } user || role is not (Role.Admin or Role.CryptoUser))
        {
            return Refusals.UserUnknown;
        }

        string path = user.Path;
        Outcome<UserRecord> closed = await committer.TryAsync(
            mandate,
            view =>
                Current(user) is not { } current ? Refuse(Refusals.UserUnknown)
                : _lockout.IsLastAdmin(view, current) ? Refuse(Refusals.LastAdmin)
                : _objects.OwnedBy(current.Id) > 0 ? Refuse(Refusals.UserOwnsKeys)
                : NeededForQuorum(view, current) is { } needed ? Refuse(needed)
                : Write(current with { Generation = Draw() }),
            cancel
        );
        if (!closed.IsOk)
        {
            return closed.Cause;
        }

        // The permission was needed for the first commit. That commit may have ended the caller's own login.
        Outcome<UserRecord> deleted = await CommitAsync(
            view =>
                Current(user) is not { } current ? Refuse(Refusals.UserUnknown)
                : _objects.OwnedBy(current.Id) > 0 ? Refuse(Refusals.UserOwnsKeys)
                : _lockout.IsLastAdmin(view, current) ? Refuse(Refusals.LastAdmin)
                : NeededForQuorum(view, current) is { } needed ? Refuse(needed)
                : Proposal.Write<Outcome<UserRecord>>(current, Change.Delete(path)),
            cancel
        );
        return deleted.WithoutValue();
    }

    /// <summary>Sets a password, unlocks the user, and ends all logins of the user.</summary>
    /// <param name="mandate">Permission for this change.</param>
    /// <param name="name">Name of the user.</param>
    /// <param name="role">Role of the user.</param>
    /// <param name="password">The new password.</param>
    /// <param name="withdrawn">The functions for which the user's public key can no longer be used.</param>
    /// <param name="keeps">A login of this user that must not end; null: all end.</param>
    /// <returns>The user with the new credentials.</returns>
    public async ValueTask<Outcome<UserRecord>> ChangePasswordAsync(
        Mandate mandate,
        string name,
        Role role,
        ReadOnlyMemory<byte> password,
        KeyServices withdrawn,
        Login? keeps,
        CancellationToken cancel
    )
    {
        Outcome<string> normal = UserNames.Normalize(name);
        if (!normal.IsOk || role is not (Role.Admin or Role.CryptoUser) || _users.Find(role, normal.Value) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (UserNames.CheckPassword(password.Span) is { IsOk: false } bad)
        {
            return bad.Cause;
        }

        byte[] hash = await HashAsync(password, cancel);
        ulong generation = Draw();
        keeps?.GoOnWith(generation);
        return await committer.TryAsync(
            mandate,
            view =>
                Current(user) is not { } current ? Refuse(Refusals.UserUnknown)
                : withdrawn.HasFlag(KeyServices.Approvals) && !Approvers.AreEnoughWithout(current, state, view) ? Refuse(Refusals.ApproverNeeded)
                : Write(
                    Without(current, withdrawn) with
                    {
                        PasswordHash = hash,
                        Generation = generation,
                        Failures = 0,
                        Attempts = [],
                        Locked = false,
                        NotBefore = null,
                    }
                ),
            cancel
        );
    }

    /// <summary>
    /// Turns the unactivated admin of a new cluster into an admin. This needs the one-time code of the cluster. The code has 160 random
    /// bits, so guesses need not be counted.
    /// </summary>
    public async ValueTask<Outcome> ActivateAsync(ReadOnlyMemory<byte> code, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        if (_users.Find(Role.UnactivatedAdmin, UserNames.FirstAdmin) is not { } unactivated)
        {
            return Refusals.AlreadyActive;
        }

        if (!await PasswordHash.VerifyAsync(code, unactivated.PasswordHash, cancel))
        {
            return Refusals.CodeWrong;
        }

        if (UserNames.CheckPassword(password.Span) is { IsOk: false } bad)
        {
            return bad;
        }

        byte[] hash = await HashAsync(password, cancel);
        var admin = new UserRecord(DrawId(), unactivated.Name, Role.Admin, hash, Draw());
        Outcome<UserRecord> activated = await CommitAsync(
            _ =>
                _users.Find(Role.UnactivatedAdmin, unactivated.Name) is null
                    ? Refuse(Refusals.AlreadyActive)
                    : Proposal.Write<Outcome<UserRecord>>(admin, Change.Delete(unactivated.Path), Change.Put(admin.Path, admin.Write())),
            cancel
        );
        return activated.WithoutValue();
    }

    // Returns the user if its record has no failures that a correct password would clear.
    private UserRecord? NeedsNoCommit(UserRecord tried) =>
        !_uncounted.ContainsKey(tried.Id)
        && Unchanged(tried) is { Failures: 0, Locked: false, NotBefore: null } user
        && clock.Wall - user.LastLogin is { Ticks: >= 0 } since
        && since < LoginLimits.LastLoginWithin
            ? user
            : null;

    // Returns the user's present record, or null if the credentials that were checked have changed.
    private UserRecord? Unchanged(UserRecord tried) =>
        Current(tried) is { } user
        && user.PasswordHash.Span.SequenceEqual(tried.PasswordHash.Span)
        && user.MultiFactor == tried.MultiFactor
        && user.TokenKey.Span.SequenceEqual(tried.TokenKey.Span)
            ? user
            : null;

    private UserRecord? Current(UserRecord known) => _users.Find(known.Role, known.Name) is { } current && current.Id == known.Id ? current : null;

    private ValueTask<byte[]> HashAsync(ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        PasswordHash.CreateAsync(password, cost, mode == ClusterMode.Fips, cancel);

    private ValueTask<Outcome<UserRecord>> CommitAsync(Func<ISealedView, Proposal<Outcome<UserRecord>>> change, CancellationToken cancel) =>
        committer.TryAsync(change, cancel);

    private static Proposal<Outcome<UserRecord>> Refuse(Cause cause) => Proposal.Refuse<Outcome<UserRecord>>(cause);

    private static Proposal<Outcome<UserRecord>> Write(UserRecord user) => Proposal.Write<Outcome<UserRecord>>(user, Change.Put(user.Path, user.Write()));

    /// <summary>Generates a random number for new credentials of a user.</summary>
    public static ulong Draw()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        RandomSource.Fill(bytes);
        return BitConverter.ToUInt64(bytes);
    }

    private static UserId DrawId() => new(Draw() | 1);
}
