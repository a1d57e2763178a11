using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Store.Anchors;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class WholeStatusTests : IAsyncDisposable
{
    private readonly ScriptedHsms _site = new();
    private readonly ScriptedHsmSocket _hsm;

    public WholeStatusTests() => _hsm = _site.Add();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private StatusReader Reader => new(_site.Layout, new TestClock());

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(HsmState.Active, 3UL, true)]
    [InlineData(HsmState.Failed, null, true)]
    public async Task Active_hsm_counts_the_keys_that_the_last_backup_lacks(HsmState state, ulong? keys, bool mayLack)
    {
        var file = Path.Combine(Directory.CreateDirectory(_site.Layout.Backups).FullName, "last.backup");
        var header = $"strongroom-backup 1 {_site.Cluster.Cluster} {_hsm.Name} NON_FIPS file 2030-01-01T00:00:00Z\n";
        await File.WriteAllTextAsync(file, header, Cancel);
        new BackupPosition(1, 10).Record(_site.Layout, file);
        _hsm.On<CountNewKeysRequest, CountNewKeysReply>(request => new(request.Sequence == 10 ? 3UL : 90UL));
        _hsm.Enter(state);

        var backups = Assert.Single((await Reader.ReadAsync(Cancel)).Backups);

        Assert.Equal((keys, mayLack), (backups.NewKeys, backups.MayLackChanges));
    }

    [Theory]
    [InlineData(HsmState.Active, true)]
    [InlineData(HsmState.Failed, false)]
    public async Task Edit_that_other_machines_lack_is_named_while_the_cluster_serves(HsmState state, bool isNamed)
    {
        var audit = new JsonObject { ["capacityMiB"] = 4096 };
        SettingFile.WriteMember(_site.Layout.HsmSettings(_hsm.Deployed.Id), InheritedSettings.Audit, audit);
        _hsm.Enter(state);

        var whole = await Reader.ReadAsync(Cancel);
        var afterStart = await Reader.AddServersAsync(await Reader.ReadHsmsAsync(Cancel), Cancel);

        Assert.Equal((isNamed, isNamed), (NamesEdit(whole), NamesEdit(afterStart)));

        static bool NamesEdit(DeploymentStatus status) => status.Settings.Any(finding => finding.Subject == "hsm/" + InheritedSettings.Audit);
    }

    [Fact]
    public async Task Store_is_forked_when_another_hsm_knows_commits_that_it_lacks()
    {
        new ForkFiles(_site.Layout.Hsm(_hsm.Deployed.Id)).SaveMissing([new("hsm-other", new(new(1, 9), new(1, 1)))]);

        var status = await Reader.ReadAsync(Cancel);

        Assert.Equal(_site.Cluster.Cluster, Assert.Single(status.Forks).Cluster);
    }

    [Fact]
    public async Task Machines_are_not_asked_while_the_store_moves()
    {
        _site.Folder.AddMember();
        _site.Folder.ChangeMember(member => member with { Transfer = "store move" });

        var status = await Reader.ReadAsync(Cancel);

        Assert.Null(status.Machines);
        Assert.Equal("store move", status.Unfinished);
    }

    [Fact]
    public async Task Machines_are_not_asked_before_the_member_has_peers()
    {
        _site.Folder.AddMember();
        _site.Folder.ChangeMember(member => member with { Peers = null });

        Assert.Null((await Reader.ReadAsync(Cancel)).Machines);
    }
}
