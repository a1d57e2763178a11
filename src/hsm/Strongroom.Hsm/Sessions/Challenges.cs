using System.Security.Cryptography;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Sessions;

/// <summary>An instance's few open challenges. Each is valid once, briefly, for one purpose and one user.</summary>
internal sealed class Challenges
{
    private const int MaxChallenges = 4;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    // Guards the list. Held only for accesses to the list.
    private readonly Lock _lock = new();
    private readonly List<Challenge> _unanswered = [];

    /// <summary>Generates a challenge of 32 bytes. If there are too many, the oldest one is removed.</summary>
    /// <param name="user">Path of the user's record.</param>
    /// <param name="now">The present time of the boot clock.</param>
    public byte[] Generate(ChallengePurpose purpose, string user, TimeSpan now)
    {
        byte[] value = new byte[SignerKey.ValueSize];
        RandomSource.Fill(value);
        lock (_lock)
        {
            _unanswered.RemoveAll(challenge => challenge.Expires <= now);
            if (_unanswered.Count >= MaxChallenges)
            {
                _unanswered.RemoveAt(0);
            }

            _unanswered.Add(new Challenge(purpose, user, value, now + Lifetime));
        }

        return value;
    }

    /// <summary>Removes a challenge, so that it is answered only once. False if it is unknown or has expired.</summary>
    public bool TryTake(ChallengePurpose purpose, string user, ReadOnlySpan<byte> value, TimeSpan now)
    {
        lock (_lock)
        {
            for (int i = 0; i < _unanswered.Count; i++)
            {
                Challenge challenge = _unanswered[i];
                if (challenge.Purpose == purpose && challenge.User == user && CryptographicOperations.FixedTimeEquals(challenge.Value, value))
                {
                    _unanswered.RemoveAt(i);
                    return challenge.Expires > now;
                }
            }

            return false;
        }
    }

    private sealed record Challenge(ChallengePurpose Purpose, string User, byte[] Value, TimeSpan Expires);
}
