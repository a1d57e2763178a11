using Strongroom.Deployment;
using Strongroom.Deployment.Backups;
using Strongroom.Store;
using ClusterId = Strongroom.Deployment.ClusterId;
using HsmId = Strongroom.Deployment.HsmId;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class KmsElsewhereTests
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task A_backup_without_the_KMS_of_another_machine_is_refused(bool hasKms, bool isRefused)
    {
        using var folder = new TemporaryDirectory();
        var (layout, cluster, hsm) = (new Layout(folder.Path), new DeployedCluster(ClusterId.New().Value, "FIPS", default), HsmId.New());
        Directory.CreateDirectory(layout.Hsm(hsm));
        File.WriteAllText(Path.Combine(layout.Hsm(hsm), "hsm.json"), $$"""{"store":"etcd://10.0.0.1:2379/{{cluster.Cluster}}?ca=/a"}""");
        DeploymentFile.Change(layout, deployment =>
            deployment with
            {
                Clusters = [cluster],
                Hsms = [new HsmRecord(hsm.Value, cluster.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        var stores = new OneStore(hasKms ? $"etcd://10.0.0.1:2379/{cluster.Cluster}-kms?ca=/a" : "");
        var refusal = await Record.ExceptionAsync(() => KmsElsewhere.RefuseAsync(layout, cluster, stores, TestContext.Current.CancellationToken));
        Assert.Equal(isRefused, refusal is RefusalException);
    }

    private sealed class OneStore(string there) : IStoreKind
    {
        public bool Takes(string location) => true;

        public ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) => ValueTask.FromResult(location == there);

        public string? Folder(string location) => null;

        public string Removal(string location) => "";

        public ValueTask CreateAsync(string location, CancellationToken cancel) => throw new NotSupportedException();

        public ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) => throw new NotSupportedException();
    }
}
