using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Tests.Backups;

[Collection(typeof(AloneInProcess))]
public sealed class ReplaceEndpointTests
{
    [Fact]
    public async Task Restore_fails_and_says_why_when_the_waiting_KMS_cannot_be_installed()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        var cluster = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch);
        DeploymentFile.Change(layout, record => record with { Clusters = [cluster] });
        Directory.CreateDirectory(layout.Cluster(cluster.Id));
        new RestoredKmsFolder(layout).Reserve(cluster.Cluster, replacesKms: false);
        Directory.CreateDirectory(folder["restored-kms/kms"]);
        Directory.CreateDirectory(folder["kms"]);
        new KmsFiles(layout).Write(new(1, "cluster-bbbbbbbbbbb", "kms-1"));

        var printed = await Printed.RunAsync(folder.Path, "restore --replace-endpoint");

        Assert.Equal(1, printed.Code);
        Assert.Contains("has its own KMS", printed.Errors, StringComparison.Ordinal);
    }
}
