using Strongroom.Client;

namespace Strongroom.Deployment.Clusters;

/// <summary>Finds out whether a cluster that enforces mTLS refuses a client. Without this, the client only retries until its time is over.</summary>
internal static class MtlsProbe
{
    /// <returns>The cause as a sentence. Null if the client is admitted, or fails for another reason.</returns>
    public static async Task<string?> FindRefusalAsync(HsmClientOptions options, CancellationToken cancel)
    {
        try
        {
            await using var client = new HsmClient(options with { StopsWhenCertificateIsRefused = true });
            await client.ListTrustAnchorsAsync(cancel);
            return null;
        }
        catch (HsmUnreachableException failed) when (failed.IsCertificateRefused)
        {
            return options.ClientCertificate is null
                ? $"{options.ClusterId} requires a client certificate (mTLS). Backups do not contain one."
                : $"{options.ClusterId} refuses the client certificate (mTLS). It must be valid, and from one of the cluster's trust anchors.";
        }
        catch (Exception failed) when (failed is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return null;
        }
    }
}
