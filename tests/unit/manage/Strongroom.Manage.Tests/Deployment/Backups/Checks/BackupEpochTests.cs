using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Hsms;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

/// <summary>A restore chooses the highest epoch, even if that backup is not the newest.</summary>
public sealed class BackupEpochTests : CheckedSite
{
    [Theory]
    [InlineData(4UL, true)]
    [InlineData(5UL, false)]
    public void Backup_of_a_later_epoch_than_the_cluster_is_a_fault_and_protects_no_keys(ulong epoch, bool isOutranked)
    {
        Site.List(Entry('a', 1), Entry('b', 0.5) with { IsForeign = true, Position = new(5, 1) });
        var hsm = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new());

        var status = Assert.Single(BackupCheck.Run(Site.Layout, Now, [hsm with { Epoch = epoch }, hsm with { Cluster = OtherCluster, Epoch = 9 }]));

        Assert.Equal(isOutranked, status.Problems is [{ Kind: BackupProblemKind.Outranked, IsFault: true }]);
        Assert.Equal(Site.Known(isOutranked ? 'a' : 'b').Position, status.Position);
    }

    [Fact]
    public void Only_a_whole_earlier_backup_in_the_same_repository_outranks_the_newest()
    {
        Site.Regions.Replace("xx-east-2", Site.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        var high = Entry('a', 1) with { Position = new(5, 1), IsForeign = true };
        BackupEntry[] harmless =
        [
            high with
            {
                Origin = new(Region, IdOf('z'), Now),
            },
            high with
            {
                IsDeleted = true,
            },
            high with
            {
                IsMissing = true,
            },
            high with
            {
                Damage = "changed",
            },
            high with
            {
                Content = OtherCluster,
            },
            high with
            {
                Store = "xx-east-2",
            },
            high with
            {
                Position = Entry('b').Position,
                Created = Now.AddHours(1),
            },
        ];
        var text = $"a restore of {Cluster} would choose {high.Backup} of epoch 5, although it is older than the newest backup";

        Assert.All(harmless, earlier => Assert.Equal("", ProblemsOf(earlier, Entry('b'))));
        Assert.Equal("", ProblemsOf(high, Entry('b') with { IsFound = true }));
        Assert.Equal("", ProblemsOf(high, Entry('b'), Entry('c') with { Position = new(6, 1), IsFound = true }));
        Assert.Equal("", ProblemsOf(Entry('a', 1), Entry('b') with { Position = null }));
        Assert.Equal(text, ProblemsOf(high, Entry('b'), Entry('c') with { Position = new(6, 1), IsForeign = true }));
    }

    [Fact]
    public void Outranking_backup_is_reported_once_and_only_with_a_repository()
    {
        var hsm = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "", "", true, 1, 1, 1, 1, 1, new());
        HsmStatus[] hsms = [hsm with { Epoch = 1 }];
        Site.List(Entry('a', 1) with { Position = new(5, 1) }, Entry('b'));
        Assert.Single(BackupCheck.Run(Site.Layout, Now, hsms)[0].Problems);

        File.Delete(Site.Regions.RecordFile(Region));
        Site.List(Site.Known('a'), Entry('b') with { IsMissing = true }, Entry('c'));
        Assert.Empty(BackupCheck.Run(Site.Layout, Now, hsms)[0].Problems);
    }

    [Fact]
    public void Cluster_has_the_highest_epoch_of_its_serving_HSMs()
    {
        Site.List(Entry('a') with { Position = new(5, 1) });
        var hsm = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new());

        var behind = Assert.Single(BackupCheck.Run(Site.Layout, Now, [hsm with { Epoch = 4 }]));
        var current = Assert.Single(BackupCheck.Run(Site.Layout, Now, [hsm with { Epoch = 4 }, hsm with { Epoch = 5 }]));

        Assert.Contains($"{IdOf('a')} of epoch 5, but the cluster has only epoch 4.", Assert.Single(behind.Problems).Text, StringComparison.Ordinal);
        Assert.Empty(current.Problems);
    }
}
