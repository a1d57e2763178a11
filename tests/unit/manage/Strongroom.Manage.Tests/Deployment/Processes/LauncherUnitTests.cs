using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class LauncherUnitTests
{
    [Theory]
    [InlineData("/var/lib/strongroom", "")]
    [InlineData("/var/lib/strongroom-b", "@b")]
    public void Units_belong_to_the_instance_of_the_service(string folder, string instance)
    {
        var layout = new Layout(folder);

        Assert.Equal($"systemctl start strongroom-servers{instance}", LauncherUnit.OfServers(layout).StartCommand(layout));
        Assert.Equal($"strongroom-etcd{instance}", LauncherUnit.OfEtcd(layout).NameIn(layout));
    }

    [Theory]
    [InlineData("SSL_CERT_FILE DOTNET_ROOT", true)]
    [InlineData("HTTP_PROXY ALL_PROXY no_proxy", false)]
    public void Only_the_servers_get_the_proxies(string variables, bool isOfLibraries)
    {
        var (servers, etcd) = (LauncherUnit.OfServers(new("/d")), LauncherUnit.OfEtcd(new("/d")));

        Assert.All(variables.Split(' '), variable =>
            Assert.Equal((true, isOfLibraries), (servers.ReceivesVariable(variable), etcd.ReceivesVariable(variable)))
        );
    }

    [Fact]
    public void Each_unit_runs_only_its_own_parts_and_listens_in_its_own_folder()
    {
        var layout = new Layout("/d");

        Assert.Equal($"servers console: {layout.Servers}/launcher.sock", Describe(LauncherUnit.OfServers(layout)));
        Assert.Equal($"etcd machine-port: {layout.EtcdUserFolder}/launcher.sock", Describe(LauncherUnit.OfEtcd(layout)));

        static string Describe(LauncherUnit unit) => $"{string.Join(' ', unit.Parts)}: {unit.SocketPath}";
    }
}
