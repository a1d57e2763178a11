namespace Strongroom.Client.Keys;

/// <summary>A key of the cluster, with the login that may use it.</summary>
internal sealed class HsmKey(StandingLogin login, ulong handle)
{
    public StandingLogin Login => login;

    public ulong Handle => handle;

    /// <exception cref="CryptographicException">The HSM refuses, or no HSM answers. The message contains the reason.</exception>
    public async Task<byte[]> PerformAsync(Use use, WireMechanism mechanism, ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        try
        {
            return (await login.AskAsync(session => session.PerformAsync(use, mechanism, handle, data, cancel), cancel).ConfigureAwait(false)).Data.ToArray();
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            throw new CryptographicException(failed.Message, failed);
        }
    }
}
