using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Kms;
using Strongroom.Kms.Stores;

namespace Strongroom.ServiceHost.KmsHosting;

/// <summary>Finds this deployment's clusters for custom key stores.</summary>
internal sealed class DeployedClusters(Layout layout) : ICustomerClusters
{
    public async Task<CustomerCluster?> FindAsync(string id, CancellationToken cancel)
    {
        var control = new ClusterControl(layout);
        if (DeploymentFile.Read(layout).Clusters.FirstOrDefault(known => known.Cluster == id) is not { } cluster)
        {
            return ListedClusters.Contains(layout, id) ? new CustomerCluster(IsActive: false, [], "", "", null) : null;
        }

        var described = await control.DescribeAsync(cluster, cancel);
        var hsmsHere = described.Hsms.Where(hsm => hsm.State == CloudHsmState.Active).ToArray();
        var serving = hsmsHere.Length > 0 ? hsmsHere : await control.DescribeElsewhereAsync(cluster, cancel);
        string[] zones = [.. serving.Where(hsm => hsm.State == CloudHsmState.Active).Select(hsm => hsm.Zone)];
        if (zones.Length == 0 || described.State is not (CloudHsmState.Active or CloudHsmState.Degraded))
        {
            return new CustomerCluster(IsActive: false, zones, "", "", null);
        }

        var hsms = await control.ClientOptionsAsync(cluster, cancel);
        if (new KmsFiles(layout).Read() is { ClusterClientCertificate: { } own } kms)
        {
            hsms = hsms with { ClientCertificate = ClientCertificateFiles.Read(own, kms.ClusterClientKey), ReadClientCertificate = null };
        }

        using var certificate = X509Certificate2.CreateFromPem((await control.FindCertificatesAsync(cluster, cancel)).ClusterCertificate);
        var trustAnchor = await File.ReadAllTextAsync(control.TrustAnchorFile(cluster), cancel);
        return new CustomerCluster(IsActive: true, zones, trustAnchor, ClusterTrust.KeySha256(certificate), hsms);
    }
}
