using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Clusters.Certificates;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Certificates;

public sealed class DatedCertificateTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0, 90, false, false, "expires on 2030-04-01", "expires on 2030-04-01. After that, no application connects")]
    [InlineData(-1, 89, true, false, "expires on 2030-03-31", "expires on 2030-03-31. After")]
    [InlineData(-1, 0, true, false, "expires on 2030-01-01", "expires on 2030-01-01. After")]
    [InlineData(-9, -1, true, true, "expired on 2029-12-31", "expired on 2029-12-31, so no application connects")]
    [InlineData(1, 400, true, true, "is not valid yet", "is not valid before 2030-01-02 00:00:00Z, so no application connects")]
    [InlineData(-1, null, true, false, "can't be read", "can't be read from file,")]
    public void Texts_and_renewal_follow_the_dates(int begins, int? ends, bool needsAttention, bool isInvalid, string summary, string description)
    {
        using var machine = new MachineFolder();
        var dated = new DatedCertificate(CertificateKind.Cluster, "c", "file", ends is { } days ? Now.AddDays(days) : null) { Begins = Now.AddDays(begins) };

        Assert.Equal((needsAttention, isInvalid), (dated.NeedsAttention(Now), dated.IsInvalid(Now)));
        Assert.Equal($"The cluster certificate of c {summary}.", dated.Summarize(Now));
        Assert.StartsWith($"c: the cluster certificate {description}", dated.Describe(Now));
        Assert.Contains(isInvalid ? "cluster certificate request --dir" : "certificate renew --dir", dated.DescribeRenewal(machine.Layout, Now));
    }

    [Fact]
    public void Chain_has_both_dates_of_its_file()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["chain.crt"], ScriptedServingHsm.Authority);
        using var certificate = X509Certificate2.CreateFromPem(ScriptedServingHsm.Authority);

        var dated = DatedCertificate.OfChain(CertificateKind.Cluster, "c", folder["chain.crt"]);

        Assert.Equal(new DateTimeOffset(certificate.NotBefore), dated.Begins);
        Assert.Equal(new DateTimeOffset(certificate.NotAfter), dated.Expires);
    }

    [Fact]
    public void Renewal_names_the_cluster_and_replaces_only_an_expired_anchor()
    {
        using var machine = new MachineFolder();
        var hsm = machine.AddHsm().Hsm;

        Assert.EndsWith("--cluster c --trust-anchor FILE", RenewalOf(CertificateKind.ClientCa, "c", 1));
        Assert.EndsWith("--cluster c --replace-anchor 7 --trust-anchor FILE", RenewalOf(CertificateKind.ClientCa, "c", -1));
        Assert.EndsWith("--cluster c --out cluster.csr", RenewalOf(CertificateKind.CustomerCa, "c", -1));
        Assert.EndsWith($"--cluster {MachineFolder.ClusterName}", RenewalOf(CertificateKind.HardwareOwner, hsm, -1));
        Assert.EndsWith(" disk --fingerprint 7", RenewalOf(CertificateKind.OldKmipClient, "disk", 1));

        string RenewalOf(CertificateKind kind, string of, int days) =>
            new DatedCertificate(kind, of, "7", Now.AddDays(days)).DescribeRenewal(machine.Layout, Now);
    }
}
