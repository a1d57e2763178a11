using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>Reaches the cluster of a <see cref="Bundle"/>, and learns its planned changes.</summary>
/// <param name="Only">The only address to use. Null: those in the bundle, and the HSMs that these list.</param>
/// <param name="CertificateFile">The full path of the client's certificate, for a cluster that enforces mTLS.</param>
/// <param name="KeyFile">The full path of its private key.</param>
public sealed record BundleConnection(IPAddress? Only, string? CertificateFile, string? KeyFile)
{
    /// <summary>Connects without a login, and returns the bundle with the cluster's present keys, CA and HSMs.</summary>
    public async Task<Bundle> UseAsync(Bundle bundle, Func<HsmClient, Task> use, CancellationToken cancel)
    {
        // The real connection must trust only one TLS key. So first ask whether the cluster already uses its next key.
        if (bundle.NextClusterKey is { } next)
        {
            await using var probeClient = Connect(bundle, ClusterTrust.FromKeys(bundle.ClusterKey, next));
            var probe = await GetTrustAsync(probeClient, bundle, cancel);
            bundle = HasKey(probe, next) ? bundle with { ClusterKey = next } : bundle;
        }

        await using var client = Connect(bundle, ClusterTrust.FromKeys(bundle.ClusterKey, nextClusterKeySha256: null));
        var answer = await GetTrustAsync(client, bundle, cancel);
        if (!HasKey(answer, bundle.ClusterKey))
        {
            throw new RefusalException($"{bundle.Cluster} is just replacing its TLS key.", "Repeat the command.");
        }

        await use(client);
        return Apply(bundle, answer);
    }

    private static bool HasKey(GetClusterTrustReply answer, string key) => answer.Key.Equals(key, StringComparison.OrdinalIgnoreCase);

    internal Bundle Apply(Bundle bundle, GetClusterTrustReply answer)
    {
        var endPoints = Array.ConvertAll(answer.Hsms, hsm => new IPEndPoint(IPAddress.Parse(hsm.Address), (int)hsm.Port));

        // Other machines don't reach an HSM on a loopback address.
        var reachable = Array.FindAll(endPoints, endPoint => !IPAddress.IsLoopback(endPoint.Address));
        var updated = bundle with
        {
            ClusterKey = answer.Key,
            NextClusterKey = answer.NextKey is "" ? null : answer.NextKey,

            // Keep any CA that follows the cluster's own. An operator may have appended the next CA.
            ClusterCa = bundle.ClusterCa.StartsWith(answer.TrustAnchor.Trim(), StringComparison.Ordinal) ? bundle.ClusterCa : answer.TrustAnchor,
            Hsms = [.. (reachable is [] ? endPoints : reachable).Select(endPoint => endPoint.ToString())],
        };

        // If the bundle lists none of the cluster's HSMs, the cluster is a restored copy. Its clients must not call
        // the original's endpoint, so the URL gets the copy's address.
        if (Only is null || bundle.Endpoint is null || bundle.Hsms.Select(IPEndPoint.Parse).Intersect(endPoints).Any())
        {
            return updated;
        }

        var endpoint = new UriBuilder(bundle.Endpoint) { Host = Only.ToString() }.Uri.GetLeftPart(UriPartial.Authority);
        return updated with { Endpoint = endpoint };
    }

    private IPEndPoint[] AddressesOf(Bundle bundle) => Only is null ? [.. bundle.Hsms.Select(IPEndPoint.Parse).Distinct()] : [new(Only, HsmAddress.Port)];

    private HsmClient Connect(Bundle bundle, ClusterTrust trust) =>
        new(
            new HsmClientOptions
            {
                ClusterId = bundle.Cluster,
                Hsms = AddressesOf(bundle),
                FollowCluster = Only is null,
                Trust = trust,
                ClientCertificate = ReadCertificate(),
                StopsWhenCertificateIsRefused = true,
                Application = "strongroom",
                ReachWithin = TimeSpan.FromSeconds(15),
            }
        );

    private SslStreamCertificateContext? ReadCertificate()
    {
        try
        {
            return CertificateFile is null ? null : ClientCertificateFile.Read(CertificateFile, KeyFile);
        }
        catch (Exception broken) when (broken is CryptographicException or ArgumentException or InvalidDataException or IOException)
        {
            throw new RefusalException(
                $"Cannot read the certificate {CertificateFile} with the key {KeyFile}: {broken.Message}",
                "Name PEM files with --client-cert and --client-key. The key must not be encrypted.",
                broken
            );
        }
    }

    private async Task<GetClusterTrustReply> GetTrustAsync(HsmClient client, Bundle bundle, CancellationToken cancel)
    {
        try
        {
            return await client.CallAsync<GetClusterTrustRequest, GetClusterTrustReply>(new(), cancel);
        }
        catch (HsmUnreachableException refused) when (refused.IsCertificateRefused)
        {
            throw new RefusalException($"{refused.Message}.", "Name a valid certificate with --client-cert and --client-key.", refused);
        }
        catch (HsmUnreachableException unreachable)
        {
            throw new RefusalException(
                $"No HSM of {bundle.Cluster} serves at {string.Join(", ", AddressesOf(bundle).Select(hsm => hsm.ToString()))}: {unreachable.Message}",
                $"Name a machine of the cluster that works with --address. {Bundle.RenewalAdvice}",
                unreachable
            );
        }
        catch (HsmNotTrustedException untrusted)
        {
            throw new RefusalException($"{untrusted.Message}.", Bundle.RenewalAdvice, untrusted);
        }
    }
}
