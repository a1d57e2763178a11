using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>How the servers and the console connect to a cluster.</summary>
/// <param name="Hsms">The HSMs' addresses with their ports.</param>
/// <param name="TrustAnchor">The customer's CA in PEM.</param>
/// <param name="KeySha256">Identifies the cluster's TLS key.</param>
public sealed record ClusterAccess(string Cluster, string[] Hsms, string TrustAnchor, string KeySha256)
{
    /// <summary>Asks the control plane, and returns the options for a client.</summary>
    public static async Task<HsmClientOptions> AskAsync(ControlPlaneClient control, string cluster, CancellationToken cancel) =>
        (await control.AskAsync(ControlRequests.ReachCluster, cluster, cancel)).ToOptions(control);

    public HsmClientOptions ToOptions(ControlPlaneClient control)
    {
        var lastCertificate = AskForCertificate(control, last: null);
        return new HsmClientOptions
        {
            ClusterId = Cluster,
            Hsms = [.. Hsms.Select(IPEndPoint.Parse)],
            Trust = ToTrust().RenewedBy(async cancel => (await control.AskAsync(ControlRequests.ReachCluster, Cluster, cancel)).ToTrust()),
            ClientCertificate = lastCertificate,
            ReadClientCertificate = () => lastCertificate = AskForCertificate(control, lastCertificate),
            Application = "strongroom",
        };
    }

    internal static async Task<ClusterAccess> ReadAsync(Layout layout, string id, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var cluster = clusters.Find(id);
        var (hsms, key) = await clusters.RefreshTrustAsync(cluster, cancel);
        return new(id, [.. hsms.Select(hsm => hsm.ToString())], new ClusterFolder(layout, cluster.Id).ReadTrustAnchor(), key);
    }

    /// <summary>Returns the certificate, its issuers and its private key in PEM. Null if there is none.</summary>
    internal static string? ReadClientCertificate(Layout layout, string cluster)
    {
        if (ClientConfiguration.CertificateFor(layout, cluster) is not { TargetCertificate: var certificate } context)
        {
            return null;
        }

        using var key = (AsymmetricAlgorithm?)certificate.GetRSAPrivateKey() ?? certificate.GetECDsaPrivateKey();
        var issuers = context.IntermediateCertificates.Select(issuer => issuer.ExportCertificatePem());
        return string.Join('\n', [certificate.ExportCertificatePem(), .. issuers, key?.ExportPkcs8PrivateKeyPem()]);
    }

    private ClusterTrust ToTrust()
    {
        var anchors = new X509Certificate2Collection();
        anchors.ImportFromPem(TrustAnchor);
        return new(anchors, KeySha256);
    }

    private SslStreamCertificateContext? AskForCertificate(ControlPlaneClient control, SslStreamCertificateContext? last)
    {
        try
        {
            if (control.Ask(ControlRequests.ReadClientCertificate, Cluster) is not { } pem)
            {
                return null;
            }

            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(pem);
            return CertificateContext.Create(X509Certificate2.CreateFromPem(pem, pem), chain);
        }
        catch (RefusalException)
        {
            return last; // Keep the last certificate. The client asks again for its next connection.
        }
    }
}
