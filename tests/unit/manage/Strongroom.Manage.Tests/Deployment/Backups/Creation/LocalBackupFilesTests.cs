using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Creation;

public sealed class LocalBackupFilesTests : IDisposable
{
    private readonly BackupSite _site = new();

    private LocalBackupFiles Local => new(_site.Layout);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Copy_has_the_content_of_its_source_and_leaves_no_download(bool isStored)
    {
        var source = Entry('a') with { HasKms = true };
        var copy = Entry('b') with { Region = "xx-east-2" };

        var written = await Local.CopyBackupAsync(isStored ? _site.Put(source) : _site.Keep(source), copy, Cancel);

        Assert.Equal(new WrittenBackup(Maker, ContentOf(source).Length) { HasKms = true }, written);
        Assert.Equal(ContentOf(source), File.ReadAllBytes(_site.Regions.FileOf(copy)));
        Assert.Equal(isStored ? 0 : 1, Directory.GetFiles(_site.Layout.RegionBackups(Region)).Length);
    }

    [Fact]
    public async Task Damaged_backup_is_not_copied()
    {
        var source = _site.Put(Entry('a'));
        _site.FlipBit('a');

        await Assert.ThrowsAsync<RefusalException>(() => Local.CopyBackupAsync(source, Entry('b'), Cancel));

        Assert.Empty(Directory.GetFiles(_site.Layout.RegionBackups(Region)));
    }

    [Fact]
    public async Task Delete_removes_all_files_of_only_that_backup()
    {
        var backup = _site.Keep(_site.Put(Entry('a')));
        _site.Announce('a');
        _site.Put(Entry('b'));

        await Local.DeleteBackupAsync(backup, Cancel);

        Assert.False(_site.Regions.HasFileOf(backup));
        Assert.Equal([_site.PathOf('b', ".backup"), _site.PathOf('b', ".json")], Directory.GetFiles(_site.Settings.Store).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Cluster_has_a_KMS_when_it_is_deployed_and_makes_the_keys_or_the_settings_are_damaged()
    {
        var settings = Path.Combine(Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "kms")).FullName, "kms.json");
        File.WriteAllText(settings, $$"""{"format":1,"cluster":"{{Cluster}}","server":"kms-1"}""");
        Assert.False(Local.HasKms(Cluster));

        _site.Deploy();
        Assert.True(Local.HasKms(Cluster));

        File.WriteAllText(settings, $$"""{"format":1,"cluster":"{{OtherCluster}}","server":"kms-other"}""");
        Assert.False(Local.HasKms(Cluster));

        File.WriteAllText(settings, "{");
        Assert.True(Local.HasKms(Cluster));
    }

    [Fact]
    public void Region_without_a_repository_uses_the_key_of_its_target_while_that_is_readable()
    {
        Assert.Equal(BackupManifest.KeyIdOf(RegionKey), Local.KeyIdOf("xx-east-2"));
        Assert.Equal(_site.Settings.Store, Local.TargetOf("xx-east-2"));

        File.WriteAllText(_site.Regions.KeyFile(Region), "damaged");
        Assert.Null(Local.KeyIdOf("xx-east-2"));

        File.Delete(_site.Regions.KeyFile(Region));
        Assert.Null(Local.KeyIdOf("xx-east-2"));
    }

    [Fact]
    public async Task Backup_without_all_positions_may_lack_changes()
    {
        Assert.False(await Local.LacksChangesAsync(Entry('a'), Cancel));
        Assert.True(await Local.LacksChangesAsync(Entry('a') with { Position = null }, Cancel));
        Assert.True(await Local.LacksChangesAsync(Entry('a') with { HasKms = true }, Cancel));
    }

    [Fact]
    public void Found_backup_has_its_size_and_position_and_only_the_key_of_its_HSM_is_kept()
    {
        HsmRecord[] hsms = [new(Maker, Cluster, "127.0.0.2", "file", "a"), new(OtherMaker, Cluster, "127.0.0.3", "file", "b")];
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed()], Hsms = hsms });
        foreach (var hsm in hsms)
        {
            Directory.CreateDirectory(_site.Layout.Hsm(hsm.Id));
            File.WriteAllText(_site.Layout.RootKey(hsm.Id), hsm.Hsm);
        }

        var backup = _site.Keep(Entry('a', 1));
        backup.Position!.Record(_site.Layout, _site.Regions.FileOf(backup));

        var found = Assert.Single(Local.FindBackups(new HashSet<string>()));

        Assert.Equal(new FoundBackup(backup.Backup, Region, found.File, ContentOf(backup).Length, backup.Created) { Position = backup.Position }, found);
        Assert.Equal(Maker, File.ReadAllText(Assert.Single(Directory.GetFiles(_site.Layout.BackupKeys))));

        Assert.False(Local.IsRestored(Cluster));
        new HsmClusterFiles(_site.Layout, hsms[0].Id).MarkReplacesLostSite();
        Assert.Equal((true, false), (Local.IsRestored(Cluster), Local.IsRestored(OtherCluster)));
        MergeFiles.OfCluster(_site.Layout, Cluster).BeginRestore(isTrial: false);
        Assert.False(Local.IsRestored(Cluster), "The settings of the backup are not in use yet.");
    }

    [Fact]
    public async Task Backup_in_DIR_gets_no_notice()
    {
        _site.List(_site.Keep(Entry('a') with { State = BackupState.PendingDeletion, Deletion = Now }));

        await Local.UpdateNoticeAsync(IdOf('a'), _site.Api, Now, Cancel);

        Assert.False(_site.Has('a', Notices.Deleting));
    }

    [Fact]
    public async Task Refused_deletion_is_final_only_for_a_ready_extra_backup()
    {
        BackupEntry[] backups = [Entry('a') with { IsExtra = true }, Entry('b') with { IsExtra = true, State = BackupState.PendingDeletion }, Entry('c')];
        Array.ForEach(backups, backup => _site.Put(backup));
        var bucket = BucketServer.CopyOf(_site.Settings);
        bucket.Fault = "can't delete";
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        _site.Regions.Replace(Region, server.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);

        foreach (var backup in backups)
        {
            Assert.True(RepositoryFailures.IsRefusedDeletion(await Assert.ThrowsAnyAsync<IOException>(() => Local.DeleteBackupAsync(backup, Cancel))));
        }

        var notices = bucket.Objects.Where(file => file.Value is []).Select(file => file.Key).Order(StringComparer.Ordinal);
        Assert.Equal([$"p/{IdOf('a')}.replaced", $"p/{IdOf('b')}.deleting", $"p/{IdOf('c')}.deleting"], notices);
        Assert.False(RepositoryFailures.IsRefusedDeletion(new IOException("away")));
    }

    [Fact]
    public async Task Backup_lacks_changes_when_the_HSM_has_keys_after_its_position()
    {
        await using var hsm = _site.AddHsm();
        hsm.On<CountNewKeysRequest, CountNewKeysReply>(request => new(request.Sequence == 'a' ? 1UL : 0UL));

        Assert.True(await Local.LacksChangesAsync(Entry('a'), Cancel));
        Assert.False(await Local.LacksChangesAsync(Entry('b') with { HasKms = true, Position = new(1, 'b', 1) }, Cancel));
    }

    [Fact]
    public void Root_key_of_each_found_backup_is_kept()
    {
        var first = new HsmRecord(Maker, Cluster, "127.0.0.2", "file", "a");
        HsmRecord[] hsms = [first, first with { Hsm = OtherMaker, Address = "127.0.0.3" }];
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed()], Hsms = hsms });
        foreach (var hsm in hsms)
        {
            Directory.CreateDirectory(_site.Layout.Hsm(hsm.Id));
            File.WriteAllText(_site.Layout.RootKey(hsm.Id), hsm.Hsm);
        }

        _site.Keep(Entry('a'));
        _site.Keep(Entry('b') with { Hsm = OtherMaker });
        _site.Keep(Entry('c'));

        Assert.Equal(2, Local.FindBackups(new HashSet<string> { IdOf('c') }).Count);
        Assert.Equal(2, Directory.GetFiles(_site.Layout.BackupKeys).Length);
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public async Task Backup_lacks_changes_when_it_is_older_than_the_settings_of_the_KMS(int hours, bool lacks)
    {
        SupervisedHsms.AddKms(_site.Layout, Cluster);
        var backup = Entry('a') with { Created = DateTimeOffset.UtcNow.AddHours(hours) };

        Assert.Equal(lacks, await Local.LacksChangesAsync(backup, Cancel));
    }

    [Fact]
    public async Task Only_the_named_backup_gets_a_notice()
    {
        var pending = Entry('a') with { State = BackupState.PendingDeletion, Deletion = Now.AddDays(7) };
        _site.List(_site.Put(pending), _site.Put(pending with { Backup = IdOf('b') }));

        await Local.UpdateNoticeAsync(IdOf('b'), _site.Api, Now, Cancel);

        Assert.Equal((false, true), (_site.Has('a', Notices.Deleting), _site.Has('b', Notices.Deleting)));
    }

    [Fact]
    public void Root_key_stays_while_a_kept_backup_in_the_repository_needs_it()
    {
        Directory.CreateDirectory(_site.Layout.BackupKeys);
        File.WriteAllText(_site.Layout.RootKeyCopy(Maker), "needed");
        File.WriteAllText(_site.Layout.RootKeyCopy(OtherMaker), "unused");

        Local.DeleteUnusedKeys([Entry('a')]);

        Assert.Equal("needed", File.ReadAllText(Assert.Single(Directory.GetFiles(_site.Layout.BackupKeys))));
    }

    [Fact]
    public void Each_HSM_with_a_root_of_trust_has_its_version_listed()
    {
        foreach (var hsm in new[] { Maker, OtherMaker })
        {
            var folder = Directory.CreateDirectory(Path.Combine(_site.Layout.Hsms, hsm)).FullName;
            File.WriteAllText(Path.Combine(folder, "root.json"), $$"""{"tag":"of {{hsm}}"}""");
        }

        Assert.Equal($"of {Maker}, of {OtherMaker}", string.Join(", ", Local.ReadRootVersions([Maker, "hsm-ccccccccccc", OtherMaker])));
    }
}
