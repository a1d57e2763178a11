using Strongroom.Deployment.Backups.Checks;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.SupervisedHsms;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

/// <summary>The backup began an hour ago. It has epoch 2, sequence 10, and sequence 5 of the KMS.</summary>
public sealed class BackupGapTests : IAsyncDisposable
{
    private readonly SupervisedHsms _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(2UL, 10UL, 0UL, false)]
    [InlineData(2UL, 11UL, 0UL, true)]
    [InlineData(1UL, 11UL, 0UL, false)]
    [InlineData(3UL, 0UL, 0UL, true)]
    [InlineData(2UL, 10UL, 1UL, true)]
    public async Task Gap_exists_when_one_HSM_has_new_keys_a_later_change_or_a_later_epoch(ulong epoch, ulong lastChange, ulong keys, bool exists)
    {
        AddHsm(0);
        var hsm = AddHsm(keys);
        hsm.Report = hsm.Report with
        {
            Epoch = epoch,
            Module = new() { LastChange = lastChange },
        };

        Assert.Equal((exists, keys), await FindAsync());
        Assert.Equal((false, 0UL), await FindAsync(BackupSite.OtherCluster));
    }

    [Theory]
    [InlineData(5UL, 5UL, true, false)]
    [InlineData(6UL, 5UL, false, true)]
    [InlineData(null, 5UL, true, true)]
    [InlineData(6UL, null, false, false)]
    public async Task Date_of_the_anchor_decides_only_without_both_sequences(ulong? lastChange, ulong? copied, bool isAnchorNewer, bool exists)
    {
        var anchor = AddOldKms();
        Directory.CreateDirectory(Path.GetDirectoryName(anchor)!);
        await File.WriteAllTextAsync(anchor, "", BackupSite.Cancel);
        File.SetLastWriteTimeUtc(anchor, DateTime.UtcNow.AddMinutes(isAnchorNewer ? -30 : -90));
        _site.AnswerKms = _ => Healthy with { LastChange = lastChange };

        Assert.Equal((exists, 0UL), await FindAsync(kmsSequence: copied));
        Assert.Equal((false, 0UL), await FindAsync(BackupSite.OtherCluster, copied));
    }

    [Theory]
    [InlineData("kms/kms.json")]
    [InlineData("endpoint/records.sealed")]
    public async Task Keys_of_the_HSMs_are_counted_when_a_file_of_the_servers_is_damaged(string name)
    {
        AddHsm(3);
        AddOldKms();
        var file = Path.Combine(_site.Layout.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, "{", BackupSite.Cancel);

        Assert.Equal((true, 3UL), await FindAsync());
    }

    [Fact]
    public async Task Silent_HSM_counts_nothing_and_makes_no_backup_due_unless_the_caller_cancels()
    {
        using var silent = new UnixSocketServer(AddHsm(3).Link, backlog: 4);

        Assert.Equal(new BackupGap(false), await FindAtOnceAsync(BackupSite.Cancel));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => FindAtOnceAsync(new CancellationToken(true)));

        Task<BackupGap> FindAtOnceAsync(CancellationToken cancel) =>
            BackupGap.FindAsync(_site.Layout, ClusterName, new(2, 10), BackupSite.Now, TimeSpan.Zero, cancel);
    }

    [Fact]
    public async Task Keys_are_those_of_the_KMS_and_of_the_HSM_that_knows_most_even_when_others_fail()
    {
        AddHsm(3);
        AddHsm(5);
        AddHsm(90).Stop();
        AddHsm(90).Refuse(Function.CountNewKeys, Ckr.DeviceError, "sealed");
        AddOldKms();
        _site.AnswerKms = request => Healthy with { NewKeys = request.CountKeysAfter == 5 ? 7UL : 90UL };

        Assert.Equal((true, 12UL), await FindAsync());
    }

    [Theory]
    [InlineData("vault/vault.json", -30, true)]
    [InlineData("vault/vault.json", -90, false)]
    [InlineData("vault/vault.json", 600, false)]
    [InlineData("kms/time.json", -30, false)]
    [InlineData("kms/key-uses.json", -30, false)]
    public async Task Gap_exists_when_a_setting_of_a_server_was_written_since_the_backup(string name, int minutes, bool exists)
    {
        AddOldKms();
        var file = Path.Combine(_site.Layout.Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, "{}", BackupSite.Cancel);
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddMinutes(minutes));

        Assert.Equal((exists, 0UL), await FindAsync());
    }

    [Theory]
    [InlineData(true, 5UL, 5UL, true)]
    [InlineData(false, 5UL, 5UL, false)]
    [InlineData(true, null, 5UL, false)]
    [InlineData(true, 5UL, null, false)]
    public async Task Keys_are_counted_only_if_one_HSM_and_the_KMS_can_tell(bool hasHsm, ulong? lastChange, ulong? copied, bool isCounted)
    {
        AddHsm(0).Stop();
        if (hasHsm)
        {
            AddHsm(0);
        }

        AddOldKms();
        _site.AnswerKms = _ => Healthy with { LastChange = lastChange };

        Assert.Equal(isCounted, (await FindWholeAsync(ClusterName, copied)).IsCounted);
    }

    private ScriptedHsmSocket AddHsm(ulong keys)
    {
        var hsm = _site.Add();
        hsm.On<CountNewKeysRequest, CountNewKeysReply>(request => new(request.Sequence == 10 ? keys : 90));
        return hsm;
    }

    // Returns the path of its anchor.
    private string AddOldKms()
    {
        var files = AddKms(_site.Layout);
        File.SetLastWriteTimeUtc(files.RecordFile, DateTime.UtcNow.AddDays(-1));
        return files.Anchor;
    }

    private async Task<(bool Exists, ulong Keys)> FindAsync(string cluster = ClusterName, ulong? kmsSequence = 5)
    {
        var gap = await FindWholeAsync(cluster, kmsSequence);
        return (gap.Exists, gap.Keys);
    }

    private Task<BackupGap> FindWholeAsync(string cluster, ulong? kmsSequence) =>
        BackupGap.FindAsync(_site.Layout, cluster, new(2, 10, kmsSequence), DateTimeOffset.UtcNow.AddHours(-1), Waiting.Limit, BackupSite.Cancel);
}
