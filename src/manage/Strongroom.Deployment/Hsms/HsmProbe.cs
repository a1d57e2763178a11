using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms;

/// <summary>The result of using a key at an HSM, over the network and as a client does.</summary>
/// <param name="Failure">Empty if the key has worked.</param>
/// <param name="ClockOffset">How far the HSM's clock is ahead of this machine's.</param>
/// <param name="ShareSet">The id of the set of shares that opens the HSM; empty if it has none.</param>
public sealed record HsmProbe(string Cluster, string Failure, TimeSpan ClockOffset = default, string ShareSet = "")
{
    internal static async Task<HsmProbe> RunAsync(HsmClient client, string cluster, CancellationToken cancel)
    {
        try
        {
            var reply = await client.CallAsync<ProbeRequest, ProbeReply>(new(), cancel);
            return new(cluster, reply.Failure, DateTimeOffset.FromUnixTimeSeconds((long)reply.Time) - DateTimeOffset.UtcNow, reply.ShareSet);
        }
        catch (HsmRefusedException refusal)
        {
            return new(cluster, refusal.Cause);
        }
    }
}
