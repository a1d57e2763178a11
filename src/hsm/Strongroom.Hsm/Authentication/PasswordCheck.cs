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
    private static readonly TimeSpan LookWithin = TimeSpan.FromSeconds(1);

    private readonly UserTable _users = state.Users;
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
            await MatchesAsync(password, await _nobody.Value, cancel);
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

        bool right = factor.Holds(user) & await MatchesAsync(password, user.PasswordHash, cancel);
        FormerPassword? former = right || !factor.Holds(user) ? null : FormerPassword.Of(user, state, clock.Wall);
        right |= former is not null && await MatchesAsync(password, former.Hash, cancel);
        Outcome<UserRecord> done = await CountAsync(user, right, attempt, cancel);

        // A login with the former password ends with that password.
        return done.IsOk && former is not null ? done.Value with { Generation = former.Generation } : done;
    }

    // The HSM tries all Unicode forms of a password, so that they count as one attempt.
    private static async ValueTask<bool> MatchesAsync(ReadOnlyMemory<byte> password, ReadOnlyMemory<byte> hash, CancellationToken cancel)
    {
        byte[][] forms = [];
        try
        {
            bool matches = false;
            foreach (byte[] form in forms = TypedText.FormsOf(password.Span))
            {
                matches |= await PasswordHash.VerifyAsync(form, hash, cancel);
            }

            return matches;
        }
        catch (DllNotFoundException)
        {
            return await PasswordHash.VerifyAsync(password, hash, cancel);
        }
        finally
        {
            Array.ForEach(forms, form => System.Security.Cryptography.CryptographicOperations.ZeroMemory(form));
        }
    }

    private async ValueTask<Outcome<UserRecord>> CountAsync(UserRecord user, bool right, ulong attempt, CancellationToken cancel)
    {
        // Wrong passwords that other HSMs have counted meanwhile must be included. If the store is away, right and wrong ones fail alike. A
        // client can repeat a tagged attempt at another HSM, so this HSM waits only briefly for the store.
        if (!state.Membership.IsAlone && await committer.TryLookAsync(attempt == 0 ? Timeout.InfiniteTimeSpan : LookWithin, cancel) is { IsOk: false } away)
        {
            return away.Cause;
        }

        if (right && NeedsNoCommit(user) is { } unchanged)
        {
            return unchanged;
        }

        bool locks = false;
        Outcome<UserRecord> counted = await committer.TryAsync(
            view =>
            {
                locks = false;
                return Unchanged(user) is { } current ? _lockout.Count(view, current, right, attempt, out locks) : Accounts.Refuse(Refusals.PinWrong);
            },
            cancel
        );
        if (locks && counted.Cause == Refusals.PinWrong)
        {
            await journal.RecordAsync(Events.LockUser.Of(AuditSubject.Hsm, Rv.Ok, user.Name, user.Role));
        }

        if (counted.Cause == Refusals.StoreFull || counted.Cause == Refusals.StoreBusy || counted.Cause == Refusals.CommitUnknown)
        {
            _uncounted[user.Id] = true;
        }
        else
        {
            _uncounted.TryRemove(user.Id, out _);
        }

        // Nobody was logged in, and a repeated attempt is counted only once.
        return counted.Cause == Refusals.CommitUnknown && attempt != 0 ? Refusals.StoreBusy : counted;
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
        _users.Current(tried) is { } user
        && user.PasswordHash.Span.SequenceEqual(tried.PasswordHash.Span)
        && user.MultiFactor == tried.MultiFactor
        && user.TokenKey.Span.SequenceEqual(tried.TokenKey.Span)
            ? user
            : null;
}
