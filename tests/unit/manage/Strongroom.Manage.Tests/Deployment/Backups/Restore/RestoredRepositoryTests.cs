using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class RestoredRepositoryTests : IDisposable
{
    private static readonly string OtherText = Convert.ToHexStringLower(OtherKey);

    private readonly BackupSite _site = new();
    private readonly BackupSite _source = new();
    private readonly RestoredRepository _restored;

    public RestoredRepositoryTests()
    {
        _site.List();
        _restored = new(_site.Layout, _site.Deploy(), _site);
    }

    public void Dispose()
    {
        _site.Dispose();
        _source.Dispose();
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task Source_becomes_the_repository_only_when_it_is_not_a_copy(bool namesItself, bool isChosenHere, bool isReplaced)
    {
        _source.Put(Entry('a', 3) with { NamedStore = namesItself ? _site.Settings.Store : _source.Settings.Store });
        _source.Put(Entry('b', 2) with { NamedStore = namesItself ? _source.Settings.Store + "/" : _site.Settings.Store });
        _source.Put(Entry('c', 1));

        await _restored.ChooseRepositoryAsync(_source.Settings, OtherText, isChosenHere, Cancel);

        Assert.Equal(isReplaced ? _source.Settings : _site.Settings, _site.Regions.Read(Region));
        Assert.Equal(RegionKey, _site.Regions.ReadKey(Region));
        Assert.Equal(isReplaced, _site.Output.Contains("has replaced", StringComparison.Ordinal));
        Assert.DoesNotContain("logs", _site.Regions.ListUncopied(Region));
    }

    [Fact]
    public async Task Settings_of_the_backup_stay_when_they_work_for_the_same_place()
    {
        _site.Put(Entry('a') with { NamedStore = _site.Settings.Store });

        await _restored.ChooseRepositoryAsync(_site.Settings with { S3Region = "eu-west-1" }, OtherText, isChosenHere: false, Cancel);

        Assert.Equal(_site.Settings, _site.Regions.Read(Region));
        Assert.Empty(_site.Reports);
    }

    [Theory]
    [InlineData(true, null, "aws:kms", "key-1")]
    [InlineData(true, "AES256", "AES256", null)]
    [InlineData(false, null, null, null)]
    public async Task Settings_that_do_not_work_are_replaced_and_the_same_place_keeps_its_encryption(bool isSame, string? given, string? expected, string? key)
    {
        _site.Regions.Replace(Region, _site.Settings with { S3Encryption = "aws:kms", S3KmsKey = "key-1" }, Convert.ToHexStringLower(RegionKey), true);
        Directory.Delete(_site.Settings.Store);
        var source = (isSame ? _site.Settings : _source.Settings) with { S3Region = "eu-west-1", S3Encryption = given };

        await _restored.ChooseRepositoryAsync(source, null, isChosenHere: true, Cancel);

        Assert.Equal(source with { S3Encryption = expected, S3KmsKey = key }, _site.Regions.Read(Region));
        Assert.Equal(RegionKey, _site.Regions.ReadKey(Region));
        Assert.Contains("don't work here", _site.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backup_without_a_repository_gets_the_source_only_with_a_key()
    {
        File.Delete(_site.Regions.RecordFile(Region));
        File.Delete(_site.Regions.KeyFile(Region));

        await _restored.ChooseRepositoryAsync(_source.Settings, null, isChosenHere: false, Cancel);
        Assert.Null(await ChooseKeyAsync(OtherText));
        Assert.Empty(_site.Regions.RegionsWithRepository);

        await _restored.ChooseRepositoryAsync(_source.Settings, OtherText, isChosenHere: false, Cancel);
        Assert.Equal(_source.Settings, _site.Regions.Read(Region));
        Assert.Equal(OtherKey, _site.Regions.ReadKey(Region));
    }

    [Theory]
    [InlineData("own", "own", null, "own", false, false)]
    [InlineData("own", "own", "own", "own", false, false)]
    [InlineData("own", "own", "other", "own", true, false)]
    [InlineData("other", "own", "other", "own", true, false)]
    [InlineData("own", "other", "other", "other", false, false)]
    [InlineData("own", "other", "own", "own", false, true)]
    [InlineData("own", "other", null, "own", false, true)]
    [InlineData("other", "other", null, "own", false, true)]
    [InlineData("other", "other", "third", "own", true, true)]
    public async Task Key_of_the_newest_backup_wins(string older, string newest, string? given, string expected, bool isWarned, bool isMissing)
    {
        _site.Put(Entry('a', 2), key: KeyOf(older));
        _site.Put(Entry('b', 1), key: KeyOf(newest));

        var missing = await ChooseKeyAsync(given is null ? null : Convert.ToHexStringLower(KeyOf(given)));

        Assert.Equal(KeyOf(expected), _site.Regions.ReadKey(Region));
        Assert.Equal(isWarned, _site.Output.Contains("keeps the region key", StringComparison.Ordinal));
        Assert.Equal(isMissing, missing is not null);
        Assert.Equal(isMissing, missing?.Remedy?.StartsWith($"Choose the key {BackupManifest.KeyIdOf(OtherKey)}", StringComparison.Ordinal) == true);
        var (own, other) = (BackupManifest.KeyIdOf(RegionKey), BackupManifest.KeyIdOf(OtherKey));
        var report = $"it uses the region key {other} from --region-key, which has replaced the key {own}";
        Assert.Equal(expected == "other", _site.Output == report);
        Assert.Equal(expected == "other", _site.Regions.ListUncopied(Region).Contains("logs"));

        static byte[] KeyOf(string name) =>
            name switch
            {
                "own" => RegionKey,
                "other" => OtherKey,
                _ => MakerKey,
            };
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task Key_is_current_when_another_cluster_has_used_it_later(int daysOld, bool isMissing)
    {
        _site.Put(Entry('a', 2), key: OtherKey);
        _site.Put(Entry('b', daysOld) with { Content = OtherCluster });

        Assert.Equal(isMissing, await ChooseKeyAsync(null) is not null);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public async Task Own_newest_backup_decides_when_another_cluster_is_listed_first(int daysOld, bool isReplaced)
    {
        _site.Put(Entry('a', 2), key: OtherKey);
        _site.Put(Entry('b', daysOld) with { Content = OtherCluster });
        var listed = await ListedBackup.ListAsync(_site.Settings, Cancel);
        ListedBackup[] otherFirst = [.. listed.OrderBy(backup => backup.Entry!.Content == Cluster)];

        Assert.Null(await _restored.ChooseKeyAsync(_site.Settings, otherFirst, OtherText, Cancel));

        Assert.Equal(isReplaced ? OtherKey : RegionKey, _site.Regions.ReadKey(Region));
    }

    [Theory]
    [InlineData(Maker, false, true, true)]
    [InlineData(Maker, true, true, true)]
    [InlineData(Maker, false, false, false)]
    [InlineData(OtherMaker, false, true, false)]
    public async Task Key_without_backups_wins_when_it_opens_the_logs_of_a_lost_HSM(string hsm, bool isGrowing, bool hasGivenKey, bool isReplaced)
    {
        DeploymentFile.Change(_site.Layout, record => record with { Hsms = [new HsmRecord(OtherMaker, Cluster, "127.0.0.2", "file", "a")] });
        _site.Put(Entry('a', 1));
        var logs = new LogRepository(_site.Settings, hasGivenKey ? OtherKey : RegionKey, Cluster);
        await logs.AddFolderAsync([hsm], isListed: false, Cancel);
        if (isGrowing)
        {
            await logs.AddFolderAsync([hsm, "a.log"], isListed: false, Cancel);
        }

        await logs.PutAsync(hsm, new("a.log", 0, 3, isGrowing ? 0 : 3), [1, 2, 3], Cancel);

        Assert.Null(await ChooseKeyAsync(OtherText));

        Assert.Equal(isReplaced ? OtherKey : RegionKey, _site.Regions.ReadKey(Region));
    }

    [Fact]
    public async Task Only_the_newest_state_of_the_own_cluster_shows_that_a_key_is_outdated()
    {
        _site.Put(Entry('z', 5) with { Content = OtherCluster }, key: OtherKey);
        Assert.Null(await ChooseKeyAsync(null));

        _site.Put(Entry('a'));
        _site.Put(Entry('b', 1), key: OtherKey);
        Assert.NotNull(await ChooseKeyAsync(null));
    }

    [Fact]
    public async Task Advice_names_the_region_that_has_the_repository()
    {
        File.Delete(_site.Regions.RecordFile(Region));
        File.Delete(_site.Regions.KeyFile(Region));
        _site.Regions.Replace("xx-east-2", _site.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        _site.Put(Entry('a'), key: OtherKey);

        var missing = await ChooseKeyAsync(null);

        var command = OwnCommand.In(_site.Layout, "backup repository set", "LOCATION", "--region", "xx-east-2");
        Assert.EndsWith($"{command} --region-key FILE", missing?.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Given_key_wins_only_when_it_opens_the_newest_log(bool isGrowing, bool opensNewest)
    {
        _site.Put(Entry('a', 1));
        await PutLogAsync("a.log", opensNewest ? RegionKey : OtherKey, Now.AddHours(-1));
        await PutLogAsync("b.log", opensNewest ? OtherKey : RegionKey, Now);

        await ChooseKeyAsync(OtherText);

        Assert.Equal(opensNewest ? OtherKey : RegionKey, _site.Regions.ReadKey(Region));

        async Task PutLogAsync(string name, byte[] key, DateTimeOffset written)
        {
            var logs = new LogRepository(_site.Settings, key, Cluster);
            var piece = new LogPiece(name, 0, 3, isGrowing ? 0 : 3);
            await logs.AddFolderAsync([Maker], isListed: name != "a.log", Cancel);
            if (isGrowing)
            {
                await logs.AddFolderAsync([Maker, name], isListed: false, Cancel);
            }

            await logs.PutAsync(Maker, piece, [1, 2, 3], Cancel);
            var files = Directory.GetFiles(_site.Settings.Store, piece.Name, SearchOption.AllDirectories);
            File.SetLastWriteTimeUtc(Assert.Single(files), written.UtcDateTime);
        }
    }

    [Fact]
    public async Task Restored_key_stays_with_a_warning_when_the_logs_cannot_be_read()
    {
        _site.Put(Entry('a'));
        var listed = await ListedBackup.ListAsync(_site.Settings, Cancel);
        Directory.Delete(_site.Settings.Store, recursive: true);

        Assert.Null(await _restored.ChooseKeyAsync(_site.Settings, listed, OtherText, Cancel));

        Assert.Equal(RegionKey, _site.Regions.ReadKey(Region));
        var warning = $"The region key was not compared with the logs in {_site.Settings.Store}: ";
        Assert.StartsWith(warning, _site.Output, StringComparison.Ordinal);
    }

    private async Task<RefusalException?> ChooseKeyAsync(string? given) =>
        await _restored.ChooseKeyAsync(_site.Settings, await ListedBackup.ListAsync(_site.Settings, Cancel), given, Cancel);
}
