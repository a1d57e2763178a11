using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>Finds the certificate files of clusters, HSMs and clients, and reads their dates.</summary>
internal sealed class DatedCertificateFiles(Layout layout)
{
    private static readonly (CertificateKind Kind, string Name)[] IdentityFiles =
    [
        (CertificateKind.HardwareOwner, "owner-hardware.crt"),
        (CertificateKind.HardwareManufacturer, "manufacturer-hardware.crt"),
    ];

    public IEnumerable<DatedCertificate> ReadClusterDates(DeployedCluster cluster)
    {
        var hsms = Array.FindAll(DeploymentFile.Read(layout).Hsms, hsm => hsm.Cluster == cluster.Cluster);
        string[] hsmFolders = [.. hsms.Select(hsm => layout.Hsm(hsm.Id))];

        // The ceremony's folder is usually offline, so each HSM's folder has copies of its roots' certificates.
        var hasCopies = hsmFolders.Any(folder => File.Exists(CeremonyRoots.RootCertificateFile(folder, RootKind.Owner)));
        string[] rootFolders = hasCopies ? hsmFolders : [.. hsms.Select(hsm => hsm.Ceremony ?? layout.Ceremony)];
        return
        [
            .. ReadNewest(CertificateKind.Cluster, hsms.Select(hsm => new HsmClusterFiles(layout, hsm.Id).CertificateFile)),
            .. ReadNewest(CertificateKind.CustomerCa, hsms.Select(hsm => new HsmClusterFiles(layout, hsm.Id).TrustAnchorFile)),
            .. ReadNewest(CertificateKind.OwnerRoot, rootFolders.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Owner))),
            .. ReadNewest(CertificateKind.ManufacturerRoot, rootFolders.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Manufacturer))),
        ];

        // An HSM that is down still has the certificate from before the last renewal.
        IEnumerable<DatedCertificate> ReadNewest(CertificateKind kind, IEnumerable<string> copies) =>
            copies.Where(File.Exists).OrderByDescending(File.GetLastWriteTimeUtc).Take(1).Select(file => DatedCertificate.OfChain(kind, cluster.Cluster, file));
    }

    public IEnumerable<DatedCertificate> ReadIdentityDates(HsmRecord hsm) =>
        from identity in IdentityFiles
        let file = Path.Combine(layout.Hsm(hsm.Id), identity.Name)
        where File.Exists(file)
        select DatedCertificate.OfChain(identity.Kind, hsm.Hsm, file);

    public IEnumerable<DatedCertificate> ReadReceiverDates(HsmRecord hsm) =>
        InheritedSettings
            .AuthorityFiles(SavedJson.ReadNode(layout.HsmSettings(hsm.Id)))
            .Select(file => DatedCertificate.OfAuthorities(CertificateKind.AuditReceiverCa, hsm.Hsm, file));

    public DatedCertificate[] ReadEtcdDates(DeployedCluster cluster)
    {
        if (cluster.Etcd is not null)
        {
            var files = new OwnEtcdFiles(layout, cluster.Id).ListCertificates();
            var dated = files.Select(file => DatedCertificate.OfChain(CertificateKind.OwnEtcd, cluster.Cluster, file));
            return [.. dated.OrderBy(certificate => certificate.Expires).Take(1)];
        }

        if (cluster.Member is null && new ClusterStore(layout, cluster).ForeignAccess is { } access)
        {
            return
            [
                DatedCertificate.OfAuthorities(CertificateKind.EtcdCa, cluster.Cluster, access.Ca),
                DatedCertificate.OfChain(CertificateKind.EtcdClient, cluster.Cluster, access.Certificate),
            ];
        }

        return [];
    }

    public IEnumerable<DatedCertificate> ReadClientDates()
    {
        var path = ClientConfiguration.PathIn(layout);
        var entries = File.Exists(path) ? SavedJson.ReadNode(path)?["clusters"] as JsonArray : null;
        return (entries ?? []).SelectMany(ReadEntryDates);
    }

    // The file has our own form, or CloudHSM's form if a configure tool wrote it.
    private static DatedCertificate[] ReadEntryDates(JsonNode? entry)
    {
        var cluster = entry?["cluster"] ?? entry;
        var id = (string?)cluster?["cluster_id"] ?? "clients";
        var caFile = cluster?["ca_file"] ?? cluster?["hsm_ca_file"];
        var clientFile = cluster?["client_cert_hsm_tls_path"] ?? cluster?["client_cert_path"];
        return
        [
            .. ReadIfSet((string?)caFile, file => DatedCertificate.OfAuthorities(CertificateKind.ClientTrust, id, file)),
            .. ReadIfSet((string?)clientFile, file => DatedCertificate.OfChain(CertificateKind.Client, id, file)),
        ];
    }

    private static DatedCertificate[] ReadIfSet(string? file, Func<string, DatedCertificate> read) => file is { Length: > 0 } ? [read(file)] : [];
}
