using System.CommandLine;
using System.Net;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class OwnEtcdTests
{
    [Fact]
    public void Error_for_a_missing_etcd_names_its_package()
    {
        var missing = Assert.Throws<RefusalException>(() => OwnEtcd.RequireInstalled("/nowhere:/nowhere/else"));

        Assert.Equal("etcd is not installed.", missing.Message);
        Assert.StartsWith("As root: apt-get install etcd-server\n", NextStep.After(missing, new RootCommand().Parse("")), StringComparison.Ordinal);
    }

    // Only this project replaces the installed etcd, by a script that reports the version 3.5.26.
    [Theory]
    [InlineData("3.3.27", true)]
    [InlineData("3.4.23", false)]
    public void Start_with_the_installed_etcd_records_a_refusal_and_logs_it_once(string lastVersion, bool isRefused)
    {
        using var folder = new TemporaryDirectory();
        var files = new MemberFiles(new Layout(folder.Path), ClusterId.New());
        files.CreateIdentity("a", IPAddress.Loopback);
        var upgrade = new MemberUpgrade(files, "store");
        Assert.Null(upgrade.FindObstacle());
        upgrade.RecordRunningVersion(Version.Parse(lastVersion));

        var obstacle = upgrade.FindObstacle();

        Assert.Equal(isRefused, obstacle is not null);
        Assert.Equal(isRefused, new MemberUpgrade(files, "store").IsRefused);
        Assert.Equal(obstacle, upgrade.FindObstacle());
        string[] log = File.Exists(files.Log) ? File.ReadAllLines(files.Log) : [];
        Assert.Equal(isRefused ? 1 : 0, log.Count(line => line.Contains("Install etcd 3.4", StringComparison.Ordinal)));
    }
}
