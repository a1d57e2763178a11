using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

public sealed class ServingZonesTests : IAsyncDisposable
{
    private readonly ScriptedHsms _machine = new();

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData(HsmState.Active, HsmState.Active, true, "a b")]
    [InlineData(HsmState.Sealed, HsmState.Active, true, "b")]
    [InlineData(HsmState.Sealed, HsmState.Failed, false, "")]
    [InlineData(HsmState.Initialized, HsmState.Initialized, false, "a b")]
    public async Task Cluster_is_active_when_it_is_activated_and_an_HSM_serves(HsmState first, HsmState second, bool isActive, string zones)
    {
        Add("a").Enter(first);
        Add("b").Enter(second);

        var found = await FindAsync();

        Assert.Equal((isActive, zones), (found.IsActive, string.Join(' ', found.Zones.Order(StringComparer.Ordinal))));
    }

    // An answer that has waited for all HSMs would have three zones.
    [Fact]
    public async Task Two_zones_are_enough_when_an_HSM_hangs()
    {
        Add("sealed").Enter(HsmState.Sealed);
        using var silent = new UnixSocketServer(Add("hung").Link, backlog: 16);
        Array.ForEach(["a", "a", "b", "c"], zone => Add(zone));

        var found = await FindAsync();

        Assert.True(found.IsActive);
        Assert.Matches("^(a b|a c|b c)$", string.Join(' ', found.Zones.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Other_machines_give_the_zones_when_no_HSM_serves_here()
    {
        await using var site = WithRemoteIn("b");
        site.Hsm.Enter(HsmState.Sealed);

        var found = await Waiting.ForAsync(
            () => new ServingZones(site.Layout, site.Cluster).FindAsync(TestContext.Current.CancellationToken),
            answer => answer.Zones.Length > 0
        );

        Assert.Equal((true, "b"), (found.IsActive, Assert.Single(found.Zones)));
    }

    [Fact]
    public async Task Another_machine_gives_the_second_zone_when_an_HSM_hangs_here()
    {
        await using var site = WithRemoteIn("b");
        var hung = site.Folder.AddHsm(zone: "c", address: $"{site.EndPoint.Address}");
        using var silent = new UnixSocketServer(site.Layout.ControlSocket(hung.Id), backlog: 16);

        var found = await Waiting.ForAsync(
            () => new ServingZones(site.Layout, site.Cluster).FindAsync(TestContext.Current.CancellationToken),
            answer => answer.Zones.Contains("b")
        );

        Assert.Equal((true, "a b"), (found.IsActive, string.Join(' ', found.Zones.Order(StringComparer.Ordinal))));
    }

    [Fact]
    public async Task Zones_are_those_of_the_named_cluster()
    {
        Add("a");
        var other = _machine.Cluster with { Cluster = "cluster-zzzzzzzzzzz" };
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [other, .. all.Clusters] });

        Assert.Equal("a", Assert.Single((await FindAsync()).Zones));
    }

    // The port of the site's own HSM answers for the remote one.
    private static ScriptedServingHsm WithRemoteIn(string zone)
    {
        var site = new ScriptedServingHsm();
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply(site.Cluster.Cluster, ScriptedHsms.Remote, 0, "FIPS", false, "file", "1.0.0"));
        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), [new(ScriptedHsms.Remote, $"{site.EndPoint.Address}", site.EndPoint.Port, zone)]);
        return site;
    }

    private ScriptedHsmSocket Add(string zone)
    {
        var added = _machine.Add();
        DeploymentFile.Change(_machine.Layout, all => all with { Hsms = [.. all.Hsms[..^1], all.Hsms[^1] with { Zone = zone }] });
        return added;
    }

    private async Task<ClusterZones> FindAsync()
    {
        var answers = new ControlAnswers();
        new ClusterAnswers(_machine.Layout, TimeProvider.System).AddTo(answers);
        var control = new ControlPlaneClient(_machine.Layout, answers);
        return (await control.AskAsync(ControlRequests.DescribeCluster, _machine.Cluster.Cluster, TestContext.Current.CancellationToken))!;
    }
}
