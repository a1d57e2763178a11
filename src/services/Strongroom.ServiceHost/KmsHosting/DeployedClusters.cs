using Strongroom.Client;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms.CustomKeyStores;

namespace Strongroom.ServiceHost.KmsHosting;

/// <summary>Finds this deployment's clusters for custom key stores.</summary>
internal sealed class DeployedClusters(Layout layout, ControlPlaneClient control) : ICustomerClusters
{
    public async Task<CustomerCluster?> FindAsync(string id, CancellationToken cancel)
    {
        var described = await control.AskAsync(ControlRequests.DescribeCluster, id, cancel);
        if (described is not { IsActive: true })
        {
            return described is null ? null : new CustomerCluster(IsActive: false, described.Zones, TrustAnchor: "", Lineage: "", Hsms: null);
        }

        var access = await control.AskAsync(ControlRequests.ReachCluster, id, cancel);
        var hsms = access.ToOptions(control);
        var kms = new KmsFiles(layout).Read()?.WithFiles(new LentFiles(layout).Find);
        if (kms is { ClusterClientCertificate: { } certificate, ClusterClientKey: var key })
        {
            var withKey = ClientCertificateFile.Read(certificate, key);
            hsms = hsms with { ClientCertificate = withKey, ReadClientCertificate = null };
        }

        return new CustomerCluster(IsActive: true, described.Zones, access.TrustAnchor, access.KeySha256, hsms);
    }
}
