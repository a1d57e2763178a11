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
    public Cause? Bars(UserRecord user)
    {
        if (user.Locked)
        {
            return Refusals.UserLocked;
        }

        return user.NotBefore is { } until && clock.Now.Since(until) < TimeSpan.Zero ? Refusals.UserDelayed : null;
    }

    /// <summary>Counts an attempt to log in. A wrong password increases the user's failures, a correct one clears them.</summary>
    /// <param name="view">The state on which the change is evaluated.</param>
    /// <param name="user">The user's present record.</param>
    /// <param name="right">Whether password and second factor were correct.</param>
    /// <param name="attempt">The tag of the attempt (<see cref="LoginAttempts"/>); 0 if it has none.</param>
    /// <param name="locks">Whether the proposal locks the user.</param>
    public Proposal<Outcome<UserRecord>> Count(ISealedView view, UserRecord user, bool right, ulong attempt, out bool locks)
    {
        locks = false;
        if (!right && attempt != 0 && user.Attempts.Contains(attempt))
        {
            // Already counted; the client did not get the answer and repeats the request.
            return Proposal.Refuse<Outcome<UserRecord>>(Refusals.PinWrong);
        }

        if (Bars(user) is { } barred)
        {
            return Proposal.Refuse<Outcome<UserRecord>>(barred);
        }

        Moment now = clock.Now;
        UserRecord counted = right
            ? user with
            {
                // The tags stay. Otherwise a program that repeats its request would be counted again after each login of another program.
                Failures = 0,
                NotBefore = null,
                LastLogin = now.Wall,
            }
            : user with
            {
                Failures = user.Failures + 1,
                Attempts = attempt == 0 ? user.Attempts : [.. user.Attempts.TakeLast(UserRecord.MaxAttempts - 1), attempt],
            };
        if (!right && counted.Failures >= LoginLimits.WrongPasswords)
        {
            counted = IsLastAdmin(view, user) ? counted with { NotBefore = now.In(DelayAfter(counted.Failures)) } : counted with { Locked = true };
        }

        locks = counted.Locked;
        return Proposal.Write<Outcome<UserRecord>>(right ? counted : Refusals.PinWrong, Change.Put(counted.Path, counted.Write()));
    }

    /// <summary>
    /// Whether this is the only admin who can log in. The change then depends on the records of the other admins, so that two admins can't
    /// be locked or deleted at the same time.
    /// </summary>
    public bool IsLastAdmin(ISealedView view, UserRecord user)
    {
        if (user.Role != Role.Admin)
        {
            return false;
        }

        bool last = true;
        foreach (UserRecord other in users.All)
        {
            if (other.Role == Role.Admin && other.Id != user.Id)
            {
                view.Version(other.Path);
                last &= other.Locked;
            }
        }

        return last;
    }

    private static TimeSpan DelayAfter(int failures)
    {
        TimeSpan delay = LoginLimits.FirstWaitOfLastAdmin * Math.Pow(2, Math.Min(failures - LoginLimits.WrongPasswords, 10));
        return delay < LoginLimits.MaxWaitOfLastAdmin ? delay : LoginLimits.MaxWaitOfLastAdmin;
    }
}
