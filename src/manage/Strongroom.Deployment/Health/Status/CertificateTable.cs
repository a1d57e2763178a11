using System.Text.Json;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Hsms;
using Kind = Strongroom.Deployment.Clusters.Certificates.CertificateKind;

namespace Strongroom.Deployment.Health.Status;

/// <summary>
/// Every certificate that the deployment on this machine depends on, and when it expires. <c>status</c>, <c>doctor</c>, the console and the servers' metrics all
/// warn from this table. It reads files where it can, so it also covers HSMs that are sealed or down.
/// </summary>
/// <param name="console">Reads the certificates of the web console, whose settings belong to a higher layer.</param>
public sealed class CertificateTable(Layout layout, Func<IEnumerable<DatedCertificate>> console)
{
    /// <param name="hsms">The state of the HSMs. Only they know the trust anchors for clients.</param>
    public async Task<DatedCertificate[]> ReadAsync(IReadOnlyList<HsmStatus> hsms, CancellationToken cancel) =>
        [.. ReadFiles(hsms).Concat(await AskMembersAsync(cancel)).OrderBy(row => row.Expires)];

    /// <summary>Returns the certificates of those members of a separate etcd that answer.</summary>
    internal async Task<DatedCertificate[]> AskMembersAsync(CancellationToken cancel)
    {
        var clusters = DeploymentFile.Read(layout).Clusters;
        var answers = clusters.SelectMany(cluster => ReadOrEmpty(() => AskMembersOfCluster(cluster, cancel)));
        var members = await Task.WhenAll(answers);
        return [.. members.Where(member => member.Expires is not null).Distinct()];
    }

    internal static IEnumerable<DatedCertificate> ReadServerCertificates(Layout layout) =>
        ServerPart.All.SelectMany(part => ReadOrEmpty(() => part.Certificates(layout)));

    /// <summary>Like <see cref="ReadAsync"/>, but asks no other machine.</summary>
    internal DatedCertificate[] ReadFiles(IReadOnlyList<HsmStatus> hsms)
    {
        var deployment = DeploymentFile.Read(layout);
        var clusters = deployment.Clusters;
        var files = new DatedCertificateFiles(layout);
        DatedCertificate[] all =
        [
            .. clusters.SelectMany(files.ReadClusterDates),
            .. hsms.SelectMany(ListTrustAnchors),
            .. deployment.Hsms.SelectMany(files.ReadIdentityDates),
            .. deployment.Hsms.SelectMany(hsm => ReadOrEmpty(() => files.ReadReceiverDates(hsm))),
            .. clusters.SelectMany(cluster => ReadOrEmpty(() => files.ReadEtcdDates(cluster))),
            .. ReadOrEmpty(files.ReadClientDates),
            .. ReadServerCertificates(layout),
            .. ReadOrEmpty(console),
        ];
        return [.. all.Distinct().OrderBy(row => row.Expires)];
    }

    private static IEnumerable<DatedCertificate> ListTrustAnchors(HsmStatus hsm) =>
        hsm.Report.TrustAnchors.Select(anchor => new DatedCertificate(Kind.ClientCa, hsm.Cluster, anchor.Key, anchor.Value));

    private IEnumerable<Task<DatedCertificate>> AskMembersOfCluster(DeployedCluster cluster, CancellationToken cancel)
    {
        if (cluster.Member is not null || new ClusterStore(layout, cluster).ForeignAccess is not { } access)
        {
            return [];
        }

        return access.Endpoints.Select(async member =>
        {
            var expires = await MemberCertificate.AskExpiryAsync(member, access, cancel);
            return new DatedCertificate(Kind.EtcdMember, member, member, expires);
        });
    }

    // Ignores a damaged settings file, so that the other rows are still shown. Its server or HSM reports the damage.
    private static T[] ReadOrEmpty<T>(Func<IEnumerable<T>> part)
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
