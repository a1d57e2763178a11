using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Changes users. Each change is a compare-and-swap of the user's record. A password is hashed first. The result is compared with the
/// record that is current when the change is committed.
/// </summary>
internal sealed class Accounts(ClusterView state, Committer committer, ClusterMode mode, PasswordCost cost, Clock clock)
{
    /// <summary>Maximum number of users of a cluster, of all roles together.</summary>
    public const int MaxUsers = 1024;

    private readonly UserTable _users = state.Users;
    private readonly TokenObjects _objects = state.Objects;
    private readonly Lockout _lockout = new(state.Users, clock);

    public async ValueTask<Outcome> CreateAsync(Mandate mandate, string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        Outcome<string> normalName = UserNames.Normalize(name);
        if (!normalName.IsOk)
        {
            return normalName.Cause;
        }

        if (!IsManageableRole(role))
        {
            return Refusals.RoleNotCreated;
        }

        if (UserNames.CheckPassword(password.Span, _users.MinPasswordLength) is { IsOk: false } badPassword)
        {
            return badPassword;
        }

        byte[] hash = await HashPasswordAsync(password, cancel);
        var user = new UserRecord(GenerateUserId(), normalName.Value, role, hash, RandomNumber.Generate());
        Outcome<UserRecord> created = await committer.TryAsync(mandate, view => ProposeNew(view, user), cancel);
        return created.WithoutValue();
    }

    /// <summary>Deletes a user who owns no keys, in two commits.</summary>
    public async ValueTask<Outcome> DeleteAsync(Mandate mandate, string name, Role role, CancellationToken cancel)
    {
        if (_users.FindByRawName(role, name) is not { } user || !IsManageableRole(role))
        {
            return Refusals.UserUnknown;
        }

        // First end the logins, so that no more keys appear. They stay ended even if the deletion is refused.
        Outcome<UserRecord> loginsEnded = await committer.TryAsync(
            mandate,
            view => ProposeChange(user, current => RefuseLastAdmin(view, current) ?? RefuseKeyOwner(current) ?? RefuseIfQuorumNeeds(view, current), EndLogins),
            cancel
        );
        if (!loginsEnded.IsOk)
        {
            return loginsEnded.Cause;
        }

        // Then check again and delete. The mandate is not checked, because the caller's own login may just have ended.
        Outcome<UserRecord> deleted = await committer.TryAsync(
            view => ProposeChange(user, current => RefuseKeyOwner(current) ?? RefuseLastAdmin(view, current) ?? RefuseIfQuorumNeeds(view, current), Delete),
            cancel
        );
        return deleted.WithoutValue();

        Proposal<Outcome<UserRecord>> Delete(UserRecord current) => Proposal.Write<Outcome<UserRecord>>(current, Change.Delete(user.Path));
    }

    /// <summary>Sets a password, unlocks the user, and ends all logins of the user.</summary>
    /// <param name="withdrawn">The functions for which the user's public key can no longer be used.</param>
    /// <param name="keeps">A login of this user that must not end; null: all end.</param>
    /// <param name="overlap">How long the present password and its logins stay valid.</param>
    /// <param name="records">Gets the new generation, and returns further records for the same commit.</param>
    /// <returns>The user with the new credentials.</returns>
    public async ValueTask<Outcome<UserRecord>> ChangePasswordAsync(
        Mandate mandate,
        string name,
        Role role,
        ReadOnlyMemory<byte> password,
        KeyServices withdrawn,
        Login? keeps,
        CancellationToken cancel,
        TimeSpan overlap = default,
        Func<ulong, DoneRequest[]>? records = null,
        ulong? toleranceSeconds = null
    )
    {
        if (!IsManageableRole(role) || _users.FindByRawName(role, name) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (UserNames.CheckPassword(password.Span, _users.MinPasswordLength) is { IsOk: false } badPassword)
        {
            return badPassword.Cause;
        }

        byte[] hash = await HashPasswordAsync(password, cancel);
        ulong generation = RandomNumber.Generate();
        keeps?.AcceptNextGeneration(generation);
        return await committer.TryAsync(mandate, view => ProposeChange(user, current => RefuseReplacement(view, current), Replace), cancel);

        Cause? RefuseReplacement(ISealedView view, UserRecord current) =>
            withdrawn.HasFlag(KeyServices.Approvals) && !Approvers.AreEnoughWithout(current, state, view) ? Refusals.ApproverNeeded : null;

        Proposal<Outcome<UserRecord>> Replace(UserRecord current)
        {
            // Only one former password is kept, so this change would end it.
            if (FormerPassword.FindValid(current, state, clock.Wall) is { } valid && (valid.Until - clock.Wall).TotalSeconds > toleranceSeconds)
            {
                return Refuse(FormerPassword.StillValid);
            }

            UserRecord changed = WithoutKeyServices(current, withdrawn) with
            {
                PasswordHash = hash,
                Generation = generation,
                Failures = 0,
                Attempts = [],
                Locked = false,
                NotBefore = null,
            };
            var former = new FormerPassword(current.PasswordHash, current.Generation, generation, clock.Wall + overlap);
            DoneRequest[] doneRequests = records?.Invoke(generation) ?? [];
            IEnumerable<Change> donePuts = doneRequests.Select(done => Change.Put(done.Path, done.Write()));
            Change[] changes = [.. donePuts, .. Write(changed).Changes];
            Change[] keepFormer = overlap > TimeSpan.Zero ? [former.Put(changed.Name)] : [];
            return Proposal.Write<Outcome<UserRecord>>(changed, [.. changes, .. keepFormer]);
        }
    }

    /// <summary>Turns the unactivated admin of a new cluster into an admin, if the one-time code is right.</summary>
    public async ValueTask<Outcome> ActivateAsync(ReadOnlyMemory<byte> code, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        if (_users.Find(Role.UnactivatedAdmin, UserNames.FirstAdmin) is not { } unactivated)
        {
            return Refusals.AlreadyActive;
        }

        if (!await PasswordHash.VerifyAsync(code, unactivated.PasswordHash, cancel))
        {
            return Refusals.CodeWrong; // The code has 160 random bits, so guesses need not be counted.
        }

        if (UserNames.CheckPassword(password.Span, _users.MinPasswordLength) is { IsOk: false } badPassword)
        {
            return badPassword;
        }

        byte[] hash = await HashPasswordAsync(password, cancel);
        var admin = new UserRecord(GenerateUserId(), unactivated.Name, Role.Admin, hash, RandomNumber.Generate());
        return (await committer.TryAsync(Propose, cancel)).WithoutValue();

        // Checks again, because another request may have activated the cluster meanwhile.
        Proposal<Outcome<UserRecord>> Propose(ISealedView _) =>
            _users.Find(Role.UnactivatedAdmin, unactivated.Name) is null
                ? Refuse(Refusals.AlreadyActive)
                : Proposal.Write<Outcome<UserRecord>>(admin, Change.Delete(unactivated.Path), Change.Put(admin.Path, admin.Write()));
    }

    /// <summary>Registers the key with which a user approves operations. The caller must have verified that the user has the private key.</summary>
    public async ValueTask<Outcome> RegisterQuorumKeyAsync(Mandate mandate, Login login, ReadOnlyMemory<byte> key, CancellationToken cancel)
    {
        return (await committer.TryAsync(mandate, Propose, cancel)).WithoutValue();

        Proposal<Outcome<UserRecord>> Propose(ISealedView view)
        {
            if (_users.Find(login.User) is not { } user || !login.MatchesCredentials(user))
            {
                return Refuse(Refusals.LoginEnded);
            }

            // Approvals and the second factor use the same key.
            bool wouldChangeMfaKey = user.MultiFactor && !user.TokenKey.Span.SequenceEqual(key.Span);
            return wouldChangeMfaKey ? Refuse(Refusals.TokenKeyDiffers) : WriteWithKey(view, user with { TokenKey = key, Approves = true });
        }
    }

    /// <summary>Turns a user's second factor on with this key, or off. Ends all logins of the user.</summary>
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
        if (FindAdminOrCryptoUser(name, role) is not { } user)
        {
            return Refusals.UserUnknown;
        }

        if (password is { } given && UserNames.CheckPassword(given.Span, _users.MinPasswordLength) is { IsOk: false } badPassword)
        {
            return badPassword.Cause;
        }

        byte[]? hash = password is { } newPassword ? await HashPasswordAsync(newPassword, cancel) : null;
        ulong generation = RandomNumber.Generate();
        keeps?.AcceptNextGeneration(generation);
        return await committer.TryAsync(mandate, Propose, cancel);

        Proposal<Outcome<UserRecord>> Propose(ISealedView view)
        {
            if (_users.FindCurrent(user) is not { } current)
            {
                return Refuse(Refusals.UserUnknown);
            }

            UserRecord changed = current with { Generation = generation, PasswordHash = hash ?? current.PasswordHash };
            if (key is not { } factor)
            {
                return Write(WithoutKeyServices(changed, KeyServices.MultiFactor));
            }

            // Approvals and the second factor use the same key.
            bool wouldChangeApprovalKey = current.Approves && !current.TokenKey.Span.SequenceEqual(factor.Span);
            if (wouldChangeApprovalKey && !changeQuorum)
            {
                return Refuse(Refusals.TokenKeyDiffers);
            }

            return WriteWithKey(view, changed with { TokenKey = factor, MultiFactor = true, Approves = current.Approves || changeQuorum });
        }
    }

    /// <summary>Returns why this user can't be created, or null if it can.</summary>
    public Cause? RefuseNewUser(string name, Role role)
    {
        if (_users.Find(role, name) is not null)
        {
            return Refusals.UserExists;
        }

        // Admins and auditors both log in as PKCS#11's security officer, so their names must differ.
        bool isOfficer = role is Role.Admin or Role.Auditor;
        if (isOfficer && (_users.Find(Role.Admin, name) is not null || _users.Find(Role.Auditor, name) is not null))
        {
            return Refusals.OfficerExists;
        }

        return _users.Count >= MaxUsers ? Refusals.TooManyUsers : null;
    }

    public Proposal<Outcome<UserRecord>> ProposeNew(ISealedView view, UserRecord user)
    {
        // Makes the commit fail if an admin or auditor with this name is created meanwhile.
        view.Version(UserRecord.PathOf(Role.Admin, user.Name));
        view.Version(UserRecord.PathOf(Role.Auditor, user.Name));
        if (RefuseNewUser(user.Name, user.Role) is { } refusal)
        {
            return Refuse(refusal);
        }

        return user.Role == Role.Auditor ? Write(user) : WriteWithKey(view, user);
    }

    /// <summary>Writes a user, unless two users would share an approval key. Use it for each key change.</summary>
    public Proposal<Outcome<UserRecord>> WriteWithKey(ISealedView view, UserRecord user) =>
        user.Approves && Approvers.WouldShareKey(user, _users, view) ? Refuse(Refusals.ApprovalKeyInUse) : Write(user);

    public UserRecord? FindAdminOrCryptoUser(string name, Role role) => role is Role.Admin or Role.CryptoUser ? _users.FindByRawName(role, name) : null;

    /// <summary>Rereads the user's record, checks it with <paramref name="refuse"/>, and proposes the change.</summary>
    public Proposal<Outcome<UserRecord>> ProposeChange(UserRecord user, Func<UserRecord, Cause?> refuse, Func<UserRecord, Proposal<Outcome<UserRecord>>> change)
    {
        if (_users.FindCurrent(user) is not { } current)
        {
            return Refuse(Refusals.UserUnknown);
        }

        return refuse(current) is { } refusal ? Refuse(refusal) : change(current);
    }

    public static Proposal<Outcome<UserRecord>> EndLogins(UserRecord user) => Write(user with { Generation = RandomNumber.Generate() });

    /// <summary>Returns a refusal if a quorum would have too few approvers without this user. Else null.</summary>
    public Cause? RefuseIfQuorumNeeds(ISealedView view, UserRecord user)
    {
        if (!Approvers.AreEnoughWithout(user, state, view))
        {
            return Refusals.ApproverNeeded;
        }

        return user.Role == Role.CryptoUser && Approvers.IsNeededByAnyKey(user, state) ? Refusals.QuorumNeedsUser : null;
    }

    private Cause? RefuseLastAdmin(ISealedView view, UserRecord user) => _lockout.IsLastAdmin(view, user) ? Refusals.LastAdmin : null;

    private Cause? RefuseKeyOwner(UserRecord user) => _objects.CountOwnedBy(user.Id) > 0 ? Refusals.UserOwnsKeys : null;

    private static bool IsManageableRole(Role role) => role is Role.Admin or Role.CryptoUser or Role.Auditor;

    // Turns off approvals or the second factor. Removes the user's public key if neither still uses it.
    private static UserRecord WithoutKeyServices(UserRecord user, KeyServices withdrawn)
    {
        UserRecord changed = user with
        {
            Approves = user.Approves && !withdrawn.HasFlag(KeyServices.Approvals),
            MultiFactor = user.MultiFactor && !withdrawn.HasFlag(KeyServices.MultiFactor),
        };
        return changed.Approves || changed.MultiFactor ? changed : changed with { TokenKey = ReadOnlyMemory<byte>.Empty };
    }

    public ValueTask<byte[]> HashPasswordAsync(ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        PasswordHash.CreateAsync(password, cost, mode == ClusterMode.Fips, cancel);

    public static Proposal<Outcome<UserRecord>> Refuse(Cause cause) => Proposal.Refuse<Outcome<UserRecord>>(cause);

    public static Proposal<Outcome<UserRecord>> Write(UserRecord user) => Proposal.Write<Outcome<UserRecord>>(user, Change.Put(user.Path, user.Write()));

    public static UserId GenerateUserId() => new(RandomNumber.Generate() | 1); // Never 0.
}
