using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Deleting;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Deleting;

public sealed class ConfirmedClusterDeletionTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("file", "which opens its backups, is deleted too")]
    [InlineData("passphrase", "The passphrase of")]
    [InlineData("shares", "The shares of")]
    public async Task Deletion_reports_the_losses_before_it_asks(string root, string advice)
    {
        var hsm = _hsms.Add(root);
        hsm.Stop();
        var shown = "";

        await DeleteAsync(() => shown = _hsms.Printed);

        Assert.Contains($"This deletes {MachineFolder.ClusterName} for good", shown);
        Assert.Contains("There are 0, which stay", shown);
        Assert.Contains(advice, shown);
        Assert.EndsWith($"{MachineFolder.ClusterName} is deleted", _hsms.Printed);
        Assert.Empty(DeploymentFile.Read(_hsms.Layout).Clusters);
        Assert.False(Directory.Exists(_hsms.Layout.Hsm(hsm.Deployed.Id)));
    }

    [Fact]
    public async Task Nothing_is_deleted_when_the_person_declines_or_an_hsm_is_added_meanwhile()
    {
        var hsm = _hsms.Add();
        hsm.Stop();

        await Assert.ThrowsAsync<OperationCanceledException>(() => DeleteAsync(() => throw new OperationCanceledException()));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeleteAsync(() => _hsms.Add()));

        Assert.Contains("got another HSM in the meantime", refusal.Message);
        Assert.True(File.Exists(_hsms.Layout.RootKey(hsm.Deployed.Id)));
    }

    [Theory]
    [InlineData(MachineFolder.ClusterName, "kmsuser", "is 1, which stays", true)]
    [InlineData("cluster-zzzzzzzzzzz", "web", "are 0, which stay", false)]
    public async Task Losses_of_a_serving_cluster_include_its_counts_its_KMS_and_a_key_store(string cluster, string user, string backups, bool warns)
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.Report = site.Hsm.Report with
        {
            Module = new() { Users = 3, Keys = 8 },
        };
        site.AddUser(user);
        var kms = new KmsFiles(site.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, cluster, "a"));
        Directory.CreateDirectory(site.Layout.Backups);
        File.WriteAllText(Path.Combine(site.Layout.Backups, "a"), $"strongroom-backup 1 {cluster} ");

        await Assert.ThrowsAsync<OperationCanceledException>(() => DeclineAsync(site));

        Assert.StartsWith($"This deletes {MachineFolder.ClusterName} for good: users (3), keys (8), and the audit log of {site.Hsm.Name}.", site.Printed);
        Assert.Contains(
            $"There {backups}. To make one now:\n  $ {OwnCommand.In(site.Layout, "backup create", "--cluster", MachineFolder.ClusterName)}",
            site.Printed
        );
        Assert.Equal(warns, site.Printed.Contains("The KMS makes its keys in this cluster", StringComparison.Ordinal));
        Assert.Equal(warns, site.Printed.Contains("It has the user kmsuser", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Cluster_in_etcd_is_deleted_only_without_hsms_on_other_machines()
    {
        await using var site = new ScriptedServingHsm();
        var address = $"{site.EndPoint.Address}";
        var store = $"etcd://{site.EndPoint}/{MachineFolder.ClusterName}?ca=/ca&cert=/crt&key=/key";
        File.WriteAllText(site.Layout.HsmSettings(site.Hsm.Deployed.Id), $$"""{"store":"{{store}}"}""");
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", "1.2.3"));
        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(ScriptedHsms.Remote, address, 2223, "b")]));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => DeclineAsync(site));
        Assert.EndsWith($"also has {ScriptedHsms.Remote}, on another machine ({address}).", refusal.Message);
        Assert.Contains(OwnCommand.In(site.Layout, "hsm delete", ScriptedHsms.Remote), refusal.Remedy);
        Assert.EndsWith(site.Hsm.Name, refusal.Remedy);

        site.Hsm.On((ListHsmsRequest _) => new ListHsmsReply([new(site.Hsm.Name, address, 2223, "a")]));
        await Assert.ThrowsAsync<OperationCanceledException>(() => DeclineAsync(site));
        Assert.StartsWith($"This deletes {site.Hsm.Name}. Its audit log is kept.", site.Printed);

        await new ConfirmedClusterDeletion(site.Layout, site.Folder, TimeProvider.System).RunAsync(site.Cluster, site.Hsm.Stop, Cancel);
        Assert.Contains("is deleted\nIts sealed records are still in etcd.", site.Printed);
    }

    [Fact]
    public async Task Cluster_without_an_hsm_loses_nothing()
    {
        _hsms.Folder.Save(_hsms.Cluster);

        await DeleteAsync(() => { });

        Assert.Equal($"{MachineFolder.ClusterName} has no HSM, and so neither users nor keys.\n{MachineFolder.ClusterName} is deleted", _hsms.Printed);
    }

    [Fact]
    public async Task Deletion_on_one_of_several_machines_says_how_to_begin_again()
    {
        _hsms.Folder.Save(_hsms.Cluster with { Member = new("a", "127.0.0.1", "store") });

        await DeleteAsync(() => { });

        Assert.Contains($"{MachineFolder.ClusterName} is deleted from this machine.", _hsms.Printed);
        Assert.EndsWith("Then the machine can join.", _hsms.Printed);
    }

    [Fact]
    public async Task Hsms_of_another_cluster_are_not_reported_and_do_not_stop_the_deletion()
    {
        _hsms.Add().Stop();
        var deleted = _hsms.Cluster;
        _hsms.Folder.Save(deleted with { Cluster = "cluster-zzzzzzzzzzz" });
        var other = _hsms.Add();
        other.Stop();
        var deletion = new ConfirmedClusterDeletion(_hsms.Layout, _hsms.Folder, TimeProvider.System);

        await deletion.RunAsync(deleted, () => _hsms.Add().Stop(), Cancel);

        Assert.DoesNotContain(other.Name, _hsms.Printed);
        Assert.Equal(_hsms.Cluster.Cluster, Assert.Single(DeploymentFile.Read(_hsms.Layout).Clusters).Cluster);
    }

    [Fact]
    public async Task Deletion_waits_while_another_command_changes_the_hsms()
    {
        var hsm = _hsms.Add();
        hsm.Stop();
        using var otherCommand = await HsmChanges.BeginAsync(_hsms.Layout, _hsms.Folder, TimeProvider.System, Cancel);
        using var interrupt = new CancellationTokenSource();
        var deletion = new ConfirmedClusterDeletion(_hsms.Layout, _hsms.Folder, TimeProvider.System);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => deletion.RunAsync(_hsms.Cluster, interrupt.Cancel, interrupt.Token));

        Assert.Contains("Another command is changing the HSMs", _hsms.Printed);
        Assert.True(File.Exists(_hsms.Layout.RootKey(hsm.Deployed.Id)));
    }

    private static Task DeclineAsync(ScriptedServingHsm site) =>
        new ConfirmedClusterDeletion(site.Layout, site.Folder, TimeProvider.System).RunAsync(
            site.Cluster,
            () => throw new OperationCanceledException(),
            Cancel
        );

    private Task DeleteAsync(Action confirm) =>
        new ConfirmedClusterDeletion(_hsms.Layout, _hsms.Folder, TimeProvider.System).RunAsync(_hsms.Cluster, confirm, Cancel);

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
