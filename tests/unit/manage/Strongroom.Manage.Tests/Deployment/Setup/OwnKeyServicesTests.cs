using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Setup;

namespace Strongroom.Manage.Tests.Deployment.Setup;

public sealed class OwnKeyServicesTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public OwnKeyServicesTests()
    {
        _machine.AddMember();
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [new("cluster-zzzzzzzzzzz", "FIPS", default), .. all.Clusters] });
    }

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("abcdefghijk", true)]
    [InlineData("abcdefghijz", false)]
    public void Token_is_own_when_its_serial_names_a_cluster(string serial, bool expected) =>
        Assert.Equal(expected, OwnKeyServices.HasToken(_machine.Layout, serial));

    [Theory]
    [InlineData("https://kms.example:443", true)]
    [InlineData("https://127.0.0.2:2226", true)]
    [InlineData("https://127.0.0.2:2227", false)]
    [InlineData("https://127.0.0.3:2226", false)]
    public void Joining_machine_recognises_the_kms_of_its_cluster_by_host(string url, bool expected)
    {
        Assert.False(OwnKeyServices.HasKms(_machine.Layout, new(url), "key"));
        var endpoint = new EndpointRecord(1, "127.0.0.2", 2226, "xx-central-1", PlainHttp: false) { Names = "KMS.example" };

        var offer = new JoinOffer("file", null, [MachineFolder.Named('d'), MachineFolder.Named('b')], endpoint, "");
        new JoinFiles(_machine.Layout, _machine.Cluster.Id).Write(offer);

        Assert.Equal(expected, OwnKeyServices.HasKms(_machine.Layout, new(url), "key"));
    }

    [Fact]
    public void Machine_with_an_endpoint_recognises_its_kms_by_the_access_key()
    {
        using var machine = new MachineFolder();
        var endpoint = new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var key = new EndpointFiles(machine.Layout).Identities.Read().Record.Users[0].Keys[0];
        var further = UniqueId.NewAccessKey(TimeProvider.System.GetUtcNow());
        new EndpointFiles(machine.Layout).Identities.Change(record => record.WithKey(record.Users[0], further));

        Assert.True(OwnKeyServices.HasKms(machine.Layout, new("https://balancer.test"), key.Id));
        Assert.True(OwnKeyServices.HasKms(machine.Layout, new("https://balancer.test"), further.Id));
        Assert.False(OwnKeyServices.HasKms(machine.Layout, new(endpoint.Url), "other"));
    }
}
