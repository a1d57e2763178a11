using System.Net;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters;

/// <summary>Facts about a cluster that the local HSMs have stored in files.</summary>
/// <remarks>With them, local programs find the remote HSMs even while all local HSMs are sealed or stopped.</remarks>
internal sealed class KnownCluster(GetCertificatesReply certificates, HsmPlace[] elsewhere)
{
    public GetCertificatesReply Certificates => certificates;

    public IEnumerable<IPEndPoint> EndPoints => elsewhere.Select(place => new IPEndPoint(IPAddress.Parse(place.Address), place.Port));

    /// <summary>Reads the cluster's certificate, its CA and its remote HSMs from a local HSM's files.</summary>
    /// <returns>Null if the cluster has no HSM on another machine, or if none of those HSMs is known.</returns>
    public static KnownCluster? Find(Layout layout, IReadOnlyCollection<HsmRecord> localHsms)
    {
        foreach (var hsm in localHsms)
        {
            var files = new HsmClusterFiles(layout, hsm.Id);
            var remoteHsms = ReadRemoteHsms(layout.Hsm(hsm.Id), localHsms);
            var certificate = files.ReadCertificate() ?? "";
            var anchor = files.ReadTrustAnchor() ?? "";
            if (remoteHsms.Length > 0 && certificate.Length > 0)
            {
                var reply = new GetCertificatesReply(
                    ClusterCsr: "",
                    HsmCertificate: "",
                    OwnerHardwareCertificate: "",
                    ManufacturerHardwareCertificate: "",
                    ClusterCertificate: certificate,
                    TrustAnchor: anchor
                );
                return new KnownCluster(reply, remoteHsms);
            }
        }

        return null;
    }

    public static HsmPlace[] FindRemoteHsms(Layout layout, IReadOnlyCollection<HsmRecord> localHsms) =>
        localHsms.Select(hsm => ReadRemoteHsms(layout.Hsm(hsm.Id), localHsms)).FirstOrDefault(places => places.Length > 0) ?? [];

    private static HsmPlace[] ReadRemoteHsms(string stateDirectory, IReadOnlyCollection<HsmRecord> localHsms)
    {
        var localIds = localHsms.Select(hsm => hsm.Hsm).ToHashSet();
        return [.. HsmPlace.Read(stateDirectory).Where(place => !localIds.Contains(place.Hsm))];
    }
}
