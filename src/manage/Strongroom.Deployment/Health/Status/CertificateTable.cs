using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Backups.Parts;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Setup.Ceremony;
using Kind = Strongroom.Deployment.Clusters.Certificates.CertificateKind;

namespace Strongroom.Deployment.Health.Status;

/// <summary>
/// Every certificate that the deployment on this machine depends on, and when it expires. <c>status</c>, <c>doctor</c>, the console and the servers' metrics all
/// warn from this table. It reads files where it can, so it also covers HSMs that are sealed or down.
/// </summary>
/// <param name="console">Reads the certificates of the web console, whose settings belong to a higher layer.</param>
public sealed class CertificateTable(Layout layout, Func<IEnumerable<DatedCertificate>> console)
{
    /// <summary>Returns the certificates, ordered by their expiry dates.</summary>
    /// <param name="hsms">The state of the HSMs. Only they know the trust anchors for clients.</param>
    public async Task<DatedCertificate[]> ReadAsync(IReadOnlyList<HsmStatus> hsms, CancellationToken cancel) =>
        [.. ReadFiles(hsms).Concat(await AskMembersAsync(cancel)).OrderBy(one => one.Expires)];

    /// <summary>Returns the certificates of those members of a separate etcd that answer.</summary>
    internal async Task<DatedCertificate[]> AskMembersAsync(CancellationToken cancel)
    {
        var members = await Task.WhenAll(DeploymentFile.Read(layout).Clusters.SelectMany(cluster => Readable(() => OfEtcdMembers(cluster, cancel))));
        return [.. members.Where(member => member.Expires is not null).Distinct()];
    }

    /// <summary>Returns the certificates of the endpoint and of the other servers.</summary>
    internal static IEnumerable<DatedCertificate> OfServers(Layout layout) => ServerPart.All.SelectMany(part => Readable(() => part.Certificates(layout)));

    /// <summary>Like <see cref="ReadAsync"/>, but asks no other machine.</summary>
    internal DatedCertificate[] ReadFiles(IReadOnlyList<HsmStatus> hsms)
    {
        var deployment = DeploymentFile.Read(layout);
        var clusters = deployment.Clusters;
        DatedCertificate[] all =
        [
            .. clusters.SelectMany(OfCluster),
            .. hsms.SelectMany(OfTrustAnchors),
            .. deployment.Hsms.SelectMany(OfIdentity),
            .. deployment.Hsms.SelectMany(hsm => Readable(() => OfReceivers(hsm))),
            .. clusters.SelectMany(cluster => Readable(() => OfEtcd(cluster))),
            .. Readable(OfClients),
            .. OfServers(layout),
            .. Readable(console),
        ];
        return [.. all.Distinct().OrderBy(one => one.Expires)];
    }

    private IEnumerable<DatedCertificate> OfCluster(DeployedCluster cluster)
    {
        var hsms = new ClusterControl(layout).Hsms(cluster);
        string[] folders = [.. hsms.Select(hsm => layout.Hsm(hsm.Id))];

        // The ceremony's folder is usually offline, so each HSM's folder has copies of its roots' certificates.
        string[] ceremonies = folders.Any(folder => File.Exists(CeremonyRoots.RootCertificateFile(folder, RootKind.Owner)))
            ? folders
            : [.. hsms.Select(hsm => hsm.Ceremony ?? layout.Ceremony)];
        return
        [
            .. Newest(Kind.Cluster, folders.Select(folder => Path.Combine(folder, "cluster.crt"))),
            .. Newest(Kind.CustomerCa, folders.Select(folder => Path.Combine(folder, "customerCA.crt"))),
            .. Newest(Kind.OwnerRoot, ceremonies.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Owner))),
            .. Newest(Kind.ManufacturerRoot, ceremonies.Select(folder => CeremonyRoots.RootCertificateFile(folder, RootKind.Manufacturer))),
        ];

        // An HSM that is down still has the certificate from before the last renewal.
        IEnumerable<DatedCertificate> Newest(Kind kind, IEnumerable<string> copies) =>
            copies.Where(File.Exists).OrderByDescending(File.GetLastWriteTimeUtc).Take(1).Select(file => Chain(kind, cluster.Cluster, file));
    }

    private IEnumerable<DatedCertificate> OfIdentity(HsmRecord hsm) =>
        from one in new[] { (Kind: Kind.HardwareOwner, Name: "owner-hardware.crt"), (Kind: Kind.HardwareManufacturer, Name: "manufacturer-hardware.crt") }
        let file = Path.Combine(layout.Hsm(hsm.Id), one.Name)
        where File.Exists(file)
        select Chain(one.Kind, hsm.Hsm, file);

    private IEnumerable<DatedCertificate> OfReceivers(HsmRecord hsm) =>
        InheritedSettings.AuthorityFiles(SavedJson.ReadNode(layout.HsmSettings(hsm.Id))).Select(file => Authorities(Kind.AuditReceiverCa, hsm.Hsm, file));

    private static IEnumerable<DatedCertificate> OfTrustAnchors(HsmStatus hsm) =>
        HsmMetrics.TrustAnchors(hsm.Counters).Select(anchor => new DatedCertificate(Kind.ClientCa, hsm.Cluster, anchor.Reference, anchor.Expires));

    private DatedCertificate[] OfEtcd(DeployedCluster cluster) =>
        cluster.Etcd is not null
            ?
            [
                .. Directory
                    .GetFiles(layout.Etcd(cluster.Id), "*.crt")
                    .Select(file => Chain(Kind.OwnEtcd, cluster.Cluster, file))
                    .OrderBy(one => one.Expires)
                    .Take(1),
            ]
        : cluster.Member is null && new ClusterStore(layout, cluster).ForeignAccess is { } access
            ? [Authorities(Kind.EtcdCa, cluster.Cluster, access.Ca), Chain(Kind.EtcdClient, cluster.Cluster, access.Certificate)]
        : [];

    private IEnumerable<Task<DatedCertificate>> OfEtcdMembers(DeployedCluster cluster, CancellationToken cancel) =>
        cluster.Member is null && new ClusterStore(layout, cluster).ForeignAccess is { } access
            ? access.Endpoints.Select(async member => new DatedCertificate(
                Kind.EtcdMember,
                member,
                member,
                await CertificateDates.OfMemberAsync(member, access, cancel)
            ))
            : [];

    // The file has our own form, or CloudHSM's form if a configure tool wrote it.
    private IEnumerable<DatedCertificate> OfClients() =>
        from entry in (
            File.Exists(ClientConfiguration.PathIn(layout)) ? SavedJson.ReadNode(ClientConfiguration.PathIn(layout))?["clusters"] as JsonArray : null
        ) ?? []
        let cluster = entry?["cluster"] ?? entry
        let id = (string?)cluster?["cluster_id"] ?? "clients"
        from one in (DatedCertificate[])
            [
                .. IfSet((string?)(cluster?["ca_file"] ?? cluster?["hsm_ca_file"]), file => Authorities(Kind.ClientTrust, id, file)),
                .. IfSet((string?)(cluster?["client_cert_hsm_tls_path"] ?? cluster?["client_cert_path"]), file => Chain(Kind.Client, id, file)),
            ]
        select one;

    private static DatedCertificate Chain(Kind kind, string of, string file) => DatedCertificate.OfChain(kind, of, file);

    private static DatedCertificate Authorities(Kind kind, string of, string file) => DatedCertificate.OfAuthorities(kind, of, file);

    private static DatedCertificate[] IfSet(string? file, Func<string, DatedCertificate> read) => file is { Length: > 0 } ? [read(file)] : [];

    // The server or HSM that needs a damaged settings file reports it. The other rows must still be shown.
    private static T[] Readable<T>(Func<IEnumerable<T>> part)
    {
        try
        {
            return [.. part()];
        }
        catch (Exception damaged)
            when (damaged is RefusalException or IdentityException or IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return [];
        }
    }
}
