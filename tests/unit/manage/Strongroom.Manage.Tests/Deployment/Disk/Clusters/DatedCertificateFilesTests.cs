using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class DatedCertificateFilesTests : EmptyDeployment
{
    private DatedCertificateFiles Dated => new(Layout);

    [Fact]
    public void OfCluster_takes_the_newest_copy_of_its_own_hsms()
    {
        Deploy(First with { Ceremony = At("offline") }, Second, First with { Hsm = "hsm-ccccccccccc", Cluster = ClusterB });
        PutOfDay($"hsms/{HsmA}/cluster.crt", 1);
        PutOfDay($"hsms/{HsmB}/cluster.crt", 2);
        PutOfDay("hsms/hsm-ccccccccccc/cluster.crt", 3);
        Put($"hsms/{HsmA}/customerCA.crt");
        Put("offline/owner-root.crt");
        Put("ceremony/manufacturer-root.crt");
        string[] common =
        [
            Row(CertificateKind.Cluster, ClusterA, $"hsms/{HsmB}/cluster.crt"),
            Row(CertificateKind.CustomerCa, ClusterA, $"hsms/{HsmA}/customerCA.crt"),
        ];

        Assert.Equal(
            [
                .. common,
                Row(CertificateKind.OwnerRoot, ClusterA, "offline/owner-root.crt"),
                Row(CertificateKind.ManufacturerRoot, ClusterA, "ceremony/manufacturer-root.crt"),
            ],
            Rows(Dated.ReadClusterDates(Deployed))
        );

        Put($"hsms/{HsmB}/owner-root.crt");
        Assert.Equal([.. common, Row(CertificateKind.OwnerRoot, ClusterA, $"hsms/{HsmB}/owner-root.crt")], Rows(Dated.ReadClusterDates(Deployed)));

        void PutOfDay(string file, int day) => File.SetLastWriteTimeUtc(Put(file), Now.AddDays(day).UtcDateTime);
    }

    [Fact]
    public void Each_file_of_an_hsm_has_its_kind()
    {
        Deploy(First);
        Put($"hsms/{HsmA}/owner-hardware.crt");
        Put($"hsms/{HsmA}/hsm.json", $$"""{"audit":{"forward":[{"ca":"/siem"}]},"store":"etcd://127.0.0.2:1/{{ClusterA}}?ca=/a&cert=/b&key=/c"}""");

        Assert.Equal([Row(CertificateKind.HardwareOwner, HsmA, $"hsms/{HsmA}/owner-hardware.crt")], Rows(Dated.ReadIdentityDates(First)));
        Assert.Equal([Row(CertificateKind.AuditReceiverCa, HsmA, "/siem")], Rows(Dated.ReadReceiverDates(First)));
        Assert.Equal([Row(CertificateKind.EtcdCa, ClusterA, "/a"), Row(CertificateKind.EtcdClient, ClusterA, "/b")], Rows(Dated.ReadEtcdDates(Deployed)));
        Assert.Empty(Dated.ReadEtcdDates(Deployed with { Member = new("a", "127.0.0.2", "store") }));
    }

    [Theory]
    [InlineData("""{"cluster_id":"one","ca_file":"/ca","client_cert_path":"/own"}""", "one")]
    [InlineData("""{"cluster":{"hsm_ca_file":"/ca","client_cert_hsm_tls_path":"/own"}},{"ca_file":""}""", "clients")]
    public void OfClients_reads_both_forms_of_the_configuration(string entries, string owner)
    {
        Assert.Empty(Dated.ReadClientDates());
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{{entries}}]}""");

        Assert.Equal([Row(CertificateKind.ClientTrust, owner, "/ca"), Row(CertificateKind.Client, owner, "/own")], Rows(Dated.ReadClientDates()));
    }

    [Fact]
    public void Own_etcd_is_listed_with_the_certificate_that_expires_first()
    {
        using var later = new TestAuthority("later");
        using var sooner = new TestAuthority("sooner", issuer: later);
        Put($"clusters/{ClusterA}/etcd/ca.crt", later.Pem);
        var first = Put($"clusters/{ClusterA}/etcd/hsms.crt", sooner.Pem);
        Put($"clusters/{ClusterA}/etcd/one.crt", later.Pem);

        var listed = Dated.ReadEtcdDates(Deployed with { Etcd = [new("one", "127.0.0.5")] });

        Assert.Equal(Row(CertificateKind.OwnEtcd, ClusterA, first), Assert.Single(Rows(listed)));
    }

    [Fact]
    public void Certificate_from_the_manufacturer_has_its_own_kind()
    {
        var file = Put($"hsms/{HsmA}/manufacturer-hardware.crt");

        var listed = Assert.Single(Rows(Dated.ReadIdentityDates(First)));

        Assert.Equal(Row(CertificateKind.HardwareManufacturer, HsmA, file), listed);
    }

    [Fact]
    public void Lists_of_cas_expire_with_their_last_certificate_and_chains_with_their_first()
    {
        using var later = new TestAuthority("later");
        using var sooner = new TestAuthority("sooner", issuer: later);
        var file = Put("both.crt", sooner.Pem + later.Pem);
        string[] names = ["cluster", "customerCA", "owner-root", "manufacturer-root", "owner-hardware"];
        Array.ForEach(names, name => Put($"hsms/{HsmA}/{name}.crt", Text(file)));
        var store = $"etcd://127.0.0.2:1/{ClusterA}?ca={file}&cert={file}&key=/c";
        Put(Layout.HsmSettings(First.Id), $$"""{"audit":{"forward":[{"ca":"{{file}}"}]},"store":"{{store}}"}""");
        var client = $$"""{"ca_file":"{{file}}","client_cert_path":"{{file}}"}""";
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{{client}}]}""");
        Deploy(First);

        DatedCertificate[] all =
        [
            .. Dated.ReadClusterDates(Deployed),
            .. Dated.ReadIdentityDates(First),
            .. Dated.ReadReceiverDates(First),
            .. Dated.ReadEtcdDates(Deployed),
            .. Dated.ReadClientDates(),
        ];

        var lists = new[] { CertificateKind.AuditReceiverCa, CertificateKind.EtcdCa, CertificateKind.ClientTrust };
        var lastEnd = CertificateDates.ReadLastExpiry(file);
        Assert.Equal(lists, all.Where(one => one.Expires == lastEnd).Select(one => one.Kind));
        Assert.Equal(7, all.Count(one => one.Expires == CertificateDates.ReadChainExpiry(file)));
    }

    private string[] Rows(IEnumerable<DatedCertificate> certificates) => [.. certificates.Select(one => Row(one.Kind, one.Of, one.Source))];

    private string Row(CertificateKind kind, string owner, string file) => $"{kind.Name} {owner} {At(file)}";
}
