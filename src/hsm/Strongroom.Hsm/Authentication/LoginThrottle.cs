using Strongroom.Files;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Authentication;

/// <summary>
/// Delays logins from an address that sends wrong passwords, before any user is locked. The answer to each wrong password takes longer than
/// the previous one (<see cref="LoginLimits"/>). Until then, the next attempt from the same address for the same user must wait. Other
/// users with correct passwords and other addresses are not delayed. The counts are only in memory. The lock of a user is stored.
/// </summary>
internal sealed class LoginThrottle(BootClock boot, TimeProvider clock)
{
    // Guards both dictionaries and their content. Held only for accesses to them.
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Source> _sources = [];
    private readonly Dictionary<(string Address, string User), LoginLock> _locks = [];

    /// <summary>Checks a password when earlier attempts have ended.</summary>
    /// <remarks>From an address's second wrong password on, the refusal is delayed.</remarks>
    /// <param name="address">The address of the client. Empty if there is none; then the attempt is not delayed.</param>
    /// <param name="tag">From <see cref="LoginAttempts"/>, or 0. A repeated tag causes no delay.</param>
    public async ValueTask<Outcome<UserRecord>> RunAttemptAsync(
        string address,
        string user,
        ulong tag,
        Func<ValueTask<Outcome<UserRecord>>> checkPassword,
        CancellationToken cancel
    )
    {
        if (address.Length == 0)
        {
            return await checkPassword();
        }

        LoginLock loginLock = AcquireLoginLock(address, user);
        try
        {
            await loginLock.Gate.WaitAsync(cancel);
            using var releasedOnExit = new EnteredSemaphore(loginLock.Gate);
            // Wait for an earlier attempt's delay. If that attempt was cancelled, this one must not fail.
            await loginLock.Delay.WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
            Outcome<UserRecord> outcome = await checkPassword();
            if (outcome.IsOk)
            {
                ClearFailures(address, user);
            }
            else if (outcome.Cause == Refusals.PinWrong && CountFailure(address, user, tag) is { Ticks: > 0 } delay)
            {
                Task delaying = Task.Delay(delay, clock, cancel);
                loginLock.Delay = delaying;
                await delaying;
            }

            return outcome;
        }
        finally
        {
            ReleaseLoginLock(address, user, loginLock);
        }
    }

    private LoginLock AcquireLoginLock(string address, string user)
    {
        lock (_lock)
        {
            if (!_locks.TryGetValue((address, user), out LoginLock? loginLock))
            {
                loginLock = new LoginLock();
                _locks[(address, user)] = loginLock;
            }

            loginLock.Attempts++;
            return loginLock;
        }
    }

    private void ReleaseLoginLock(string address, string user, LoginLock loginLock)
    {
        lock (_lock)
        {
            if (--loginLock.Attempts == 0)
            {
                _locks.Remove((address, user));
                loginLock.Gate.Dispose();
            }
        }
    }

    // Counts a wrong password, and returns how long its answer must be delayed.
    private TimeSpan CountFailure(string address, string user, ulong tag)
    {
        lock (_lock)
        {
            TimeSpan now = boot.Now;
            if (!_sources.TryGetValue(address, out Source? source) || now - source.LastFailure > LoginLimits.AddressForgottenAfter)
            {
                MakeRoomForAddress(now);
                source = new Source();
                _sources[address] = source;
            }

            if (source.Tags.Contains(tag))
            {
                return TimeSpan.Zero; // The client has repeated an attempt that is already counted.
            }

            if (tag != 0)
            {
                source.Tags = [.. source.Tags.TakeLast(UserRecord.MaxAttempts - 1), tag];
            }

            // Clients can invent any number of names, so those beyond a limit share one count under "".
            string name = source.FailuresByUser.Count < LoginLimits.MaxNamesPerAddress ? user : "";
            source.LastFailure = now;
            source.FailuresByUser[name] = source.FailuresByUser.GetValueOrDefault(name) + 1;
            int earlierFailures = source.FailuresByUser.Values.Sum() - 1;
            if (earlierFailures == 0)
            {
                return TimeSpan.Zero;
            }

            const int MaxDoublings = 10;
            TimeSpan wait = LoginLimits.FirstDelayOfAddress * Math.Pow(2, Math.Min(earlierFailures - 1, MaxDoublings));
            return wait < LoginLimits.MaxDelayOfAddress ? wait : LoginLimits.MaxDelayOfAddress;
        }
    }

    // Forgets one user's failures at an address. Forgets the address too if it has no other failures.
    private void ClearFailures(string address, string user)
    {
        lock (_lock)
        {
            if (!_sources.TryGetValue(address, out Source? source))
            {
                return;
            }

            bool hadFailures = source.FailuresByUser.Remove(user);
            if (hadFailures && source.FailuresByUser.Count == 0)
            {
                _sources.Remove(address);
            }
        }
    }

    private void MakeRoomForAddress(TimeSpan now)
    {
        if (_sources.Count < LoginLimits.MaxAddresses)
        {
            return;
        }

        var expired = _sources.Where(pair => now - pair.Value.LastFailure > LoginLimits.AddressForgottenAfter);
        foreach ((string address, _) in expired.ToList())
        {
            _sources.Remove(address);
        }

        if (_sources.Count >= LoginLimits.MaxAddresses)
        {
            _sources.Remove(_sources.MinBy(pair => pair.Value.LastFailure).Key);
        }
    }

    private sealed class Source
    {
        public Dictionary<string, int> FailuresByUser { get; } = [];

        public ulong[] Tags { get; set; } = [];

        public TimeSpan LastFailure { get; set; }
    }

    private sealed class LoginLock
    {
        // A server's workers can use all of the HSM's capacity for passwords, but other users don't queue behind them.
        public SemaphoreSlim Gate { get; } = new(PasswordHash.AtATime);

        // The delay of the last wrong password. Attempts inside the gate write and read it.
        public volatile Task Delay = Task.CompletedTask;

        public int Attempts { get; set; }
    }
}
