using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Repositories.S3;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.CloudHsmApi.Tests.Backups;

/// <summary>A repository is tried when it is chosen, and each request to it ends.</summary>
public sealed class RepositoryCheckTests : IAsyncLifetime
{
    private readonly BackupWorld _world = new();
    private readonly TestBucket _bucket = new();
    private ScriptedServer _server = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _server = await ScriptedServer.StartAsync(_bucket.AnswerAsync);

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _world.Dispose();
    }

    [Theory]
    [InlineData("", null, null)]
    [InlineData("can't delete", null, null)]
    [InlineData("demands encryption", "alias/backups", null)]
    [InlineData("demands encryption", null, "AccessDenied")]
    [InlineData("can't read", null, "AccessDenied")]
    [InlineData("refuses", null, "ExpiredToken")]
    [InlineData("damages", null, "damaged when it was read back")]
    public async Task Store_is_chosen_only_if_it_returns_a_probe(string fault, string? kmsKey, string? cause)
    {
        _bucket.Fault = fault;

        var refusal = await Record.ExceptionAsync(() => _world.SetRepositoryAsync(_world.InS3(_server.Url).WithS3Options(null, null, kmsKey)));

        Assert.Contains(cause ?? "", refusal?.Message ?? "", StringComparison.Ordinal);
        Assert.Equal((cause is null, cause is null), (_world.Status.Store is not null, File.Exists(_world.PathOf("region.key"))));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[default")]
    [InlineData("[default]\nsecret-without-a-name")]
    [InlineData("[default]\naws_access_key_id = id")]
    [InlineData("[default]\naws_access_key_id = \u00e4 b\naws_secret_access_key = secret-without-a-name")]
    [InlineData("[default]\nrole_arn = arn\ncredential_source = Ec2InstanceMetadata")]
    public async Task Malformed_credentials_are_refused_without_quoting_them(string text)
    {
        var repository = _world.InS3(_server.Url);
        await File.WriteAllTextAsync(repository.Credentials!, text, Cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => _world.SetRepositoryAsync(repository));

        Assert.Contains("has no valid access key", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("without-a-name", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("file", "region.key", true)]
    [InlineData("file", "missing.key", false)]
    [InlineData("file", "other.key", false)]
    [InlineData("passphrase", "other.key", true)]
    public async Task Key_must_fit_the_backups_that_need_it(string root, string key, bool isAccepted)
    {
        _world.RootOfTrust = root;
        await _world.SetRepositoryAsync("store");
        _world.Make();
        await _world.SettleAsync();
        await File.WriteAllTextAsync(_world.PathOf("other.key"), new string('a', 64), Cancel);

        var refusal = await Record.ExceptionAsync(() => _world.SetRepositoryAsync(new(RegionRecord.CurrentFormat, _world.PathOf("store")), key: key));

        Assert.Equal((isAccepted, false), (refusal is null, File.Exists(_world.PathOf("missing.key"))));
    }

    [Theory]
    [InlineData("list")]
    [InlineData("write")]
    [InlineData("read")]
    [InlineData("delete")]
    public async Task Request_without_an_answer_ends_and_says_so(string request)
    {
        _bucket.Fault = "stalls";
        using var repository = new TimedRepository(new S3Repository(_world.InS3(_server.Url)), "the bucket", _world.Clock);
        var asked = request switch
        {
            "list" => repository.ListAsync(withVersions: false, Cancel),
            "write" => repository.PutAsync("name", Stream.Null, Cancel),
            "read" => repository.GetAsync("name", null, Stream.Null, Cancel),
            _ => repository.DeleteAsync("name", Cancel),
        };

        await Waiting.UntilAsync(() =>
        {
            _world.Clock.Advance(TimedRepository.MaxSilence);
            return asked.IsCompleted;
        });

        Assert.Contains($"has not answered the request to {request}", (await Assert.ThrowsAsync<IOException>(() => asked)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("700", "600")]
    [InlineData("2770", "640")]
    public async Task Files_can_be_read_by_the_group_that_shares_the_folder(string ofFolder, string ofFiles)
    {
        File.SetUnixFileMode(_world.Folder("store"), (UnixFileMode)Convert.ToInt32(ofFolder, 8));
        await _world.SetRepositoryAsync("store");
        _world.Make();
        await _world.SettleAsync();

        Assert.Equal([ofFiles, ofFiles], Directory.GetFiles(_world.PathOf("store")).Select(file => Convert.ToString((int)File.GetUnixFileMode(file), 8)));
    }

    [Fact]
    public async Task Empty_mount_point_gets_no_backup()
    {
        await _world.SetRepositoryAsync(RegionRecord.Parse(BackupWorld.Region, _world.Folder("store"), null, "", null, "/"));
        Directory.Move(_world.PathOf("store"), _world.PathOf("mounted"));
        _world.Folder("store");
        _world.Make();

        await _world.SettleAsync();

        Assert.Empty(Directory.GetFiles(_world.PathOf("store")));
        Assert.Contains("not mounted", Assert.Single(_world.Status.Problems, problem => problem.IsFault).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_for_a_check_does_not_use_the_date_of_the_settings()
    {
        await _world.SetRepositoryAsync("store");
        var regions = new RegionFiles(_world.Layout);
        var before = regions.ReadVersion(BackupWorld.Region);
        File.SetLastWriteTimeUtc(regions.RecordFile(BackupWorld.Region), DateTime.UnixEpoch);
        Assert.Equal(before, regions.ReadVersion(BackupWorld.Region));

        regions.RequestCheck(BackupWorld.Region);

        Assert.NotEqual(before, regions.ReadVersion(BackupWorld.Region));
        Assert.Equal(DateTime.UnixEpoch, regions.ReadRepositoryChangeTime(BackupWorld.Region));
    }

    [Fact]
    public async Task Doctor_reads_the_newest_backup_at_once()
    {
        await _world.SetRepositoryAsync(_world.InS3(_server.Url));
        var name = $"p/{_world.Make()}.backup";
        await _world.SettleAsync();
        Assert.False(Assert.Single(await StoredBackupCheck.RunAsync(_world.Layout, Cancel)).IsFault);

        _bucket.Objects[name][^1] ^= 1;

        Assert.True(Assert.Single(await StoredBackupCheck.RunAsync(_world.Layout, Cancel)).IsFault);
        await _world.SettleAsync(minutes: 0);
        Assert.Equal(BackupProblemKind.Damaged, Assert.Single(_world.Status.Problems, problem => problem.IsFault).Kind);
    }

    [Theory]
    [InlineData("restore", "", "may be the newest")]
    [InlineData("restore this", "", "may be the newest")]
    [InlineData("expire", "", "may be the newest")]
    [InlineData("choose", "", "AccessDenied")]
    [InlineData("restore", "-typo", "has no backups")]
    [InlineData("expire", "-typo", "has no backups")]
    public async Task Manifest_that_the_repository_withholds_is_not_taken_for_damage(string operation, string suffix, string cause)
    {
        var (repository, progress) = (_world.InS3(_server.Url), new Progress<Deployment.Procedures.Reporting.ProgressReport>());
        await _world.SetRepositoryAsync(repository);
        var (_, newest) = (_world.Make(), _world.Make());
        await _world.SettleAsync();
        (_bucket.Withheld, repository) = ($"p/{newest}.json", repository with { Store = repository.Store + suffix });

        var refusal = await Record.ExceptionAsync(() =>
            operation switch
            {
                "expire" => new RepositoryExpiry(repository, 0, progress, _world.Clock).RunAsync(isDryRun: false, Cancel),
                "choose" => _world.SetRepositoryAsync(repository, key: "other.key"),
                _ => new RepositoryRestore(new(_world.PathOf("empty")), repository, null, new(null, null, false, false, false), progress, _world.Clock)
                {
                    Backup = operation == "restore" ? null : newest,
                }.RunAsync(null, Cancel),
            }
        );

        Assert.Contains(cause, refusal?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 9, 2, 50, true)]
    [InlineData(2, 51, 2, 50, true)]
    [InlineData(2, 50, 2, 50, false)]
    [InlineData(3, 9, 4, 1, false)]
    public async Task Backup_of_an_abandoned_history_is_named_until_a_new_one_outranks_it(
        ulong oldEpoch,
        ulong oldSequence,
        ulong epoch,
        ulong sequence,
        bool isNamed
    )
    {
        await _world.SetRepositoryAsync("store");
        _world.Make(change: backup => backup with { Position = new(oldEpoch, oldSequence) });
        _world.Make(change: backup => backup with { Position = new(epoch, sequence) });

        await _world.SettleAsync();

        Assert.Equal(isNamed, _world.Status.Problems.Any(problem => problem.Kind == BackupProblemKind.Outranked));
    }
}
