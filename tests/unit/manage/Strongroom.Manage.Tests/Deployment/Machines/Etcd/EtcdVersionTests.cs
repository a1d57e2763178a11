using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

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

    [Theory]
    [InlineData("3.4.23", "3.5.16", null)]
    [InlineData("3.5.16", "3.5.26", null)]
    [InlineData("3.5.26", "3.5.16", null)]
    [InlineData("3.5.26", "3.6.0", null)]
    [InlineData("3.6.5", "3.7.0", null)]
    [InlineData("3.4.23", "3.6.5", "3.5.26")]
    [InlineData("3.5.16", "3.6.0", "3.5.26")]
    [InlineData("3.5.25", "3.7.0", "3.5.26")]
    [InlineData("3.5.26", "3.7.0", "3.6")]
    public void Member_does_not_start_with_an_etcd_that_skips_a_version(string ran, string installed, string? skipped)
    {
        using var folder = new TemporaryDirectory();
        var files = new MemberFiles(new Layout(folder.Path), ClusterId.New());
        files.CreateIdentity("a", IPAddress.Loopback);
        var upgrade = new MemberUpgrade(files, "store");
        Assert.Null(upgrade.FindObstacle(Version.Parse(installed)));
        upgrade.RecordRunningVersion(Version.Parse(ran));

        var obstacle = upgrade.FindObstacle(Version.Parse(installed));

        Assert.Equal((skipped is not null, skipped is not null), (obstacle is not null, upgrade.IsRefused));
        Assert.Contains(skipped is null ? "" : $"Install etcd {skipped}", File.Exists(files.Log) ? File.ReadAllText(files.Log) : "", StringComparison.Ordinal);
        Assert.Null(new MemberUpgrade(files, "recovered").FindObstacle(Version.Parse(installed)));
        Assert.Null(upgrade.FindObstacle(Version.Parse(ran)));
        Assert.False(upgrade.IsRefused);
    }
}
