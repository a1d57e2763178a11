using System.CommandLine;
using Strongroom.ControlPlane;
using Strongroom.ControlPlane.Etcd;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Tests.ControlPlane;

public sealed class OwnEtcdTests
{
    [Fact]
    public void Error_for_a_missing_etcd_names_its_package()
    {
        var missing = Assert.Throws<ControlPlaneException>(() => OwnEtcd.RequireInstalled("/nowhere:/nowhere/else"));

        Assert.Equal("etcd is not installed.", missing.Message);
        Assert.Equal("As root: apt-get install etcd-server", NextStep.After(missing, new RootCommand().Parse("")));
    }
}
