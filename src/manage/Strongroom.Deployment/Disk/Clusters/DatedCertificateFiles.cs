using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>Finds the certificate files of clusters, HSMs and clients, and reads their dates.</summary>
internal sealed class DatedCertificateFiles(Layout layout)
{
    public IEnumerable<DatedCertificate> OfCluster(DeployedCluster cluster)
    {
        var hsms = Array.FindAll(DeploymentFile.Read(layout).Hsms, hsm => hsm.Cluster == cluster.Cluster);
        string[] folders = [.. hsms.Select(hsm => layout.Hsm(hsm.Id))];

        // The ceremony's folder is usually offline, so each HSM's folder has copies of its roots' certificates.
        string[] ceremonies = folders.Any(folder => File.Exists(CeremonyRoots.RootCertificateFile(folder, RootKind.Owner)))
            ? folders
            : [.. hsms.Select(hsm => hsm.Ceremony ?? layout.Ceremony)];
        return
        [
            .. Newest(CertificateKind.Cluster, hsms.Select(hsm => new HsmClusterFiles(layout, hsm.Id).CertificateFile)),
            .. Newest(CertificateKind.CustomerCa, hsms.Select(hsm => new HsmClusterFiles(layout, hsm.Id).TrustAnchorFile)),
            .. Newest(CertificateKind.OwnerRoot, ceremonies.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Owner))),
            .. Newest(CertificateKind.ManufacturerRoot, ceremonies.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Manufacturer))),
        ];

        // An HSM that is down still has the certificate from before the last renewal.
        IEnumerable<DatedCertificate> Newest(CertificateKind kind, IEnumerable<string> copies) =>
            copies.Where(File.Exists).OrderByDescending(File.GetLastWriteTimeUtc).Take(1).Select(file => Chain(kind, cluster.Cluster, file));
    }

    public IEnumerable<DatedCertificate> OfIdentity(HsmRecord hsm) =>
        from one in new[]
        {
            (Kind: CertificateKind.HardwareOwner, Name: "owner-hardware.crt"),
            (Kind: CertificateKind.HardwareManufacturer, Name: "manufacturer-hardware.crt"),
        }
        let file = Path.Combine(layout.Hsm(hsm.Id), one.Name)
        where File.Exists(file)
        select Chain(one.Kind, hsm.Hsm, file);

    public IEnumerable<DatedCertificate> OfReceivers(HsmRecord hsm) =>
        InheritedSettings
            .AuthorityFiles(SavedJson.ReadNode(layout.HsmSettings(hsm.Id)))
            .Select(file => Authorities(CertificateKind.AuditReceiverCa, hsm.Hsm, file));

    public DatedCertificate[] OfEtcd(DeployedCluster cluster)
    {
        if (cluster.Etcd is not null)
        {
            return
            [
                .. new OwnEtcdFiles(layout, cluster.Id)
                    .ListCertificates()
                    .Select(file => Chain(CertificateKind.OwnEtcd, cluster.Cluster, file))
                    .OrderBy(one => one.Expires)
                    .Take(1),
            ];
        }

        if (cluster.Member is null && new ClusterStore(layout, cluster).ForeignAccess is { } access)
        {
            return [Authorities(CertificateKind.EtcdCa, cluster.Cluster, access.Ca), Chain(CertificateKind.EtcdClient, cluster.Cluster, access.Certificate)];
        }

        return [];
    }

    // The file has our own form, or CloudHSM's form if a configure tool wrote it.
    public IEnumerable<DatedCertificate> OfClients() =>
        from entry in (
            File.Exists(ClientConfiguration.PathIn(layout)) ? SavedJson.ReadNode(ClientConfiguration.PathIn(layout))?["clusters"] as JsonArray : null
        ) ?? []
        let cluster = entry?["cluster"] ?? entry
        let id = (string?)cluster?["cluster_id"] ?? "clients"
        from one in (DatedCertificate[])
            [
                .. IfSet((string?)(cluster?["ca_file"] ?? cluster?["hsm_ca_file"]), file => Authorities(CertificateKind.ClientTrust, id, file)),
                .. IfSet((string?)(cluster?["client_cert_hsm_tls_path"] ?? cluster?["client_cert_path"]), file => Chain(CertificateKind.Client, id, file)),
            ]
        select one;

    private static DatedCertificate Chain(CertificateKind kind, string of, string file) => DatedCertificate.OfChain(kind, of, file);

    private static DatedCertificate Authorities(CertificateKind kind, string of, string file) => DatedCertificate.OfAuthorities(kind, of, file);

    private static DatedCertificate[] IfSet(string? file, Func<string, DatedCertificate> read) => file is { Length: > 0 } ? [read(file)] : [];
}
