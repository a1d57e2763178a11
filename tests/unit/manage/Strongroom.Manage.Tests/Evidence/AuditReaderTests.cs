using Strongroom.Audit;
using Strongroom.Audit.Reading;
using Strongroom.AuditClient;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Evidence.Gathering;
using static Strongroom.Manage.Tests.Evidence.WrittenLog;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>
/// Searches and evidence over a log of four segments. Segment N begins on day 10 N, and has event N on the next day. A place is written as the numbers of
/// its segments. "!" after a number changes a byte of that copy, and "-" cuts off its end.
/// </summary>
public sealed class AuditReaderTests : IDisposable
{
    private readonly WrittenLog _log = new();
    private readonly TemporaryDirectory _folder = new();
    private readonly LogRepository _repository;

    public AuditReaderTests()
    {
        _repository = new(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");
        for (var number = 1; number <= 4; number++)
        {
            if (number > 1)
            {
                _log.NextSegment(10 * number);
            }

            _log.Add((10 * number) + 1, AuditOperation.Sign, detail: "the event");
            _log.Sign((10 * number) + 1);
        }
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _log.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("1 2 3 4", "", 0, 99, "1234", "")]
    [InlineData("3 4", "1 2 3", 0, 99, "1234", "")]
    [InlineData("4", "1 2 3", 15, 25, "2", "")]
    [InlineData("3 4", "", 0, 99, "34", "Deleted -30")]
    [InlineData("3 4", "", 31, 99, "34", "")]
    [InlineData("4", "2 3", 0, 15, "", "Deleted -20")]
    [InlineData("4", "1 3", 0, 99, "134", "Deleted 11-30")]
    [InlineData("4", "1 3", 22, 25, "", "Deleted 11-30")]
    [InlineData("1 2! 3 4", "2", 0, 99, "1234", "")]
    [InlineData("1 2! 3 4", "", 0, 99, "134", "Damaged 20-30")]
    [InlineData("1 2 3 4!", "", 0, 99, "123", "Damaged -")]
    [InlineData("3 4", "1 2-", 0, 99, "134", "Damaged 20-30")]
    [InlineData("", "1 2 3 4", 0, 99, "1234", "UnknownEnd 41-50")]
    [InlineData("", "1 2 3 4", 0, 35, "123", "")]
    [InlineData("", "1 2", 45, 99, "", "UnknownEnd 21-50")]
    [InlineData("", "", 0, 99, "", "Deleted -50")]
    [InlineData("", "", 51, 99, "", "")]
    public async Task Search_returns_each_event_or_names_its_period(string inHsm, string inRepository, int since, int until, string events, string gaps)
    {
        await StoreAsync(_log.Hsm, inRepository);
        await using var reader = new AuditReader([History(inHsm)], await ListAsync());
        var filter = new EntryFilter(From: Day(since), Until: Day(until));

        Assert.Equal((events, gaps), (Numbers(await reader.ReadAsync(filter, null, Cancel).ToListAsync(Cancel)), GapsOf(reader)));
        Assert.Equal((events, gaps), (Numbers(await reader.ReadNewestAsync(filter, _ => true, 10, null, Cancel)), GapsOf(reader)));
    }

    [Theory]
    [InlineData("5 6 7", 99)]
    [InlineData("6 7", 99)]
    [InlineData("7", 99)]
    [InlineData("7 8 9", 55)]
    public async Task Kept_change_is_found_once_with_its_own_operation_and_time(string inHsm, int until)
    {
        _log.NextSegment(50);
        _log.Add(51, AuditOperation.DeleteUser, detail: "the event");
        var change = SegmentEntries.Of(_log.Folder).Last().Event;
        for (var day = 60; day < 100; day += 10)
        {
            _log.NextSegment(day);
            _log.Add(day, AuditOperation.Sign, detail: "the event");
            _log.Keep(day, change);
        }

        await using var reader = new AuditReader([History(inHsm)], new());
        var filter = new EntryFilter(Operation: AuditOperation.DeleteUser, From: Day(50), Until: Day(until));

        Assert.Equal(Day(51), Assert.Single(await reader.ReadAsync(filter, null, Cancel).ToListAsync(Cancel)).Event.Time);
        Assert.Equal(Day(51), Assert.Single(await reader.ReadNewestAsync(filter, _ => true, 10, null, Cancel)).Event.Time);
        Assert.Equal(AuditOperation.Sign, Assert.Single(await reader.ReadNewestAsync(new(), _ => true, 1, null, Cancel)).Event.Operation);
    }

    [Theory]
    [InlineData("")]
    [InlineData("3 4")]
    public async Task Client_names_the_command_that_fills_a_gap(string inHsm)
    {
        await using var reader = new AuditReader([History(inHsm)], AuditArchive.OfClient());

        var gap = Assert.Single(await reader.FindAbsentAsync(new(), Cancel));

        Assert.Equal(GapCause.Unreachable, gap.Cause);
        Assert.Contains("strongroom audit list", gap.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gap_before_a_full_page_of_newest_events_does_not_count()
    {
        await using var reader = new AuditReader([History("3 4")], new());

        Assert.Empty(reader.GapsAmong(await reader.ReadNewestAsync(new(), _ => true, 2, null, Cancel), 2));
        Assert.Equal("Deleted -30", GapsOf(reader));
        Assert.Single(reader.GapsAmong(await reader.ReadNewestAsync(new(), _ => true, 3, null, Cancel), 3));
    }

    [Theory]
    [InlineData(AuditOperation.EraseHsm, "hsm-abcdefghijk", "")]
    [InlineData(AuditOperation.Stop, "", "UnknownEnd 45-50")]
    [InlineData(AuditOperation.AuditAlarm, "continue without being logged", "UnknownEnd 45-50, Lost 45-50")]
    public async Task Log_of_a_former_hsm_is_complete_only_with_its_erasure(AuditOperation last, string detail, string gaps)
    {
        _log.Add(45, last, detail: detail);
        await StoreAsync(_log.Hsm, "1 2 3 4-");
        await StoreAsync($"{_log.Hsm}.2", "3 4");
        await using var reader = new AuditReader([History("")], await ListAsync());

        Assert.Equal(("12345", gaps), (Numbers(await reader.ReadAsync(new(), null, Cancel).ToListAsync(Cancel)), GapsOf(reader)));
    }

    [Fact]
    public async Task Repository_that_fails_during_a_search_is_a_gap()
    {
        await StoreAsync(_log.Hsm, "1");
        await using var reader = new AuditReader([History("2 3 4")], await ListAsync());
        Directory.Delete(_folder["store"], recursive: true);

        Assert.Equal(("234", "Unreachable -20"), (Numbers(await reader.ReadAsync(new(), null, Cancel).ToListAsync(Cancel)), GapsOf(reader)));
    }

    [Theory]
    [InlineData("4", "1 2 3", 0, "1234")]
    [InlineData("4", "1 2 3", 25, "234")]
    [InlineData("4", "2 3", 0, "234")]
    [InlineData("4", "1 3", 0, "134")]
    [InlineData("4", "1 2- 3", 0, "134")]
    [InlineData("4", "1 2! 3", 0, "134")]
    [InlineData("1 2- 4", "2 3", 35, "1234")]
    [InlineData("1 2-", "2 3 4", 0, "1234")]
    [InlineData("", "2 3 4", 0, "234")]
    public async Task Evidence_takes_missing_segments_from_the_repository_and_verifies_them(string present, string inRepository, int since, string signed)
    {
        await StoreAsync(_log.Hsm, inRepository);
        var folder = Place("evidence", present);
        var backfill = new LogBackfill(await ListAsync(), Day(since)) { MaxBytes = 0 };

        var beginsInArchive = await backfill.FillAsync(_log.Hsm, folder, present.EndsWith('4') ? 4u : null, Cancel);

        var log = CopiedLog.Verify(_log.Hsm, folder, isRestoreTest: false, [], beginsInArchive);
        Assert.True(log.Report.IsIntact, log.Report.ToString());
        Assert.Equal(signed, Numbers(log.SignedEntries()));
    }

    [Theory]
    [InlineData(29, false, "Deleted -30")]
    [InlineData(30, false, "Expired -30")]
    [InlineData(30, true, "Expired -30, Unreachable -")]
    public async Task Console_gets_events_and_causes_from_the_control_plane(int expiredBefore, bool hasFailed, string gaps)
    {
        await StoreAsync(_log.Hsm, "3");
        var (archive, answers) = (await ListAsync(), new ControlAnswers());
        archive.ExpiredBefore = Day(expiredBefore);
        archive.Unreachable = hasFailed ? "A place can't be read." : null;
        AuditArchiveRelay.AddTo(answers, (_, _) => Task.FromResult(archive));
        var control = new ControlPlaneClient(new(_folder.Path), answers);
        await using var reader = new AuditReader([History("4")], await AuditArchiveRelay.AskAsync(control, "cluster", Cancel));

        Assert.Equal(("34", gaps), (Numbers(await reader.ReadAsync(new(), null, Cancel).ToListAsync(Cancel)), GapsOf(reader)));
        await Assert.ThrowsAsync<IOException>(() =>
            control.AskAsync(ControlRequests.ReadAuditCopy, new AuditCopyRange("cluster", new(_log.Hsm, 9, 0), 0, 1), Cancel)
        );
    }

    [Theory]
    [InlineData(2, 4, "5")]
    [InlineData(30, 45, "34")]
    public async Task Search_finds_events_after_the_clock_was_set_back(int since, int until, string events)
    {
        for (var day = 3; day < 8; day++)
        {
            _log.NextSegment(day);
            _log.Add(day + 0.5, AuditOperation.Sign, detail: "the event");
        }

        await StoreAsync(_log.Hsm, "1 2 3 4 5 6 7 8 9");
        await using var reader = new AuditReader([History("")], await ListAsync());

        Assert.Equal(events, Numbers(await reader.ReadAsync(new(From: Day(since), Until: Day(until)), null, Cancel).ToListAsync(Cancel)));
    }

    [Theory]
    [InlineData("1 4", 3u, StoredReceipt.CutReason, true, "14")]
    [InlineData("2 3 4", 3u, "too old", true, "234")]
    [InlineData("2 3 4", 3u, "too old", false, null)]
    [InlineData("1 4", 3u, StoredReceipt.CutReason, false, null)]
    [InlineData("1 4", 2u, StoredReceipt.CutReason, true, null)]
    [InlineData("1! 4", 3u, StoredReceipt.CutReason, true, null)]
    [InlineData("1 4", 3u, "too old", true, null)]
    public void Only_a_signed_cut_explains_missing_segments(string present, uint cut, string reason, bool isSigned, string? proven)
    {
        _log.NoteCut(cut, reason);
        if (isSigned)
        {
            _log.Sign(42);
        }

        var folder = Place("export", present);
        File.Copy(Path.Combine(_log.Folder, LogFiles.Certificates), Path.Combine(folder, LogFiles.Certificates));
        var log = CopiedLog.Verify(_log.Hsm, folder, isRestoreTest: false, []);

        Assert.Equal(proven, log.Report.IsIntact ? Numbers(log.SignedEntries()) : null);
        Assert.Equal(proven == "14" ? 1 : 0, log.Report.Holes.Count);
        if (proven is not null)
        {
            Assert.StartsWith(proven == "14" ? "The events 2 to 3 " : "The events 1 to 1 ", Assert.Single(log.Report.Gaps).Text, StringComparison.Ordinal);
        }
    }

    private static string Numbers(IEnumerable<AuditEntry> entries) => string.Concat(entries.Select(entry => entry.Event.Sequence));

    private static string GapsOf(AuditReader reader) => string.Join(", ", reader.Gaps.Select(gap => $"{gap.Cause} {DayOf(gap.Since)}-{DayOf(gap.Until)}"));

    private static int? DayOf(DateTimeOffset time) => time.Year == Day(0).Year ? (time - Day(0)).Days : null;

    // An HSM without segments has left on day 50.
    private HsmHistory History(string segments) =>
        new(_log.Hsm)
        {
            Left = segments is "" ? Day(50) : null,
            Segments =
            [
                .. LogFiles
                    .Segments(Place("hsm", segments))
                    .Select(file => SegmentCopy.Of(_log.Hsm, file) with { Start = (file.Number, Day(10 * file.Number)) }),
            ],
        };

    private string Place(string name, string segments)
    {
        var folder = Directory.CreateDirectory(_folder[name]).FullName;
        foreach (var word in segments.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var file = LogFiles.NameOf((uint)(word[0] - '0'), compressed: false);
            var bytes = File.ReadAllBytes(Path.Combine(_log.Folder, file));
            var at = bytes.AsSpan().IndexOf("the event"u8);
            bytes[at] ^= (byte)(word.EndsWith('!') ? 1 : 0);
            File.WriteAllBytes(Path.Combine(folder, file), word.EndsWith('-') ? bytes[..at] : bytes);
        }

        return folder;
    }

    private async Task StoreAsync(string source, string segments)
    {
        await _repository.AddFolderAsync([source], isListed: false, Cancel);
        foreach (var file in Directory.GetFiles(Place(source, segments)).Append(Path.Combine(_log.Folder, LogFiles.Certificates)))
        {
            var bytes = await File.ReadAllBytesAsync(file, Cancel);
            await _repository.PutAsync(source, new(Path.GetFileName(file), 0, bytes.Length, bytes.Length), bytes, Cancel);
        }
    }

    private async Task<AuditArchive> ListAsync()
    {
        var archive = new AuditArchive();
        await ArchivedAuditLogs.AddRepositoryCopiesAsync(archive, _repository, Cancel);
        return archive;
    }
}
