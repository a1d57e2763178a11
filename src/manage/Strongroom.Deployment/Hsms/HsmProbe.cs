using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms;

/// <summary>The result of using a key at an HSM, over the network and as a client does.</summary>
/// <param name="Failure">Empty if the key has worked.</param>
/// <param name="ClockOffset">How far the HSM's clock is ahead of this machine's.</param>
/// <param name="ShareSet">The id of the set of shares that opens the HSM; empty if it has none.</param>
public sealed record HsmProbe(string Cluster, string Failure, TimeSpan ClockOffset = default, string ShareSet = "")
{
    /// <returns>Null for an HSM before release 0.10, which has no probe.</returns>
    internal static async Task<HsmProbe?> RunAsync(HsmClient client, string cluster, CancellationToken cancel)
    {
        try
        {
            var reply = await client.CallAsync<ProbeRequest, ProbeReply>(new(), cancel);
            return new(cluster, reply.Failure, DateTimeOffset.FromUnixTimeSeconds((long)reply.Time) - DateTimeOffset.UtcNow, reply.ShareSet);
        }
        catch (HsmRefusedException refusal)
        {
            return refusal.Rv == Ckr.FunctionNotSupported ? null : new(cluster, refusal.Cause);
        }
    }
}
