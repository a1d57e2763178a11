using Strongroom.CloudHsmApi.Clusters;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Setup;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

public sealed class DevelopmentClusterTests
{
    private static readonly ClusterEntry Wanted = new("cluster-bbbbbbbbbbb", "111122223333", "xx-central-1", "hsm1.medium", "FIPS", DateTimeOffset.UnixEpoch);

    // The deployment has no identity CAs, which the API notices later.
    [Theory]
    [InlineData("passphrase", "beside the production cluster cluster-aaaaaaaaaaa")]
    [InlineData("shares", "beside the production cluster cluster-aaaaaaaaaaa")]
    [InlineData("tpm2", "beside the production cluster cluster-aaaaaaaaaaa")]
    [InlineData("pkcs11", "identity CAs")]
    [InlineData("file", "identity CAs")]
    public async Task First_hsm_with_a_key_file_is_refused_beside_a_production_cluster(string otherRoot, string cause)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        var other = new DeployedCluster("cluster-aaaaaaaaaaa", "FIPS", DateTimeOffset.UnixEpoch);
        DeploymentFile.Change(layout, record =>
            record with
            {
                Clusters = [other],
                Hsms = [new("hsm-aaaaaaaaaaa", other.Cluster, "127.0.0.2", otherRoot, "a")],
            }
        );

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            new LocalFleet(layout, TimeProvider.System).CheckNewAsync(Wanted, "a", address: null, TestContext.Current.CancellationToken)
        );

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, DevelopmentClusters.Notice)]
    [InlineData(false, null)]
    public void New_cluster_says_that_it_is_for_development(bool hasRootInFile, string? message)
    {
        var hsm = new HsmSnapshot("hsm-bbbbbbbbbbb", "a", "127.0.0.2", HsmState.Uninitialized, Cause: "") { HasRootInFile = hasRootInFile };

        var shown = ClusterDocument.Write(Wanted, new([hsm]), certificates: null, trouble: null);

        Assert.Equal(message, (string?)shown["StateMessage"]);
    }
}
