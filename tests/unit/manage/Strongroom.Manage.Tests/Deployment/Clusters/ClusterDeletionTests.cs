using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class ClusterDeletionTests : IDisposable
{
    private static readonly DeployedCluster Deleted = new(ClusterId.New().Value, "FIPS", default);
    private static readonly DeployedCluster Other = new(ClusterId.New().Value, "FIPS", default);

    private readonly TemporaryDirectory _folder = new();

    // DIR is in a folder that is named after one of its clusters.
    private Layout Layout => new(_folder[Deleted.Cluster]);

    [Fact]
    public async Task Deletion_keeps_the_HSMs_of_another_cluster()
    {
        var (deleted, kept) = (Make(Deleted, Layout.Store(ClusterId.Parse(Deleted.Cluster))), Make(Other, Layout.Store(ClusterId.Parse(Other.Cluster))));

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.False(Directory.Exists(Layout.Hsm(deleted)));
        Assert.True(File.Exists(Layout.RootKey(kept)));
        Assert.Equal(Other.Cluster, Assert.Single(DeploymentFile.Read(Layout).Clusters).Cluster);
        Assert.Equal(kept.Value, Assert.Single(DeploymentFile.Read(Layout).Hsms).Hsm);
    }

    [Theory]
    [InlineData("/moved/since/clusters/{0}/store.db", true)]
    [InlineData("etcd://10.0.0.1:2379,10.0.0.2:2379/{0}?ca=/a/ca.crt&cert=/a/b.crt&key=/a/b.key", true)]
    [InlineData("/clusters/{0}/clusters/cluster-abcdefghijk/store.db", false)]
    [InlineData("etcd://10.0.0.1:2379/cluster-abcdefghijk?ca=/clusters/{0}/ca.crt&cert=/{0}&key=/{0}?", false)]
    [InlineData("etcd://10.0.0.1:2379/{0}-kms?ca=/a/ca.crt&cert=/a/b.crt&key=/a/b.key", false)]
    public async Task Interrupted_deletion_finds_its_HSMs_by_their_store(string store, bool isDeleted)
    {
        var hsm = Make(Deleted, string.Format(System.Globalization.CultureInfo.InvariantCulture, store, Deleted.Cluster));
        DeploymentFile.Change(Layout, deployment => deployment with { Hsms = [] });

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.Equal(isDeleted, !Directory.Exists(Layout.Hsm(hsm)));
    }

    [Fact]
    public async Task Deletion_removes_an_HSM_whose_settings_are_damaged_and_no_other_such_HSM()
    {
        var (deleted, kept) = (Make(Deleted, "/"), Make(Other, "/"));
        File.WriteAllText(Path.Combine(Layout.Hsm(deleted), "hsm.json"), "{");
        File.WriteAllText(Path.Combine(Layout.Hsm(kept), "hsm.json"), "{");

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.False(Directory.Exists(Layout.Hsm(deleted)));
        Assert.True(Directory.Exists(Layout.Hsm(kept)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Key_for_a_region_backup_is_kept_after_its_HSM_is_deleted(bool isKeptByBackup)
    {
        var hsm = Make(Deleted, "/");
        var backup = RegionFiles.PrepareBackupPath(Layout, "xx-west-1", isKeptByBackup ? new ClusterControl(Layout).Hsms(Deleted) : []);
        File.WriteAllText(backup, $"strongroom-backup 1 {Deleted.Cluster} {hsm} FIPS file 2026-01-01T00:00:00Z\n");
        Assert.Equal(isKeptByBackup, Directory.Exists(Layout.BackupKeys));

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.Equal("key", File.ReadAllText(Path.Combine(Layout.BackupKeys, $"{hsm}.root.key")));
    }

    [Fact]
    public async Task Deletion_removes_the_store_the_procedures_the_drafts_and_the_client_files()
    {
        Make(Deleted, "/");
        Make(Other, "/");
        var journal = new Journal(Layout);
        foreach (var cluster in new[] { Deleted.Cluster, Other.Cluster })
        {
            journal.Change("hsm create", cluster, _ => new("hsm create", cluster, [], "a step"));
        }

        var draft = new HsmStateFolders(Layout).CreateDraft(HsmId.New());
        new ClientConfiguration([new(Deleted.Cluster, "hsm1", "ca.crt", "", [])], new("log", "info")).Write(Layout);

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.False(Directory.Exists(Layout.Cluster(Deleted.Id)));
        Assert.True(Directory.Exists(Layout.Cluster(Other.Id)));
        Assert.False(Directory.Exists(draft));
        Assert.Equal(Other.Cluster, Assert.Single(journal.Read()).Cluster);
        Assert.False(File.Exists(ClientConfiguration.PathIn(Layout)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Audit_log_is_kept_only_when_the_cluster_can_continue_elsewhere(bool isInEtcd)
    {
        var etcd = $"etcd://127.0.0.1:2379/{Deleted.Cluster}?ca=/ca&cert=/crt&key=/key";
        var hsm = Make(Deleted, isInEtcd ? etcd : Layout.Store(Deleted.Id));
        Directory.CreateDirectory(Path.Combine(Layout.Hsm(hsm), "audit"));

        await new ClusterDeletion(Layout).RunAsync(Deleted, CancellationToken.None);

        Assert.Equal(isInEtcd, Directory.Exists(Layout.LostAudit(hsm)));
    }

    [Fact]
    public async Task Deletion_overwrites_the_root_key_and_keeps_no_log_of_a_cluster_with_its_own_etcd()
    {
        var cluster = Deleted with { Etcd = [new("etcd-1", "127.0.0.1")] };
        var hsm = Make(cluster, $"etcd://127.0.0.1:2379/{Deleted.Cluster}?ca=/ca&cert=/crt&key=/key");
        Directory.CreateDirectory(Path.Combine(Layout.Hsm(hsm), "audit"));
        using var key = File.OpenHandle(Layout.RootKey(hsm), share: FileShare.ReadWrite | FileShare.Delete);

        await new ClusterDeletion(Layout).RunAsync(cluster, CancellationToken.None);

        var content = new byte[3];
        Assert.Equal(3, RandomAccess.Read(key, content, 0));
        Assert.Equal(new byte[3], content);
        Assert.False(Directory.Exists(Layout.LostAudit(hsm)));
    }

    public void Dispose() => _folder.Dispose();

    private HsmId Make(DeployedCluster cluster, string store)
    {
        var hsm = HsmId.New();
        Layout.Create();
        Directory.CreateDirectory(Layout.Hsm(hsm));
        Directory.CreateDirectory(Layout.Cluster(ClusterId.Parse(cluster.Cluster)));
        File.WriteAllText(Path.Combine(Layout.Hsm(hsm), "hsm.json"), JsonSerializer.Serialize(new { address = "127.0.0.1", store }));
        File.WriteAllText(Layout.RootKey(hsm), "key");
        DeploymentFile.Change(Layout, deployment =>
            deployment with
            {
                Clusters = [.. deployment.Clusters, cluster],
                Hsms = [.. deployment.Hsms, new HsmRecord(hsm.Value, cluster.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        return hsm;
    }
}
