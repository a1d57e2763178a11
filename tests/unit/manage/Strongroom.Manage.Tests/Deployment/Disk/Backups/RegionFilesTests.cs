using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class RegionFilesTests : EmptyDeployment
{
    private const string BackupId = "backup-aaaaaaaaaaa";

    private static readonly string Key = new('a', 64);

    private RegionFiles Regions => new(Layout);

    [Fact]
    public void Backups_go_to_the_own_repository_then_to_that_of_the_home_region_then_to_the_first()
    {
        Assert.Null(Regions.FindTargetRegion("r"));
        Regions.Replace("b", Folder("of-b"), Key);
        Regions.Replace("a", Folder("of-a"), Key);
        Assert.Equal("a", Regions.FindTargetRegion("r"));
        Regions.Replace(Regions.HomeRegion, Folder("home"), Key);

        Assert.Equal(Folder("home"), Regions.ReadTarget("r"));
        Assert.Equal(Folder("of-b"), Regions.ReadTarget("b"));
        Assert.Equal("a", Regions.FindRepositoryRegion(Entry(BackupId, "b") with { Store = "a" }));
        Assert.Equal("b", Regions.FindRepositoryRegion(Entry(BackupId, "b") with { Store = "gone" }));
        Assert.Equal(Convert.FromHexString(Key), Regions.ReadKey("a"));
    }

    [Theory]
    [InlineData("old", 'a', false, "")]
    [InlineData("old", 'A', false, "")]
    [InlineData("old", 'b', false, "logs")]
    [InlineData("new", 'a', false, "backups logs")]
    [InlineData("new", 'a', true, "backups")]
    public void Replace_notes_what_must_be_copied(string folder, char digit, bool hasLogs, string uncopied)
    {
        Regions.Replace("r", Folder("old"), Key);
        var version = Regions.ReadVersion("r");

        Regions.Replace("r", Folder(folder), new string(digit, 64), hasLogs);

        Assert.Equal(uncopied, string.Join(' ', Regions.ListUncopied("r")));
        Assert.Equal(Folder(folder), Regions.Read("r"));
        Assert.NotEqual(version, Regions.ReadVersion("r"));
    }

    [Fact]
    public void Former_repository_is_remembered_until_logs_and_originals_are_gone()
    {
        Regions.Replace("r", Folder("old"), Key);
        Regions.Replace("r", Folder("new"), new string('b', 64));
        var logs = Assert.Single(FormerLogFiles.ListComplete(Layout, "r"));
        Assert.Equal(Folder("old"), logs.Read().Record);
        Assert.Equal(Convert.FromHexString(Key), logs.TryReadKey());
        var former = new FormerRepositoryFiles(Layout, "r");

        logs.Delete();
        former.MarkCopied(former.Pending.Single(), Folder("old"), ["one"]);
        former.Add(Folder("old"));
        former.MarkCopied(former.Pending.Single(), Folder("old"), ["two"]);

        Assert.False(Directory.Exists(logs.Folder));
        Assert.Empty(Regions.ListUncopied("r"));
        var (file, left) = Assert.Single(former.WithOriginals);
        Assert.Equal(["two", "one"], left.Backups);
        FormerRepositoryFiles.WriteOriginals(file, left with { Backups = [] });
        Assert.Empty(former.WithOriginals);
    }

    [Fact]
    public void Replace_overwrites_a_damaged_record_but_not_a_newer_format()
    {
        Put("regions/r/region.json", "{");
        Refused("can't be read", () => Regions.Read("r"));

        Regions.Replace("r", Folder("old") with { Format = 2 }, Key);
        Assert.Equal(2, Regions.Read("r")!.Format);
        Regions.Replace("r", Folder("old") with { Format = 3 }, Key);
        Refused("has format 3", () => Regions.Replace("r", Folder("new"), Key));
    }

    [Fact]
    public async Task Backup_is_copied_moved_and_deleted()
    {
        var entry = Entry(BackupId, "a");
        Regions.PrepareFileOf(entry);
        await Regions.WriteCopyAsync(Put("source", "content"), entry, Cancel);
        Assert.False(Regions.AwaitsUpload(entry));
        Regions.Replace("a", Folder("store"), Key);
        Assert.True(Regions.AwaitsUpload(entry));

        Assert.True(Regions.TryMove(entry, "b"));
        Assert.True(Regions.TryMove(entry with { Region = "b" }, "b"));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.RegionBackups("b")));
        Assert.False(Regions.TryMove(entry, "c"));
        Assert.False(Regions.AwaitsUpload(entry));
        Assert.Equal("content", Text($"regions/b/backups/{BackupId}.backup"));
        Put($"regions/b/backups/{BackupId}.backup.copying");
        Regions.DeleteFileOf(entry with { Region = "b" });
        Assert.Equal("", Names("regions/b/backups"));
    }

    [Fact]
    public void New_backup_is_found_only_after_it_is_published()
    {
        Put($"hsms/{HsmA}/root.key", "key");
        var file = RegionFiles.PrepareBackupPath(Layout, "r", [First]);
        var id = Path.GetFileNameWithoutExtension(file);
        PutBackup(RegionFiles.DraftOf(file), HsmA);
        PutBackup("regions/r/backups/backup-1.backup", HsmA);
        Put($"regions/r/backups/{BackupId}.backup", "damaged");
        Assert.Empty(Regions.FindBackups(new HashSet<string>()));

        RegionFiles.Publish(file);

        var found = Assert.Single(Regions.FindBackups(new HashSet<string>()));
        Assert.Equal((id, "r", Now), (found.Backup, found.Region, found.Written));
        Assert.Empty(Regions.FindBackups(new HashSet<string> { id }));
        Assert.Equal(id, Assert.Single(Regions.ListBackups("r", ClusterA)));
        Assert.Empty(Regions.ListBackups("r", ClusterB));
        Assert.Equal("key", Text(Layout.RootKeyCopy(HsmA)));
        Assert.NotEqual(file, RegionFiles.PrepareBackupPath(Layout, "r", [First]));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.RegionBackups("r")));
    }

    [Fact]
    public void Cluster_uses_its_own_region_only_while_it_exists_and_has_an_account()
    {
        Deploy();
        Put("regions/r/region.json");
        Put($"regions/{Regions.HomeRegion}/region.json");
        var owned = new ClusterEntry(ClusterA, "111122223333", "r", "hsm2m.medium", "FIPS", Now);

        foreach (var cluster in new[] { owned, owned with { Deleted = Now }, owned with { Account = Ownership.Nobody } })
        {
            new ApiRecordFile(Layout).Write(ApiRecord.Empty.With(cluster));

            Assert.Equal(cluster == owned ? "r" : Regions.HomeRegion, Regions.RegionOf(Deployed));
            Assert.Equal(cluster == owned ? ClusterA : "", string.Concat(Regions.ListClustersOf("r")));
        }
    }

    [Fact]
    public void First_own_repository_of_a_region_keeps_access_to_the_logs_in_the_shared_one()
    {
        Regions.Replace("a", Folder("shared"), Key);

        Regions.Replace("b", Folder("own"), new string('b', 64));

        var logs = Assert.Single(FormerLogFiles.ListComplete(Layout, "b"));
        Assert.Equal(Folder("shared"), logs.Read().Record);
        Assert.Equal(Convert.FromHexString(Key), logs.TryReadKey());
        Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(Regions.KeyFile("b")));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.RegionBackups("b")));
    }

    [Fact]
    public void Regions_with_backups_of_an_HSM_are_named_once_each()
    {
        Array.ForEach(["a", "b", "c"], region => Put($"regions/{region}/region.json"));
        var made = Entry("one", "a") with { Hsm = HsmA };
        BackupEntry[] backups = [made, made with { Backup = "two" }, made with { Backup = "three", Store = "b" }, Entry("four", "c") with { Hsm = HsmB }];
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = backups });

        Assert.Equal("a b", string.Join(' ', Regions.FindRegionsWith(HsmA)));
    }

    [Fact]
    public void Backups_are_found_in_each_region_and_one_without_a_time_has_that_of_its_file()
    {
        Put("regions/empty/region.json");
        PutBackup($"regions/a/backups/{BackupId}.backup", HsmA);
        var undated = Put("regions/b/backups/backup-bbbbbbbbbbb.backup", $"strongroom-backup 1 {ClusterA} {HsmA} FIPS file unknown\n");
        File.SetLastWriteTimeUtc(undated, Now.AddDays(-1).UtcDateTime);

        var found = Regions.FindBackups(new HashSet<string>()).OrderBy(backup => backup.Region, StringComparer.Ordinal);

        Assert.Equal([("a", Now), ("b", Now.AddDays(-1))], found.Select(backup => (backup.Region, backup.Written)));
    }

    [Fact]
    public void Version_changes_when_the_record_is_edited()
    {
        Regions.Replace("r", Folder("old"), Key);
        var version = Regions.ReadVersion("r");

        Put("regions/r/region.json", "edited");

        Assert.NotEqual(version, Regions.ReadVersion("r"));
    }

    [Fact]
    public void Replace_succeeds_when_the_former_key_is_lost()
    {
        Regions.Replace("r", Folder("old"), Key);
        File.Delete(Regions.KeyFile("r"));

        Regions.Replace("r", Folder("new"), Key);

        Assert.Equal((Key, "backups"), (Regions.ReadKeyText("r"), string.Join(' ', Regions.ListUncopied("r"))));
    }

    [Theory]
    [InlineData("""{"format":1}""")]
    [InlineData("""{"format":0,"store":"/backups"}""")]
    public void Read_refuses_a_record_without_a_place_or_a_format(string text)
    {
        Put("regions/r/region.json", text);

        Refused("is incomplete", () => Regions.Read("r"));
    }

    [Fact]
    public void Region_of_the_endpoint_is_preferred_once_it_has_a_repository()
    {
        var endpoint = new EndpointFiles(Layout);
        endpoint.CreateFolder();
        endpoint.Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: true));
        Put("regions/xx-test-1/backups/file");
        Assert.Null(Regions.FindTargetRegion("r"));
        Put("regions/a/region.json");
        Assert.Equal("a", Regions.FindTargetRegion("r"));

        Put("regions/xx-test-1/region.json");

        Assert.Equal("xx-test-1", Regions.FindTargetRegion("r"));
    }

    [Fact]
    public void Region_without_a_folder_has_no_repository_and_nothing_to_delete()
    {
        var entry = Entry(BackupId, "r") with { Hsm = HsmA };
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = [entry] });

        Regions.DeleteFileOf(entry);

        Assert.Equal("", Regions.ReadVersion("r"));
        Assert.Null(Regions.ReadTarget("r"));
        Assert.Empty(Regions.FindRegionsWith(HsmA));
    }

    [Fact]
    public void Damaged_key_is_named_and_can_be_replaced()
    {
        Regions.Replace("r", Folder("old"), Key);
        var file = Put("regions/r/region.key", "damaged");
        Refused($"{file} is not a region key", () => Regions.ReadKeyText("r"));

        Regions.Replace("r", Folder("old"), Key);

        Assert.Equal(Key, Regions.ReadKeyText("r"));
    }

    [Fact]
    public void Region_gets_no_repository_when_its_key_cannot_be_written()
    {
        Put("regions/r/region.key/in-the-way");

        Assert.ThrowsAny<SystemException>(() => Regions.Replace("r", Folder("new"), Key));

        Assert.Empty(Regions.RegionsWithRepository);
    }

    private RegionRecord Folder(string name) => new(1, Directory.CreateDirectory(At(name)).FullName);
}
