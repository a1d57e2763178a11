using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class WantedDeploymentTests
{
    [Theory]
    [InlineData("""{"regions":null}""", "regions")]
    [InlineData("""{"regions":{"eu":null}}""", "regions.eu")]
    [InlineData("""{"hosts":[null]}""", "hosts[0]")]
    [InlineData("""{"hosts":[{"address":"10.0.0.2","zone":"b","reach":["ssh",null]}]}""", "hosts[0].reach[1]")]
    [InlineData("""{"cluster":{"hsms":[{"zone":"a"},null]}}""", "cluster.hsms[1]")]
    [InlineData("""{"cluster":{"hsms":[{"zone":null}]}}""", "cluster.hsms[0].zone")]
    public void Null_is_refused_with_its_location(string description, string place) =>
        Assert.Contains($"\"{place}\" can't be null.", Assert.Throws<RefusalException>(() => Read(description)).Message, StringComparison.Ordinal);

    [Fact]
    public void Null_leaves_an_optional_member_unset()
    {
        Assert.Null(Read("""{"endpoint":{"address":null}}""").Endpoint!.Address);
        Assert.Null(Assert.Single(Read("""{"cluster":{"hsms":[{"zone":"a","address":null}]}}""").Cluster!.Hsms).Address);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("""{"host":[]}""")]
    [InlineData("""{"cluster":{}}""")]
    [InlineData("""{"regions":{"eu":{"store":"s"}}}""")]
    [InlineData("""{"regions":{"eu":{"key":"k"}}}""")]
    [InlineData("""{"cluster":{"hsms":[{}]}}""")]
    [InlineData("""{"hosts":[{"zone":"b","reach":[]}]}""")]
    [InlineData("""{"hosts":[{"address":"a","reach":[]}]}""")]
    [InlineData("""{"hosts":[{"address":"a","zone":"b"}]}""")]
    public void Empty_misspelt_or_incomplete_description_is_refused(string description) => Assert.Throws<RefusalException>(() => Read(description));

    [Fact]
    public void Omitted_members_keep_their_defaults()
    {
        var wanted = Read("""{"endpoint":{},"cluster":{"hsms":[]},"regions":{"eu":{"store":"s","key":"k"}},"hosts":[{"address":"a","zone":"b","reach":[]}]}""");

        var host = Assert.Single(wanted.Hosts);
        Assert.Equal(("xx-central-1", 2226, "NON_FIPS"), (wanted.Endpoint!.Region, wanted.Endpoint.Port, wanted.Cluster!.Mode));
        Assert.Equal("us-east-1", wanted.Regions["eu"].S3Region);
        Assert.Equal(
            ("/srv/strongroom", "/etc/etcd/ca.crt", "/etc/etcd/hsm-host.crt", "/etc/etcd/hsm-host.key"),
            (host.Directory, host.EtcdCa, host.EtcdCert, host.EtcdKey)
        );
    }

    private static WantedDeployment Read(string description)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["deployment.json"], description);
        return WantedDeployment.Read(folder["deployment.json"]);
    }
}
