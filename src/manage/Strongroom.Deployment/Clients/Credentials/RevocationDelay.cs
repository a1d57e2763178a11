using System.Net;
using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>The time in which a server that is cut off from the others can still accept a revoked credential.</summary>
internal static class RevocationDelay
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>Waits until all KMS servers refuse revoked credentials, which takes up to a second.</summary>
    /// <remarks>HSMs need the same time, unless the setting revocation-within is higher.</remarks>
    public static Task WaitAsync(TimeProvider time, CancellationToken cancel) => Task.Delay(TimeSpan.FromSeconds(1), time, cancel);

    /// <summary>Checks that every HSM has a revocation, if revocation-within is longer than the usual wait.</summary>
    /// <remarks>An HSM answers a client only when it has all of that client's changes.</remarks>
    /// <exception cref="RefusalException">An HSM does not answer.</exception>
    public static async Task RequireAllHsmsAsync(HsmClient admin, CancellationToken cancel)
    {
        var maxDelay = (await admin.ListSettingsAsync(cancel)).FirstOrDefault(setting => setting.Name == "revocation-within").Value;
        if (maxDelay is null or "1s")
        {
            return;
        }

        foreach (var hsm in (await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms)
        {
            try
            {
                var address = (await Outgoing.ResolveAsync(hsm.Address, cancel))[0];
                await using var client = admin.At(new IPEndPoint(address, (int)hsm.Port), AnswerWithin);
                await client.ListUsersAsync(cancel); // Any answer shows that this HSM has the change.
            }
            catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or SocketException)
            {
                throw new RefusalException(
                    $"the HSM at {hsm.Address} does not answer. If it is cut off but runs, it accepts the old credentials for up to {maxDelay} (revocation-within)",
                    inner: failed
                );
            }
        }
    }
}
