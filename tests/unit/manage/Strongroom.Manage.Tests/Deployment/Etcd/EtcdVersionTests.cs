using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Manage.Tests.Deployment.Etcd;

public sealed class EtcdVersionTests
{
    [Theory]
    [InlineData("3.3.27", false)]
    [InlineData("3.4.21", false)]
    [InlineData("3.4.22", true)]
    [InlineData("3.4.100", true)]
    [InlineData("3.5.0", false)]
    [InlineData("3.5.5", false)]
    [InlineData("3.5.6", true)]
    [InlineData("3.6.0", true)]
    public void Only_versions_that_lose_no_writes_are_safe(string version, bool isSafe) => Assert.Equal(isSafe, EtcdVersion.IsSafe(Version.Parse(version)));
}
