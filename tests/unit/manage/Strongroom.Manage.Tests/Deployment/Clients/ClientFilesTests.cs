using System.Net;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class ClientFilesTests
{
    [Theory]
    [InlineData(MachineFolder.ClusterName, true)]
    [InlineData("cluster-zzzzzzzzzzz", false)]
    public async Task Files_follow_only_their_own_cluster(string configured, bool isOwn)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        var folder = new ClientFolder(site.Layout);
        folder.Create();
        folder.WriteAuthority("earlier");
        new ClientConfiguration([new(configured, "hsm1", folder.AuthorityFile, "", [new("127.0.0.1", 2223)])], new("log", "info")).Write(site.Layout);
        site.Note((RenewCertificateRequest asked) => $"{asked.Certificate} {asked.TrustAnchor} {asked.Words[0].User}", new RenewCertificateReply());

        Assert.Equal(isOwn, await ClientFiles.WriteMissingAsync(site.Layout, site.Cluster, cancel));
        ClientFiles.FollowHsms(site.Layout, site.Cluster);
        await new ClusterRenewal(site.Layout, site.Cluster).RenewCertificateAsync("leaf", "anchor", [new("alice", default, default)], cancel);

        Assert.Equal("leaf anchor alice", site.Calls);
        Assert.Equal(
            isOwn ? $"{site.EndPoint.Address}" : "127.0.0.1",
            (string?)ClientConfiguration.FindEntry(site.Layout, configured)!["hsms"]![0]!["address"]
        );
        Assert.Equal(isOwn ? ScriptedServingHsm.Authority : "earlier", folder.FindAuthority());
        Assert.Equal(ScriptedServingHsm.Authority, File.ReadAllText(new ClusterControl(site.Layout).TrustAnchorFile(site.Cluster)));
        ClientFiles.Remove(site.Layout, site.Cluster);
        Assert.Equal(!isOwn, folder.HasCluster);
    }

    [Fact]
    public void Shell_still_finds_the_endpoint_when_the_cluster_is_removed()
    {
        using var machine = new MachineFolder();
        var layout = machine.Layout;
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback, 7, "xx-test-1", names: "kms.test");
        ClientConfiguration.Cluster cluster = new(MachineFolder.ClusterName, "hsm1", "ca", "", []);
        new ClientConfiguration([cluster], new("log", "info")).Write(layout);

        ClientFiles.Remove(layout, machine.Cluster);

        Assert.False(new ClientFolder(layout).HasCluster);
        Assert.Contains("/endpoint/env", File.ReadAllText(layout.EnvironmentFile), StringComparison.Ordinal);
    }
}
