using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Retention;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Files;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class LostBackupsTests : IDisposable
{
    private readonly BackupSite _site = new();

    public LostBackupsTests() => _site.List(_site.Put(Entry('a', 40) with { IsForeign = true }), _site.Put(Entry('b', 10) with { IsForeign = true }));

    private Dictionary<string, ExpiryRequest> Requests => ExpiryRequest.ReadAll(_site.Layout, Region);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(0, false, 7, 7, "stays as long as")]
    [InlineData(30, true, 7, 20, "its keys are then lost")]
    [InlineData(3650, false, 3610, 3640, "stays as long as")]
    public async Task Request_is_due_after_the_notice_period_and_the_kept_days(int keptDays, bool includesLast, int first, int second, string fate)
    {
        await RequestAsync(keptDays, includesLast);

        Assert.Equal(new ExpiryRequest(IdOf('a'), Now, Now.AddDays(first), includesLast), Requests[IdOf('a')]);
        Assert.Equal(Now.AddDays(second), Requests[IdOf('b')].Due);
        Assert.True(_site.Has('a', ".expiring") && _site.Has('b', ".expiring"));
        Assert.DoesNotContain(fate, _site.Reports[0].Text, StringComparison.Ordinal);
        Assert.Contains(fate, _site.Reports[1].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-1, true, 0, "0 to 3650 days")]
    [InlineData(3651, true, 0, "0 to 3650 days")]
    [InlineData(30, false, 0, "Nothing was changed")]
    [InlineData(30, true, -8, "Nothing expires")]
    public async Task Refused_request_announces_nothing(int keptDays, bool isConfirmed, int daysLater, string cause)
    {
        _site.Clock.Jump(TimeSpan.FromDays(daysLater));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RequestAsync(keptDays, includesLast: false, isConfirmed));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Requests);
        Assert.False(_site.Has('a', ".expiring"));
    }

    [Fact]
    public async Task Cancel_removes_requests_and_both_kinds_of_notices()
    {
        await RequestAsync(0, includesLast: true);
        _site.Announce('a');

        await new LostBackups(_site.Layout, Region).CancelAsync(Cluster, Cancel);

        Assert.Empty(Requests);
        Assert.Equal(
            [".backup", ".json"],
            Directory.GetFiles(_site.Settings.Store).Select(file => Path.GetExtension(file)).Distinct().Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task Doctor_follows_the_backups_from_the_loss_to_an_overdue_deletion()
    {
        Assert.Empty(UnexpiringBackups.Find(_site.Layout, Now.AddDays(-8)));
        Assert.EndsWith($"do not expire: {IdOf('a')}, {IdOf('b')}", Found(0), StringComparison.Ordinal);

        await RequestAsync(0, includesLast: false);
        Assert.EndsWith($"do not expire: {IdOf('b')}", Found(0), StringComparison.Ordinal);

        await RequestAsync(0, includesLast: true);
        Assert.EndsWith("will expire", Found(8), StringComparison.Ordinal);
        Assert.Contains("are due, but not deleted yet", Found(9), StringComparison.Ordinal);

        string Found(int days) => Assert.Single(UnexpiringBackups.Find(_site.Layout, Now.AddDays(days))).Text;
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Marked_or_needed_backup_stays_even_when_the_last_ones_are_given_up(bool neverExpires, bool isSource, bool isKept)
    {
        var backup = _site.Known('a') with { NeverExpires = neverExpires };
        var record = ApiRecord.Empty.With(backup).With(Owner with { SourceBackup = isSource ? backup.Backup : null });

        var reason = new LostBackups(_site.Layout, Region).FindReasonToKeep(new([backup]), backup, new(backup.Backup, Now, Now, IncludesLast: true), record);

        Assert.Equal(isKept, reason is not null);
    }

    [Theory]
    [InlineData("", true, 6, "", "ab")]
    [InlineData("", true, 7, "ab", "")]
    [InlineData("", false, 7, "a", "b")]
    [InlineData("notice removed", true, 7, "b", "")]
    [InlineData("new backup", true, 7, "", "")]
    [InlineData("last file gone", false, 7, "", "ab")]
    [InlineData("last file gone", true, 7, "ab", "")]
    [InlineData("older file gone", false, 7, "a", "b")]
    [InlineData("clock jumped", true, 0, "", "ab")]
    [InlineData("no repository", true, 7, "", "ab")]
    [InlineData("unlisted", false, 7, "", "ab")]
    [InlineData("interrupted", false, 7, "a", "b")]
    public async Task Round_deletes_only_what_is_due_announced_and_not_needed(string change, bool includesLast, int days, string deleted, string requested)
    {
        var passed = new PassedTime(null, _site.Clock, _site.Clock.Boot);
        await RequestAsync(0, includesLast);
        switch (change)
        {
            case "notice removed":
                File.Delete(_site.PathOf('a', ".expiring"));
                break;
            case "new backup":
                _site.List(_site.Known('a'), _site.Known('b'), _site.Put(Entry('c', -1) with { IsForeign = true }));
                break;
            case "last file gone":
                File.Delete(_site.PathOf('b', ".backup"));
                break;
            case "older file gone":
                File.Delete(_site.PathOf('a', ".backup"));
                break;
            case "clock jumped":
                _site.Clock.Jump(TimeSpan.FromDays(8));
                break;
            case "no repository":
                File.Delete(_site.Regions.RecordFile(Region));
                break;
            case "unlisted":
                _site.List(_site.Known('b'));
                break;
            case "interrupted":
                _site.List(_site.Known('b'));
                File.Delete(_site.PathOf('a', ".json"));
                break;
        }

        _site.Clock.Advance(TimeSpan.FromDays(days));

        var ids = await new LostBackups(_site.Layout, Region).DeleteDueAsync(_site.Api.Current, passed, Cancel);

        Assert.Equal(deleted, Letters(ids.Order(StringComparer.Ordinal)));
        Assert.Equal(requested, Letters(Requests.Keys.Order(StringComparer.Ordinal)));
        Assert.Equal(requested, string.Concat("ab".Where(letter => _site.Has(letter, ".expiring"))));
        Assert.Equal((!deleted.Contains('a'), !deleted.Contains('b')), (_site.Has('a', ".backup"), _site.Has('b', ".json")));
    }

    [Fact]
    public async Task Request_is_refused_when_there_is_no_repository()
    {
        File.Delete(_site.Regions.RecordFile(Region));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RequestAsync(0, includesLast: false));

        Assert.Equal($"{Region} has no backup repository.", refusal.Message);
        Assert.EndsWith($"backup repository list --dir {_site.Layout.Root}", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_stays_and_gets_a_deletion_notice_while_the_repository_refuses()
    {
        var bucket = BucketServer.CopyOf(_site.Settings);
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);
        _site.Regions.Replace(Region, server.Settings, Convert.ToHexStringLower(RegionKey), hasLogs: true);
        var (lost, passed) = (new LostBackups(_site.Layout, Region), new PassedTime(null, _site.Clock, _site.Clock.Boot));
        await RequestAsync(0, includesLast: true);
        _site.Clock.Advance(TimeSpan.FromDays(7));

        bucket.Fault = "can't delete";
        Assert.Empty(await lost.DeleteDueAsync(_site.Api.Current, passed, Cancel));
        Assert.Equal(2, Requests.Count);
        Assert.Empty(bucket.Objects[$"p/{IdOf('a')}.deleting"]);

        bucket.Fault = "";
        Assert.Equal(2, (await lost.DeleteDueAsync(_site.Api.Current, passed, Cancel)).Count);
        Assert.Empty(Requests);
        Assert.Empty(bucket.Objects);
    }

    [Fact]
    public async Task Cancel_for_another_cluster_is_refused_and_keeps_the_requests()
    {
        await RequestAsync(0, includesLast: true);

        await Assert.ThrowsAsync<RefusalException>(() => new LostBackups(_site.Layout, Region).CancelAsync(OtherCluster, Cancel));

        Assert.Equal(2, Requests.Count);
    }

    [Fact]
    public async Task Cancel_ends_the_requests_even_when_the_repository_is_away()
    {
        await RequestAsync(0, includesLast: true);
        Directory.Delete(_site.Settings.Store, recursive: true);

        await Assert.ThrowsAnyAsync<IOException>(() => new LostBackups(_site.Layout, Region).CancelAsync(Cluster, Cancel));

        Assert.Empty(Requests);
    }

    [Fact]
    public async Task Request_lists_each_fate_and_spares_a_deployment_that_still_runs()
    {
        _site.List(_site.Known('a'), _site.Known('b'), _site.Put(Entry('c', 2) with { IsForeign = true, Hsm = OtherMaker }));

        await new LostBackups(_site.Layout, "xx-east-2").RequestAsync(Cluster, 50, false, () => true, _site, _site.Clock, Cancel);

        string[] lines =
        [
            $"Another deployment made a backup of {Cluster} on 2029-12-30, so it may still run. Its backups stay.",
            $"{IdOf('a')} of 2029-11-22 will be deleted on 2030-01-11.",
            $"{IdOf('b')} of 2029-12-22 stays as long as this deployment has stored no newer backup with the same parts.",
            "this deployment will delete the backups as listed, unless the deployment that made them uses the repository before then",
        ];
        Assert.Equal(string.Join('\n', lines), _site.Output);
        Assert.Equal("ab", Letters(Requests.Keys.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Failed_request_ends_the_earlier_one()
    {
        await RequestAsync(0, includesLast: true);
        Directory.Delete(_site.Settings.Store, recursive: true);

        await Assert.ThrowsAnyAsync<IOException>(() => RequestAsync(30, includesLast: false));

        Assert.False(Requests.ContainsKey(IdOf('a')));
    }

    [Theory]
    [InlineData(true, 90, false, null)]
    [InlineData(true, 89, false, "89 days old")]
    [InlineData(true, 90, true, "90 days old, including the last ones")]
    [InlineData(false, 0, true, null)]
    public async Task Quorum_must_permit_an_early_expiry_or_that_of_the_last_backups(bool hasQuorum, int keptDays, bool includesLast, string? age)
    {
        await using var hsm = _site.AddHsm();
        string? subject = null;
        hsm.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ => new("", 1, 0, [new("cluster/quorum", "{}"u8.ToArray())], false));
        hsm.On<WriteSharedRecordRequest, WriteSharedRecordReply>(request =>
        {
            subject = _site.Has('a', ".expiring") ? "too late" : (string?)JsonNode.Parse(request.Record.Content.Span)!["subject"];
            return new(2);
        });
        _site.Api.Change(record => record.With(Owner with { HasQuorum = hasQuorum, IsDeployed = true }));

        await RequestAsync(keptDays, includesLast);

        Assert.Equal(age is null ? null : $"the backups of lost machines in {Region} when they are {age}", subject);
        Assert.Equal(2, Requests.Count);
    }

    [Fact]
    public async Task Each_lost_machine_is_reported_requested_and_cancelled()
    {
        _site.List(_site.Known('a'), _site.Known('b'), _site.Put(Entry('c', 20) with { IsForeign = true, Hsm = OtherMaker }));
        Assert.Equal(2, UnexpiringBackups.Find(_site.Layout, Now).Length);

        await RequestAsync(0, includesLast: true);
        Assert.Equal("abc", Letters(Requests.Keys.Order(StringComparer.Ordinal)));

        await new LostBackups(_site.Layout, Region).CancelAsync(Cluster, Cancel);
        Assert.Empty(Requests);
    }

    [Fact]
    public void Source_of_a_deleted_cluster_is_not_kept()
    {
        var backup = _site.Known('a');
        var record = ApiRecord.Empty.With(backup).With(Owner with { SourceBackup = backup.Backup, Deleted = Now });

        Assert.Null(new LostBackups(_site.Layout, Region).FindReasonToKeep(new([backup]), backup, new(backup.Backup, Now, Now, IncludesLast: true), record));
    }

    private Task RequestAsync(int keptDays, bool includesLast, bool isConfirmed = true) =>
        new LostBackups(_site.Layout, Region).RequestAsync(Cluster, keptDays, includesLast, () => isConfirmed, _site, _site.Clock, Cancel);
}
