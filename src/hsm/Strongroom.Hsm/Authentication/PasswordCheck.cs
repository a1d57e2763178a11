using System.Collections.Concurrent;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Checks the credentials of users.
/// Wrong passwords are counted before they are answered. After the fifth wrong one, a correct password gets the answer that the user is
/// locked. So even if an attacker sends many guesses at the same time to several HSMs, only five of them are answered.
/// </summary>
internal sealed class PasswordCheck(ClusterView state, Committer committer, ClusterMode mode, PasswordCost cost, Clock clock, Journal journal)
{
    private static readonly TimeSpan CatchUpWithin = TimeSpan.FromSeconds(1);

    private readonly UserTable _users = state.Users;
    private readonly Lockout _lockout = new(state.Users, clock);

    // Users with an attempt that could not be counted. Until counting works again, a correct password gets the same answer as a wrong one.
    // Otherwise attackers could guess without limit while the disk is full.
    private readonly ConcurrentDictionary<UserId, bool> _uncounted = new();

    // Compared if the user does not exist, so that the response time does not reveal this.
    private readonly Lazy<Task<byte[]>> _dummyHash = new(() =>
        PasswordHash.CreateAsync("nobody has this password"u8.ToArray(), cost, mode == ClusterMode.Fips).AsTask()
    );

    /// <summary>Checks a password and any second factor, without revealing which was wrong. Counts failures.</summary>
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
            await MatchesAsync(password, await _dummyHash.Value, cancel); // Takes as long as for an existing user.
            return Refusals.PinWrong;
        }

        if (_lockout.FindLoginRefusal(user) is { } barred)
        {
            return barred;
        }

        // The list of users shows who has a second factor. So this may be checked before the password.
        if (factor.RefuseMethod(user) is { } refusal)
        {
            return refusal;
        }

        // & does not short-circuit: the slow password hash runs even if the second factor is wrong.
        bool isCorrect = factor.IsValidFor(user) & await MatchesAsync(password, user.PasswordHash, cancel);
        bool isOnlyPasswordWrong = !isCorrect && factor.IsValidFor(user);

        // After a change of the password, the former one can stay valid for a while.
        FormerPassword? former = isOnlyPasswordWrong ? FormerPassword.FindValid(user, state, clock.Wall) : null;
        isCorrect |= former is not null && await MatchesAsync(password, former.Hash, cancel);
        Outcome<UserRecord> outcome = await CountAttemptAsync(user, isCorrect, attempt, cancel);

        // Return the former password's generation, so that the login ends when that password expires.
        return outcome.IsOk && former is not null ? outcome.Value with { Generation = former.Generation } : outcome;
    }

    // The HSM tries all Unicode forms of a password, so that they count as one attempt.
    private static async ValueTask<bool> MatchesAsync(ReadOnlyMemory<byte> password, ReadOnlyMemory<byte> hash, CancellationToken cancel)
    {
        byte[][] forms = [];
        try
        {
            bool matches = false;
            forms = TypedText.FormsOf(password.Span);
            foreach (byte[] form in forms)
            {
                matches |= await PasswordHash.VerifyAsync(form, hash, cancel);
            }

            return matches;
        }
        catch (DllNotFoundException)
        {
            return await PasswordHash.VerifyAsync(password, hash, cancel); // libunistring is not installed.
        }
        finally
        {
            Array.ForEach(forms, form => System.Security.Cryptography.CryptographicOperations.ZeroMemory(form));
        }
    }

    private async ValueTask<Outcome<UserRecord>> CountAttemptAsync(UserRecord user, bool isCorrect, ulong attempt, CancellationToken cancel)
    {
        // First read the wrong passwords that other HSMs have counted. Without the store, every password is refused.
        // A client can repeat a tagged attempt at another HSM, so this HSM then waits only briefly.
        bool isTagged = attempt != 0;
        TimeSpan patience = isTagged ? CatchUpWithin : Timeout.InfiniteTimeSpan;
        if (!state.Membership.IsAlone && await committer.TryCatchUpAsync(patience, cancel) is { IsOk: false } storeFailure)
        {
            return storeFailure.Cause;
        }

        if (isCorrect && FindIfNoCommitNeeded(user) is { } unchanged)
        {
            return unchanged;
        }

        bool locks = false;
        Outcome<UserRecord> counted = await committer.TryAsync(
            view =>
            {
                locks = false; // The committer may evaluate this change several times.
                return FindUnchanged(user) is { } current
                    ? _lockout.CountAttempt(view, current, isCorrect, attempt, out locks)
                    : Accounts.Refuse(Refusals.PinWrong);
            },
            cancel
        );
        if (locks && counted.Cause == Refusals.PinWrong)
        {
            await journal.RecordAsync(Events.LockUser.Of(AuditSubject.Hsm, Rv.Ok, user.Name, user.Role));
        }

        // Remember if the store may not have counted this attempt. Then the correct password needs a commit too,
        // so that the answers don't reveal it.
        if (counted.Cause == Refusals.StoreFull || counted.Cause == Refusals.StoreBusy || counted.Cause == Refusals.CommitUnknown)
        {
            _uncounted[user.Id] = true;
        }
        else
        {
            _uncounted.TryRemove(user.Id, out _);
        }

        // Invite a retry if the commit's result is unknown. Nobody was logged in, and a tagged attempt counts once.
        return counted.Cause == Refusals.CommitUnknown && isTagged ? Refusals.StoreBusy : counted;
    }

    // Returns the user if a successful login needs no commit: no failure must be cleared, and the last login is recent.
    private UserRecord? FindIfNoCommitNeeded(UserRecord tried)
    {
        if (_uncounted.ContainsKey(tried.Id) || FindUnchanged(tried) is not { Failures: 0, Locked: false, NotBefore: null } user)
        {
            return null;
        }

        TimeSpan sinceLogin = clock.Wall - user.LastLogin;
        return sinceLogin >= TimeSpan.Zero && sinceLogin < LoginLimits.LastLoginWithin ? user : null;
    }

    // Returns the user's present record, or null if the credentials that were checked have changed.
    private UserRecord? FindUnchanged(UserRecord tried) =>
        _users.FindCurrent(tried) is { } user
        && user.PasswordHash.Span.SequenceEqual(tried.PasswordHash.Span)
        && user.MultiFactor == tried.MultiFactor
        && user.TokenKey.Span.SequenceEqual(tried.TokenKey.Span)
            ? user
            : null;
}
