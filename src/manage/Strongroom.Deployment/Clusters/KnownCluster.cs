using System.Net;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters;

/// <summary>
/// Facts about a cluster that the HSMs of this machine have stored in files. With them, programs on this machine can find the cluster's HSMs on other machines,
/// even while all HSMs of this machine are sealed or stopped.
/// </summary>
internal sealed class KnownCluster(GetCertificatesReply certificates, HsmPlace[] elsewhere)
{
    public GetCertificatesReply Certificates => certificates;

    public IEnumerable<IPEndPoint> EndPoints => elsewhere.Select(place => new IPEndPoint(IPAddress.Parse(place.Address), place.Port));

    /// <summary>Reads the cluster's certificate, its CA and its remote HSMs from a local HSM's files.</summary>
    /// <returns>Null if the cluster has no HSM on another machine, or if none of those HSMs is known.</returns>
    public static KnownCluster? Find(Layout layout, IReadOnlyCollection<HsmRecord> here)
    {
        foreach (var hsm in here)
        {
            var files = new HsmClusterFiles(layout, hsm.Id);
            var places = Elsewhere(layout.Hsm(hsm.Id), here);
            var certificate = files.ReadCertificate() ?? "";
            var anchor = files.ReadTrustAnchor() ?? "";
            if (places.Length > 0 && certificate.Length > 0)
            {
                return new(
                    new(
                        ClusterCsr: "",
                        HsmCertificate: "",
                        OwnerHardwareCertificate: "",
                        ManufacturerHardwareCertificate: "",
                        ClusterCertificate: certificate,
                        TrustAnchor: anchor
                    ),
                    places
                );
            }
        }

        return null;
    }

    public static HsmPlace[] ElsewhereOf(Layout layout, IReadOnlyCollection<HsmRecord> here) =>
        here.Select(hsm => Elsewhere(layout.Hsm(hsm.Id), here)).FirstOrDefault(places => places.Length > 0) ?? [];

    private static HsmPlace[] Elsewhere(string stateDirectory, IReadOnlyCollection<HsmRecord> localHsms) =>
        [.. HsmPlace.Read(stateDirectory).Where(place => localHsms.All(hsm => hsm.Hsm != place.Hsm))];
}
