using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Audit;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Manage.Tests.Evidence;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Archiving;

/// <summary>A machine's logs on their way to the repository, and back to a reader.</summary>
public sealed class LogShippingTests : IAsyncDisposable
{
    private readonly ScriptedMachine _machine = new();
    private readonly TestClock _clock = new();
    private readonly HsmRecord _hsm = new(TestHsm.Hsm, TestHsm.Cluster, "127.0.0.1", "file", "a");
    private readonly DeployedCluster _cluster = new(TestHsm.Cluster, "FIPS", default);
    private readonly LogShipping _shipping;
    private readonly string _audit;

    public LogShippingTests()
    {
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [_cluster], Hsms = [_hsm] });
        _audit = Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, _hsm)).FullName;
        SetAudit("""{"capacityMiB":1,"whenFull":"overwrite"}""");
        Write("hsm.crt", "certificate");
        Write("segment-00000001.log.gz", "first");
        Write("segment-00000002.log", "second");
        _shipping = new(_machine.Layout, _clock);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private LogRepository Store => LogRepository.FindFor(_machine.Layout, _cluster)!;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task Audit_log_is_readable_in_the_repository_and_gets_a_receipt()
    {
        AddRepository("store");

        await _shipping.SendAuditLogsAsync(Cancel);
        Write("segment-00000002.log", "second, longer");
        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Equal("1 first; 2 second, longer", await ReadStoredAsync());
        Assert.Equal(1u, StoredReceipt.Read(_audit));
        _shipping.UpdateForecasts();
        Assert.Empty(_shipping.Forecasts);
    }

    [Fact]
    public async Task Receipt_is_withdrawn_when_there_is_no_repository()
    {
        Write(StoredReceipt.FileName, "segment-00000001.log.gz 5");

        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Null(StoredReceipt.Read(_audit));
    }

    [Fact]
    public async Task Audit_log_follows_a_new_repository()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        AddRepository("next");

        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Reader_gets_only_the_earlier_segments_from_an_earlier_branch()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        File.Delete(Path.Combine(_audit, "segment-00000001.log.gz"));
        Write("segment-00000002.log", "other");

        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Equal("1 first; 2 other", await ReadStoredAsync());
    }

    [Fact]
    public async Task Repository_that_is_away_fails_the_writer_and_is_named_to_the_reader()
    {
        AddRepository("store");
        Directory.Delete(_machine["store"], recursive: true);

        await Assert.ThrowsAnyAsync<IOException>(() => _shipping.SendAuditLogsAsync(Cancel));

        Assert.True((await ArchivedAuditLogs.ListAsync(_machine.Layout, TestHsm.Cluster, Cancel)).HasFailed);
        Assert.Equal(0u, StoredReceipt.Read(_audit));

        // An empty mount point is not an empty repository.
        Directory.CreateDirectory(_machine["store"]);
        Assert.True((await ArchivedAuditLogs.ListAsync(_machine.Layout, TestHsm.Cluster, Cancel)).HasFailed);
    }

    [Theory]
    [InlineData("""{"keepDays":9}""", false, 9)]
    [InlineData("""{"keepDays":2}""", false, 5)]
    [InlineData("""{"keepDays":100000}""", false, null)]
    [InlineData("{}", false, null)]
    [InlineData("""{"keepDays":9}""", true, null)]
    public async Task Longest_limit_of_the_hsms_explains_missing_events_only_without_a_repository(string audit, bool hasRepository, int? days)
    {
        var second = new HsmRecord("hsm-bbbbbbbbbbb", TestHsm.Cluster, "127.0.0.2", "file", "b");
        Directory.CreateDirectory(_machine.Layout.Hsm(second.Id));
        await File.WriteAllTextAsync(_machine.Layout.HsmSettings(second.Id), """{"audit":{"keepDays":5}}""", Cancel);
        DeploymentFile.Change(_machine.Layout, all => all with { Hsms = [_hsm, second] });
        SetAudit(audit);
        if (hasRepository)
        {
            AddRepository("store");
        }

        var archive = await ArchivedAuditLogs.ListAsync(_machine.Layout, TestHsm.Cluster, Cancel);

        Assert.False(archive.HasFailed);
        Assert.Equal(days, (DateTimeOffset.UtcNow.AddHours(1) - archive.ExpiredBefore)?.Days);
    }

    [Fact]
    public async Task Changed_segment_is_reported_and_gets_no_receipt()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        Write("segment-00000001.log.gz", "FIRST");
        var restarted = new LogShipping(_machine.Layout, _clock);

        await restarted.SendAuditLogsAsync(Cancel);
        restarted.UpdateForecasts();

        Assert.Contains("differs from its copy", Assert.Single(restarted.Forecasts).Text, StringComparison.Ordinal);
        Assert.Equal(0u, StoredReceipt.Read(_audit));
        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Theory]
    [InlineData("""{"capacityMiB":1,"whenFull":"overwrite"}""", true)]
    [InlineData("""{"capacityMiB":1,"whenFull":"refuse"}""", false)]
    [InlineData("""{"whenFull":"overwrite"}""", false)]
    public void Forecast_warns_when_a_log_without_a_repository_will_lose_records(string audit, bool warns)
    {
        SetAudit(audit);
        File.SetLastWriteTimeUtc(Path.Combine(_audit, "segment-00000001.log.gz"), _clock.Now.AddDays(-1).UtcDateTime);

        _shipping.UpdateForecasts();

        var found = _shipping.Forecasts.Select(finding => $"{finding.Code} {finding.Subject}").SingleOrDefault();
        Assert.Equal(warns ? $"{FindingKind.RecordsAtRisk.Code} {TestHsm.Hsm}" : null, found);
    }

    [Theory]
    [InlineData(false, 0, false)]
    [InlineData(false, 1, true)]
    [InlineData(true, 1, false)]
    [InlineData(true, (1 << 30) / 20, false)]
    [InlineData(true, ((1 << 30) / 20) + 1, true)]
    public void Trail_gets_extra_space_only_while_it_waits_for_a_repository(bool hasStore, int excess, bool isTooLarge)
    {
        _machine.AddKms(trailGigabytes: 1);
        if (hasStore)
        {
            AddRepository("store");
        }

        Assert.Equal(isTooLarge, _shipping.IsTrailTooLarge((1L << 30) + excess));
    }

    [Fact]
    public async Task Signed_calls_reach_the_repository()
    {
        AddRepository("store");
        await LogSignedCallAsync();

        await _shipping.SendCallsAsync(Cancel);

        var source = Assert.Single(await Store.ListSourcesAsync(Cancel));
        await new LogFetcher(Store, _machine["copies"]).FetchAsync(source, Cancel);
        Assert.Single(TrailSearch.All.Read(_machine[$"copies/{source}"]));
        Assert.Null(await DeploymentLogs.TryFetchAsync(_machine.Layout, "trail-other", Cancel));
        Assert.Single(TrailSearch.All.Read(Path.Combine(new TrailFolders(_machine.Layout).Copies, source)));
    }

    [Fact]
    public async Task Trail_may_delete_a_part_once_it_was_read_back()
    {
        const long Limit = 1L << 30;
        _machine.AddKms(trailGigabytes: 1);
        AddRepository("store");
        await LogSignedCallAsync();
        var newest = Assert.Single(TrailPart.ListIn(new TrailFolders(_machine.Layout).LocalLog));
        var older = newest with { Day = newest.Day.AddDays(-1), Form = PartForm.Compressed };
        await File.WriteAllTextAsync(older.File, "calls", Cancel);
        await File.WriteAllTextAsync(older.Marks, "marks\n", Cancel);

        // The newest half of the limit is not read back. A sparse file fills it, and only its marked lines are sent.
        await using (var sparse = File.OpenWrite(newest.File))
        {
            sparse.SetLength(Limit / 2);
        }

        Assert.False(_shipping.IsTrailTooLarge(Limit + 1));

        await _shipping.SendCallsAsync(Cancel);

        Assert.Equal(older.Name, Assert.Single(_shipping.StoredParts));
        Assert.True(_shipping.IsTrailTooLarge(Limit + 1));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Ended_log_is_sent_unless_it_has_expired(bool isExpired, int sources)
    {
        AddRepository("store");

        await EndedAuditLogs.SendAsync(Store, TestHsm.Hsm, _audit, _ => isExpired, Cancel);

        Assert.Equal(sources, (await Store.ListSourcesAsync(Cancel)).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Removal_sends_the_log_of_an_erased_or_kept_HSM_however_old_it_is(bool isKept)
    {
        var cluster = new DeployedCluster(MachineFolder.ClusterName, "FIPS", default);
        var hsm = new HsmRecord(TestHsm.Hsm, cluster.Cluster, "127.0.0.1", "file", "a");
        DeploymentFile.Change(_machine.Layout, all => all with { Clusters = [cluster], Hsms = [hsm] });
        AddRepository("store");
        using var log = new WrittenLog(hsm.Hsm);
        log.Restart();
        var closed = LogFiles.NameOf(1, compressed: false);
        Array.ForEach(Directory.GetFiles(_audit, "segment-*"), File.Delete);
        File.Copy(Path.Combine(log.Folder, closed), Path.Combine(_audit, closed));
        File.SetLastWriteTimeUtc(Path.Combine(_audit, closed), DateTime.UnixEpoch.AddYears(30));
        var ended = new EndedAuditLogs(_machine.Layout);

        if (isKept)
        {
            KeptAuditLogs.Keep(_machine.Layout, hsm.Id);
            await ended.TrySendKeptAsync(cluster.Cluster, hsm.Hsm, Cancel);
        }
        else
        {
            await ended.TrySendErasedAsync(hsm, Cancel);
        }

        Assert.Single(await LogRepository.FindFor(_machine.Layout, cluster)!.ListSourcesAsync(Cancel));
    }

    [Fact]
    public async Task Ended_log_does_not_hide_a_new_HSM_with_the_same_id()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        Write("segment-00000002.log", "of the removed HSM");

        await EndedAuditLogs.SendAsync(Store, TestHsm.Hsm, _audit, _ => false, Cancel);

        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Log_of_a_present_HSM_is_not_sent_as_a_kept_one()
    {
        AddRepository("store");

        await new EndedAuditLogs(_machine.Layout).TrySendKeptAsync(TestHsm.Cluster, TestHsm.Hsm, Cancel);

        Assert.Empty(await Store.ListSourcesAsync(Cancel));
    }

    [Fact]
    public async Task Reader_gets_nothing_of_a_damaged_segment_and_all_of_the_others()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        var piece = Assert.Single(Directory.GetFiles(_machine["store"], "segment-00000001.log.gz~*", SearchOption.AllDirectories));

        await File.WriteAllBytesAsync(piece, new byte[64], Cancel);

        Assert.Equal("1 ; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Repository_keeps_all_logs_while_the_cluster_does_not_answer()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        _clock.Advance(TimeSpan.FromDays(1000));
        var keeping = new RepositoryKeeping(_machine.Layout, _clock);

        await keeping.RunAsync(Cancel);

        Assert.Empty(keeping.Forecasts);
        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Damaged_trail_does_not_keep_the_audit_log_from_the_repository()
    {
        AddRepository("store");
        var trail = Directory.CreateDirectory(new TrailFolders(_machine.Layout).LocalLog).FullName;
        Array.ForEach(["jsonl", "marks"], ending => File.WriteAllText(Path.Combine(trail, $"2030-01-01.0001.{ending}"), "damaged\n"));
        var delivery = new TrailDelivery(_machine.Layout, NullLogger.Instance, _clock);
        using var stop = new CancellationTokenSource();
        delivery.MarkEnded();

        var sending = delivery.Loops.Single(loop => loop.Name == "sending logs to the repository").Run(stop.Token);
        await Waiting.UntilAsync(() => StoredReceipt.Read(_audit) == 1);
        await stop.CancelAsync();
        await sending;

        Assert.Contains(delivery.Failures, failure => failure.Subject == "sending logs to the backup repository");
        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Segment_that_is_deleted_before_it_is_whole_in_the_repository_is_reported_for_a_day()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        Array.ForEach(Directory.GetFiles(_audit, "segment-*"), File.Delete);
        Write("segment-00000003.log", "third");
        var sent = _clock.Now;
        _clock.Advance(TimeSpan.FromHours(2));
        await _shipping.SendAuditLogsAsync(Cancel);
        _clock.Advance(TimeSpan.FromHours(23));

        _shipping.UpdateForecasts();

        var finding = Assert.Single(_shipping.Forecasts);
        Assert.Equal((FindingKind.RecordsAtRisk.Code, TestHsm.Hsm), (finding.Code, finding.Subject));
        Assert.StartsWith($"the audit log of {TestHsm.Hsm} has lost records after {sent:u}:", finding.Text, StringComparison.Ordinal);
        _clock.Advance(TimeSpan.FromHours(1));
        _shipping.UpdateForecasts();
        Assert.Empty(_shipping.Forecasts);
    }

    [Fact]
    public async Task File_that_the_repository_has_lost_is_sent_again_after_a_pause()
    {
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);
        File.Delete(Assert.Single(Directory.GetFiles(_machine["store"], "segment-00000001.log.gz~*", SearchOption.AllDirectories)));
        _clock.Advance(TimeSpan.FromMinutes(1));

        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Stopped_delivery_waits_for_the_last_mark_and_then_sends_the_audit_log()
    {
        AddRepository("store");
        var delivery = new TrailDelivery(_machine.Layout, NullLogger.Instance, _clock);
        var send = delivery.Loops.Single(loop => loop.Name == "sending logs to the repository").Run;
        var stopped = new CancellationToken(canceled: true);

        var sending = send(stopped);
        Assert.Null(StoredReceipt.Read(_audit));
        delivery.MarkEnded();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        // On a busy machine, an attempt can miss its deadline.
        await Waiting.UntilAsync(async () =>
        {
            await send(stopped);
            return StoredReceipt.Read(_audit) == 1;
        });
        Assert.Equal("1 first; 2 second", await ReadStoredAsync());
    }

    [Fact]
    public async Task Each_HSM_with_an_audit_log_is_forecast_and_sent()
    {
        var (without, second) = (_hsm with { Hsm = "hsm-bbbbbbbbbbb" }, _hsm with { Hsm = "hsm-ccccccccccc" });
        DeploymentFile.Change(_machine.Layout, all => all with { Hsms = [without, _hsm, second] });
        var audit = Directory.CreateDirectory(LocalLogs.AuditFolder(_machine.Layout, second)).FullName;
        File.Copy(_machine.Layout.HsmSettings(_hsm.Id), _machine.Layout.HsmSettings(second.Id));
        foreach (var file in Directory.GetFiles(_audit))
        {
            var copy = Path.Combine(audit, Path.GetFileName(file));
            File.Copy(file, copy);
            Array.ForEach([file, copy], path => File.SetLastWriteTimeUtc(path, _clock.Now.AddDays(-1).UtcDateTime));
        }

        _shipping.UpdateForecasts();
        AddRepository("store");
        await _shipping.SendAuditLogsAsync(Cancel);

        Assert.Equal([_hsm.Hsm, second.Hsm], _shipping.Forecasts.Select(finding => finding.Subject));
        Assert.Equal(1u, StoredReceipt.Read(_audit));
        Assert.Equal(1u, StoredReceipt.Read(audit));
        Assert.Equal(2, (await Store.ListSourcesAsync(Cancel)).Length);
    }

    [Fact]
    public async Task Forecast_warns_only_of_unsent_segments_when_the_repository_fails()
    {
        AddRepository("store");
        WriteYesterday("segment-00000001.log.gz");
        await _shipping.SendAuditLogsAsync(Cancel);
        Directory.Delete(_machine["store"], recursive: true);
        _clock.Advance(TimeSpan.FromMinutes(1));
        await Assert.ThrowsAnyAsync<IOException>(() => _shipping.SendAuditLogsAsync(Cancel));
        _shipping.UpdateForecasts();
        Assert.Empty(_shipping.Forecasts);

        File.Delete(Path.Combine(_audit, "segment-00000002.log"));
        WriteYesterday("segment-00000002.log.gz");
        _shipping.UpdateForecasts();

        Assert.Contains("does not reach a backup", Assert.Single(_shipping.Forecasts).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Delivery_reports_the_forecast_of_a_log_without_a_repository()
    {
        WriteYesterday("segment-00000001.log.gz");
        var delivery = new TrailDelivery(_machine.Layout, NullLogger.Instance, _clock);
        var send = delivery.Loops.Single(loop => loop.Name == "sending logs to the repository").Run;
        using var stop = new CancellationTokenSource();
        delivery.MarkEnded();

        var sending = send(stop.Token);
        await Waiting.UntilAsync(() => delivery.Failures.Any(found => found.Code == FindingKind.RecordsAtRisk.Code));
        await stop.CancelAsync();
        await sending;

        Assert.Contains(delivery.Failures, found => found.Subject == TestHsm.Hsm);
    }

    [Fact]
    public async Task New_trail_is_sent_under_its_own_id()
    {
        AddRepository("store");
        var trail = new TrailFolders(_machine.Layout).LocalLog;
        for (var round = 0; round < 2; round++)
        {
            await LogSignedCallAsync();

            await _shipping.SendCallsAsync(Cancel);

            Assert.Contains(DeploymentLogs.FindSignedMark(trail)!.Mark.Log, await Store.ListSourcesAsync(Cancel));
            Directory.Delete(trail, recursive: true);
        }
    }

    private async Task LogSignedCallAsync()
    {
        using var log = new TrailLog(new TrailFolders(_machine.Layout).LocalLog, long.MaxValue, _clock);
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, _clock.Now, new byte[1]);
        var marker = new TrailMarker(log, (_, _) => Task.FromResult<MarkSignature?>(new(default, "hsm-a", head)), _clock) { Writer = () => ("a", "") };
        var line = Encoding.UTF8.GetBytes("""{"readOnly":true}""");
        log.Append(line, [line.Length]);
        await marker.RunAsync(isLast: true, Cancel);
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_audit, name), text);

    private void WriteYesterday(string name)
    {
        Write(name, "events");
        File.SetLastWriteTimeUtc(Path.Combine(_audit, name), _clock.Now.AddDays(-1).UtcDateTime);
    }

    private void SetAudit(string json) => File.WriteAllText(_machine.Layout.HsmSettings(_hsm.Id), $$"""{"audit":{{json}} }""");

    private void AddRepository(string name)
    {
        FolderRepository.Mark(_machine[name]);
        var regions = new RegionFiles(_machine.Layout);
        var record = new RegionRecord(1, _machine[name]) { IsMarked = true };
        regions.Replace(regions.HomeRegion, record, new string('0', 64), hasLogs: true);
    }

    private async Task<string> ReadStoredAsync()
    {
        var archive = await ArchivedAuditLogs.ListAsync(_machine.Layout, TestHsm.Cluster, Cancel);
        Assert.False(archive.HasFailed);
        Assert.Equal(TestHsm.Hsm, Assert.Single(archive.Certificates).Key);
        List<string> segments = [];
        foreach (var segment in archive.Segments.OrderBy(one => one.Number))
        {
            using var content = new MemoryStream();
            await segment.CopyAsync(content, long.MaxValue, Cancel);
            segments.Add($"{segment.Number} {Encoding.UTF8.GetString(content.ToArray())}");
        }

        return string.Join("; ", segments);
    }
}
