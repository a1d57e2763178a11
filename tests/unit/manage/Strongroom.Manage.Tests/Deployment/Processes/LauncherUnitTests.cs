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

        Assert.All(variables.Split(' '), variable => Assert.Equal((true, isOfLibraries), (servers.Gets(variable), etcd.Gets(variable))));
    }
}
