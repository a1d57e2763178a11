using System.Collections.Concurrent;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// Limits decryptions whose failures reveal something about the plaintext. (With PKCS#1 v1.5, Bleichenbacher's attack needs thousands to
/// millions of them.) A user can fail <see cref="Burst"/> times at once, and then once in each <see cref="Refill"/>. After more failures,
/// all such decryptions of that user are refused for some time, even valid ones. Successful decryptions are not counted, so they do not
/// slow down a server.
/// Each HSM counts the failures in its own memory, so a cluster of n HSMs allows n times as many.
/// </summary>
internal sealed class OracleGuard(TimeProvider clock, Func<ClusterSettings> settings)
{
    public const int Burst = 100;
    public static readonly TimeSpan Refill = TimeSpan.FromSeconds(10);

    // When all failures of a user will have expired, in ticks of the clock. The number of users limits the size of this table.
    private readonly ConcurrentDictionary<string, long> _forgivenAt = new();

    /// <summary>Refuses PKCS#1 v1.5 decryption if it is off. Refuses possible padding oracles if the user has
    /// <see cref="Burst"/> recent failures.</summary>
    public Outcome Admit(Mechanism mechanism, Use use, string user)
    {
        if (mechanism.IsPkcs1Decryption(use) && !settings().Pkcs1Decryption)
        {
            return Refusals.Pkcs1Off;
        }

        if (!mechanism.IsOracle(use))
        {
            return Outcome.Ok;
        }

        if (_forgivenAt.TryGetValue(user, out var forgivenAt) && forgivenAt - Now > (Burst - 1) * Refill.Ticks)
        {
            return Refusals.TooManyFailures;
        }

        return Outcome.Ok;
    }

    /// <summary>Counts a failed decryption. One of a user's failures is forgiven every <see cref="Refill"/>.</summary>
    public void CountIfFailed(Mechanism mechanism, Use use, string user, Rv result)
    {
        if (result == Rv.EncryptedDataInvalid && mechanism.IsOracle(use))
        {
            _forgivenAt.AddOrUpdate(user, _ => Now + Refill.Ticks, (_, forgivenAt) => Math.Max(forgivenAt, Now) + Refill.Ticks);
        }
    }

    private long Now => clock.GetUtcNow().UtcTicks;
}
