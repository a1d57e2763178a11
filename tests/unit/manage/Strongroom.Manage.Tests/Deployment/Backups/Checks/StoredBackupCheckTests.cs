using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

public sealed class StoredBackupCheckTests : CheckedSite
{
    [Fact]
    public async Task Doctor_distinguishes_whole_damaged_and_unreadable_backups()
    {
        Site.List(Site.Put(Entry('a')));
        var version = Site.Regions.ReadVersion(Region);
        Assert.Equal(FindingKind.Passed, await ReadAsync());

        Site.FlipBit('a');
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());
        Assert.NotEqual(version, Site.Regions.ReadVersion(Region));

        Site.Put(Entry('a') with { Position = new(9, 9) });
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());

        Site.Put(Entry('a'), key: OtherKey);
        Assert.Equal(FindingKind.BackupLost, await ReadAsync());

        Site.List(Site.Put(Entry('a')) with { Sha256 = null });
        Assert.Equal(FindingKind.BackupDue, await ReadAsync());

        File.Delete(Site.PathOf('a', ".backup"));
        Assert.Equal(FindingKind.BackupsNotStored, await ReadAsync());

        Site.Put(Entry('a'));
        await File.WriteAllTextAsync(Site.Regions.KeyFile(Region), "damaged", Cancel);
        Assert.Equal(FindingKind.BackupsNotStored, await ReadAsync());

        async Task<FindingKind> ReadAsync()
        {
            var finding = Assert.Single(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));
            if (finding.Kind != FindingKind.Passed)
            {
                Assert.Equal(Cluster, finding.Subject);
                Assert.EndsWith($"--cluster {Cluster} --region {Region}", finding.Remedy, StringComparison.Ordinal);
            }

            return finding.Kind;
        }
    }

    [Fact]
    public async Task Doctor_names_the_backup_and_the_command_and_skips_known_damage()
    {
        Site.List(Site.Put(Entry('a')), Site.Put(Entry('b')) with { Damage = "known" });
        Site.FlipBit('a');

        var finding = Assert.Single(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));

        Assert.Equal((Cluster, $"{IdOf('a')} of {Cluster} is damaged in {Site.Settings.Store}: its content has changed"), (finding.Subject, finding.Text));
        Assert.EndsWith($"--cluster {Cluster} --region {Region}", finding.Remedy, StringComparison.Ordinal);

        await File.WriteAllTextAsync(Site.Layout.ApiFile, "{", Cancel);
        Assert.Empty(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));
    }

    [Fact]
    public async Task Backup_is_checked_in_the_repository_of_another_region_when_its_own_has_none()
    {
        File.Delete(Site.Regions.RecordFile(Region));
        File.Delete(Site.Regions.KeyFile(Region));
        Site.Regions.Replace("xx-east-2", Site.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        Site.List(Site.Put(Entry('a')));

        var finding = Assert.Single(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));
        var version = Site.Regions.ReadVersion("xx-east-2");
        Site.FlipBit('a');
        var damage = Assert.Single(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));
        Site.Api.Change(record => record with { StoreFaults = [new("xx-east-2", "full", [])] });

        Assert.EndsWith($"--region {Region}", damage.Remedy, StringComparison.Ordinal);
        Assert.NotEqual(version, Site.Regions.ReadVersion("xx-east-2"));
        Assert.Equal(FindingKind.Passed, finding.Kind);
        Assert.Equal(Site.Settings.Store, Check().Store);
        Assert.Equal($"backups of {Cluster} do not reach the repository {Site.Settings.Store}: full", ProblemsOf());
    }

    [Fact]
    public async Task Each_cluster_is_checked_and_read_back()
    {
        var other = Owner with { Cluster = OtherCluster };
        DeploymentFile.Change(Site.Layout, record => record with { Clusters = [Owner.ToDeployed(), other.ToDeployed()] });
        Site.List(Site.Put(Entry('a')), Site.Put(Entry('b', 2) with { Content = OtherCluster }));
        Site.Api.Change(record => record.With(other));

        var findings = BackupFindings.Of(Site.Layout.Root, BackupCheck.Run(Site.Layout, Now)).Concat(await StoredBackupCheck.RunAsync(Site.Layout, Cancel));

        string[] texts =
        [
            $"{Cluster} was backed up on 2030-01-01, to {Site.Settings.Store}",
            $"{OtherCluster} was last backed up on 2029-12-30",
            $"{IdOf('a')} of {Cluster} was read back from {Site.Settings.Store}, and is whole",
            $"{IdOf('b')} of {OtherCluster} was read back from {Site.Settings.Store}, and is whole",
        ];
        Assert.Equal(texts, findings.Select(finding => finding.Text).ToArray());
    }
}
