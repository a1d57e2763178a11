using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.TestRestore;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.TestRestore;

public sealed class NewestBackupTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Fetch_takes_file_and_root_key_from_the_repository_and_notices_damage(bool isDamaged)
    {
        using var site = new BackupSite();
        site.List(site.Put(Entry('a', 2)), site.Put(Entry('b', 1)), Entry('c') with { State = BackupState.Creating });
        if (isDamaged)
        {
            site.FlipBit('b');
        }

        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);
        var (file, rootKey) = await newest.FetchAsync(site.NewFolder("trial"), Cancel);

        Assert.Equal(isDamaged, newest.HasOtherHash);
        Assert.Equal(File.ReadAllBytes(site.PathOf('b', ".backup")), File.ReadAllBytes(file));
        Assert.Equal(MakerKey, File.ReadAllBytes(rootKey!));
    }

    [Theory]
    [InlineData(false, "the servers have not listed it")]
    [InlineData(true, "has not reached the repository")]
    public async Task Older_backup_is_not_tested_when_the_newest_stays_in_DIR(bool isListed, string cause)
    {
        using var site = new BackupSite();
        var (stored, newest) = (site.Put(Entry('a', 1)), site.Keep(Entry('b')));
        site.List(isListed ? [stored, newest] : [stored]);

        var search = NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);
        await site.Clock.NextWaitAsync();
        site.Clock.Advance(TimeSpan.FromSeconds(21));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => search);
        Assert.StartsWith(IdOf('b'), refusal.Message, StringComparison.Ordinal);
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fetch_fails_when_the_repository_has_lost_the_newest_backup()
    {
        using var site = new BackupSite();
        site.List(site.Put(Entry('a', 1)), Entry('b'));

        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => newest.FetchAsync(site.NewFolder("trial"), Cancel));
        Assert.StartsWith($"Cannot fetch {IdOf('b')}", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 'b')]
    [InlineData(true, 'a')]
    public async Task Newer_backup_of_another_machine_is_tested_unless_it_lacks_the_KMS(bool hasKms, char expected)
    {
        using var site = new BackupSite();
        site.List(site.Put(Entry('a', 1) with { HasKms = hasKms }));
        site.Put(Entry('b') with { Hsm = OtherMaker });

        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);

        Assert.Equal((IdOf(expected), site.Settings.Store), (newest.Entry.Backup, newest.Store!.Store));
    }

    [Fact]
    public async Task Backup_and_root_key_come_from_DIR_when_there_is_no_repository()
    {
        using var site = new BackupSite(hasRepository: false);
        var cluster = site.Deploy();
        site.List();
        var search = NewestBackup.FindAsync(site.Layout, cluster, site.Clock, Cancel);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => search);
        var create = OwnCommand.In(site.Layout, "backup create", "--cluster", Cluster, "--region", Region);
        Assert.Equal(create, refusal.Remedy);

        site.List(site.Keep(Entry('a')));
        var newest = await NewestBackup.FindAsync(site.Layout, cluster, site.Clock, Cancel);
        var (file, rootKey) = await newest.FetchAsync(site.NewFolder("trial"), Cancel);

        Assert.Equal(ContentOf(Entry('a')), File.ReadAllBytes(file));
        Assert.Equal(site.Layout.RootKeyCopy(Maker), rootKey);
    }

    [Fact]
    public async Task Deleted_and_damaged_backups_are_passed_over_and_a_passphrase_needs_no_root_key()
    {
        using var site = new BackupSite();
        site.List(site.Put(Entry('a', 1)), Entry('b') with { IsDeleted = true }, Entry('c') with { ClusterMade = Now });
        site.Write(IdOf('a') + ".backup", ContentOf(Entry('a', 1), "passphrase"), Now);
        site.Put(Entry('d'));
        File.Delete(site.PathOf('d', ".backup"));

        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);

        Assert.Equal(IdOf('a'), newest.Entry.Backup);
        Assert.Null((await newest.FetchAsync(site.NewFolder("trial"), Cancel)).RootKey);
    }

    [Fact]
    public async Task Search_waits_until_the_servers_have_stored_the_newest_backup()
    {
        using var site = new BackupSite();
        var (older, newest) = (site.Put(Entry('a', 1)), site.Keep(Entry('b')));
        site.List(older);

        var search = NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);
        await site.Clock.NextWaitAsync();
        site.List(older, site.Put(newest));
        site.Regions.DeleteFileOf(newest);
        site.Clock.Advance(TimeSpan.FromSeconds(19));

        Assert.Equal(IdOf('b'), (await search).Entry.Backup);
    }

    [Fact]
    public async Task Fetch_fails_when_the_manifest_lacks_the_root_key()
    {
        using var site = new BackupSite();
        site.List(site.Put(Entry('a')));
        site.Write(IdOf('a') + ".json", BackupManifest.Of(site.Known('a'), null, RegionKey).ToJson(), Now);
        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => newest.FetchAsync(site.NewFolder("trial"), Cancel));

        Assert.Equal($"Cannot fetch {IdOf('a')} from {site.Settings.Store}: the repository does not have its root key", refusal.Message);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Fetch_uses_the_repository_and_key_of_another_region(bool hasOwnRepository, bool isListed)
    {
        using var site = new BackupSite(hasRepository: false);
        site.Regions.Replace("xx-east-2", site.Settings, Convert.ToHexStringLower(OtherKey), hasLogs: true);
        if (hasOwnRepository)
        {
            var own = site.Settings with { Store = site.NewFolder("west") };
            site.Regions.Replace(Region, own, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        }

        var stored = site.Put(Entry('a'), key: OtherKey) with { Store = "xx-east-2" };
        site.List(isListed ? [stored] : []);

        var newest = await NewestBackup.FindAsync(site.Layout, site.Deploy(), site.Clock, Cancel);
        var (_, rootKey) = await newest.FetchAsync(site.NewFolder("trial"), Cancel);

        Assert.Equal(site.Settings, newest.Store);
        Assert.Equal(MakerKey, await File.ReadAllBytesAsync(rootKey!, Cancel));
    }
}
