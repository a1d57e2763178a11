using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Clients;

/// <summary>DIR/client and DIR/env. With them, the applications and shells of this machine find one cluster of DIR.</summary>
public static class ClientFiles
{
    /// <summary>The label of the cluster's PKCS#11 token, which is the same as in CloudHSM.</summary>
    public const string TokenLabel = "hsm1";

    /// <summary>Writes DIR/client and DIR/env for an initialized cluster, and replaces existing files.</summary>
    /// <param name="pin"><c>user:password</c> for DIR/env. If null, the operator must set the PIN.</param>
    public static async Task WriteAsync(Layout layout, DeployedCluster cluster, string? pin, CancellationToken cancel)
    {
        var developmentLabel = DevelopmentMode.IsDevelopmentCluster(cluster.Cluster) ? DevelopmentRecord.Read(layout).Label : null;
        var label = developmentLabel ?? TokenLabel;
        var clusters = new ClusterControl(layout);
        using var certificate = X509Certificate2.CreateFromPem((await clusters.GetCertificatesAsync(cluster, cancel)).ClusterCertificate);
        var folder = new ClientFolder(layout);
        folder.CopyAuthority(clusters.TrustAnchorFile(cluster));
        var hsms = AddressesOf(clusters.Hsms(cluster));
        var entry = new ClientConfiguration.Cluster(cluster.Cluster, label, folder.AuthorityFile, ClusterTrust.KeySha256(certificate), hsms);
        var log = new ClientConfiguration.Logging(Path.Combine(layout.Client, "pkcs11.log"), "info");
        new ClientConfiguration([entry], log).Write(layout);
        ShellEnvironment.Write(layout, label, pin);
    }

    /// <summary>Writes the client files if there are none. Returns false if those of another cluster stay.</summary>
    public static async Task<bool> WriteMissingAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        if (!new ClientFolder(layout).HasCluster)
        {
            await WriteAsync(layout, cluster, pin: null, cancel);
        }

        return new ClientFolder(layout).HasEntryFor(cluster);
    }

    /// <summary>Updates the addresses of the cluster's HSMs in DIR/client, if its files are for this cluster.</summary>
    public static void FollowHsms(Layout layout, DeployedCluster cluster)
    {
        if (new ClientFolder(layout).HasEntryFor(cluster))
        {
            ClientConfiguration.SetHsms(layout, cluster.Cluster, AddressesOf(new ClusterControl(layout).Hsms(cluster)));
        }
    }

    /// <summary>Replaces the customer's CA in DIR/client, if its files are for this cluster.</summary>
    public static async Task FollowAuthorityAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var clusters = new ClusterControl(layout);
        var trustAnchor = (await clusters.GetCertificatesAsync(cluster, cancel)).TrustAnchor;
        clusters.SaveTrustAnchor(cluster, trustAnchor);
        if (new ClientFolder(layout).HasEntryFor(cluster))
        {
            new ClientFolder(layout).WriteAuthority(trustAnchor);
        }
    }

    /// <summary>Deletes the client files if they are for this cluster, which no longer exists.</summary>
    public static void Remove(Layout layout, DeployedCluster cluster)
    {
        if (new ClientFolder(layout).HasEntryFor(cluster))
        {
            new ClientFolder(layout).DeleteCluster();
            EndpointEnvironment.Write(layout);
            ApplicationEnvironment.Write(layout);
        }
    }

    private static ClientConfiguration.Hsm[] AddressesOf(HsmRecord[] hsms) =>
        [.. hsms.Select(hsm => new ClientConfiguration.Hsm(hsm.Address, HsmAddress.Port))];
}
