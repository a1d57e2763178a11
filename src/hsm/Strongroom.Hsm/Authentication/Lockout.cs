using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Counts a user's wrong passwords, and locks the user after the fifth in a row (<see cref="LoginLimits"/>). The count is in the user's
/// record, so it is valid on every HSM and after a restart.
/// </summary>
internal sealed class Lockout(UserTable users, Clock clock)
{
    /// <summary>Returns why the user can't log in now, even with the correct password. Returns null if the user can.</summary>
    public Cause? FindLoginRefusal(UserRecord user)
    {
        if (user.Locked)
        {
            return Refusals.UserLocked;
        }

        bool isDelayed = user.NotBefore is { } until && clock.Now.Since(until) < TimeSpan.Zero;
        return isDelayed ? Refusals.UserDelayed : null;
    }

    /// <summary>Counts a login in the user's present record. A failure adds one, and a success clears them.</summary>
    /// <param name="isCorrect">Whether password and second factor were correct.</param>
    /// <param name="attempt">The tag of the attempt (<see cref="LoginAttempts"/>); 0 if it has none.</param>
    /// <param name="locks">Whether the proposal locks the user.</param>
    public Proposal<Outcome<UserRecord>> CountAttempt(ISealedView view, UserRecord user, bool isCorrect, ulong attempt, out bool locks)
    {
        locks = false;
        if (!isCorrect && attempt != 0 && user.Attempts.Contains(attempt))
        {
            // Already counted; the client did not get the answer and repeats the request.
            return Accounts.Refuse(Refusals.PinWrong);
        }

        if (FindLoginRefusal(user) is { } barred)
        {
            return Accounts.Refuse(barred);
        }

        Moment now = clock.Now;
        UserRecord counted;
        if (isCorrect)
        {
            // Keep the tags of failed attempts, so that a repeated request is not counted again after this login.
            counted = user with { Failures = 0, NotBefore = null, LastLogin = now.Wall };
        }
        else
        {
            counted = WithFailure(view, user, attempt, now);
        }

        locks = counted.Locked;
        Outcome<UserRecord> answer = isCorrect ? counted : Refusals.PinWrong;
        return Proposal.Write(answer, Change.Put(counted.Path, counted.Write()));
    }

    private UserRecord WithFailure(ISealedView view, UserRecord user, ulong attempt, Moment now)
    {
        IReadOnlyList<ulong> tags = attempt == 0 ? user.Attempts : [.. user.Attempts.TakeLast(UserRecord.MaxAttempts - 1), attempt];
        UserRecord counted = user with { Failures = user.Failures + 1, Attempts = tags };
        if (counted.Failures < LoginLimits.WrongPasswords)
        {
            return counted;
        }

        // The last admin is only delayed, because nobody could unlock this user.
        return IsLastAdmin(view, user) ? counted with { NotBefore = now.Add(DelayAfter(counted.Failures)) } : counted with { Locked = true };
    }

    /// <summary>Whether this is the only admin who can log in.</summary>
    public bool IsLastAdmin(ISealedView view, UserRecord user)
    {
        if (user.Role != Role.Admin)
        {
            return false;
        }

        bool othersAreLocked = true;
        foreach (UserRecord other in users.All.Where(other => other.Role == Role.Admin && other.Id != user.Id))
        {
            // Makes the commit fail if this admin changes meanwhile. So two admins can't be locked or deleted at once.
            view.Version(other.Path);
            othersAreLocked &= other.Locked;
        }

        return othersAreLocked;
    }

    private static TimeSpan DelayAfter(int failures)
    {
        const int MaxDoublings = 10;
        int doublings = Math.Min(failures - LoginLimits.WrongPasswords, MaxDoublings);
        TimeSpan delay = LoginLimits.FirstWaitOfLastAdmin * Math.Pow(2, doublings);
        return delay < LoginLimits.MaxWaitOfLastAdmin ? delay : LoginLimits.MaxWaitOfLastAdmin;
    }
}
