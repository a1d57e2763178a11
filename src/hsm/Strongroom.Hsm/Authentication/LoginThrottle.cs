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
    private readonly Dictionary<(string Address, string User), Turn> _turns = [];

    /// <summary>Runs an attempt after the earlier attempts for the same user. Delays the answer if the password was wrong.</summary>
    /// <param name="address">The address of the client. Empty if there is none; then the attempt is not delayed.</param>
    /// <param name="attempt">Checks the password.</param>
    public async ValueTask<Outcome<UserRecord>> TryAsync(string address, string user, Func<ValueTask<Outcome<UserRecord>>> attempt, CancellationToken cancel)
    {
        if (address.Length == 0)
        {
            return await attempt();
        }

        Turn turn = Enter(address, user);
        try
        {
            await turn.Gate.WaitAsync(cancel);
            try
            {
                Outcome<UserRecord> outcome = await attempt();
                if (outcome.IsOk)
                {
                    Forgive(address, user);
                }
                else if (outcome.Cause == Refusals.PinWrong)
                {
                    await Task.Delay(Count(address, user), clock, cancel);
                }

                return outcome;
            }
            finally
            {
                turn.Gate.Release();
            }
        }
        finally
        {
            Leave(address, user, turn);
        }
    }

    private Turn Enter(string address, string user)
    {
        lock (_lock)
        {
            if (!_turns.TryGetValue((address, user), out Turn? turn))
            {
                _turns[(address, user)] = turn = new Turn();
            }

            turn.Present++;
            return turn;
        }
    }

    private void Leave(string address, string user, Turn turn)
    {
        lock (_lock)
        {
            if (--turn.Present == 0)
            {
                _turns.Remove((address, user));
                turn.Gate.Dispose();
            }
        }
    }

    // Counts a wrong password, and returns how long its answer must be delayed.
    private TimeSpan Count(string address, string user)
    {
        lock (_lock)
        {
            TimeSpan now = boot.Now;
            if (!_sources.TryGetValue(address, out Source? source) || now - source.Last > LoginLimits.AddressForgottenAfter)
            {
                Prune(now);
                _sources[address] = source = new Source();
            }

            // Clients can invent any number of names, so only a limited number is counted separately.
            string counted = source.Wrong.Count < LoginLimits.NamesOfAddress ? user : "";
            source.Last = now;
            source.Wrong[counted] = source.Wrong.GetValueOrDefault(counted) + 1;
            int before = source.Wrong.Values.Sum() - 1;
            TimeSpan wait = before == 0 ? TimeSpan.Zero : LoginLimits.FirstDelayOfAddress * Math.Pow(2, Math.Min(before - 1, 10));
            return wait < LoginLimits.MaxDelayOfAddress ? wait : LoginLimits.MaxDelayOfAddress;
        }
    }

    // A successful login only clears the failures of that user.
    private void Forgive(string address, string user)
    {
        lock (_lock)
        {
            if (_sources.TryGetValue(address, out Source? source) && source.Wrong.Remove(user) && source.Wrong.Count == 0)
            {
                _sources.Remove(address);
            }
        }
    }

    private void Prune(TimeSpan now)
    {
        if (_sources.Count < LoginLimits.Addresses)
        {
            return;
        }

        foreach (string old in _sources.Where(pair => now - pair.Value.Last > LoginLimits.AddressForgottenAfter).Select(pair => pair.Key).ToList())
        {
            _sources.Remove(old);
        }

        if (_sources.Count >= LoginLimits.Addresses)
        {
            _sources.Remove(_sources.MinBy(pair => pair.Value.Last).Key);
        }
    }

    private sealed class Source
    {
        public Dictionary<string, int> Wrong { get; } = [];

        public TimeSpan Last { get; set; }
    }

    private sealed class Turn
    {
        public SemaphoreSlim Gate { get; } = new(1, 1);

        public int Present { get; set; }
    }
}
