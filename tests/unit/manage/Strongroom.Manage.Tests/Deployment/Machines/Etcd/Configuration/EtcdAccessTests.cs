using Strongroom.Deployment;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd.Configuration;

public sealed class EtcdAccessTests
{
    [Theory]
    [InlineData("a:2379", "a:2379")]
    [InlineData("https://10.0.0.1:2379/, b:1", "10.0.0.1:2379 b:1")]
    [InlineData("[fd00::1]:2379", "[fd00::1]:2379")]
    public void Endpoints_are_normalised(string list, string expected) => Assert.Equal(expected, string.Join(' ', EtcdAccess.ParseEndpoints(list)));

    [Theory]
    [InlineData("http://a:2379", "has no TLS")]
    [InlineData("a", "is not the address")]
    [InlineData("a:2379,", "is not the address")]
    [InlineData("a:2379/path:2379", "is not the address")]
    [InlineData("a:99999", "is not the address")]
    public void Endpoints_are_refused_without_TLS_or_port(string list, string cause) =>
        Assert.Contains(cause, Assert.Throws<RefusalException>(() => EtcdAccess.ParseEndpoints(list)).Message);

    [Fact]
    public void Location_keeps_special_characters_of_paths()
    {
        var access = new EtcdAccess(["a:1", "b:2"], "/r&key=d/ca", "/100%26/crt", "/a?b&c%26/key");

        var parsed = EtcdAccess.Parse(access.StoreOf(ClusterId.New()))!;

        Assert.Equal(access.Endpoints, parsed.Endpoints);
        Assert.Equal(access, parsed with { Endpoints = access.Endpoints });
    }

    [Theory]
    [InlineData("/srv/store.db")]
    [InlineData("etcd://a:1/cluster?ca=/a&cert=/b")]
    [InlineData("etcd://a:1?ca=/a&cert=/b&key=/c")]
    public void Parse_returns_null_for_other_locations(string location) => Assert.Null(EtcdAccess.Parse(location));
}
