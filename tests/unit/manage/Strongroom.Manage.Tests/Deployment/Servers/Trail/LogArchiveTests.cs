using Strongroom.Audit;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Files;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>The parts of a log that the repository keeps, and for how long.</summary>
public sealed class LogArchiveTests : IDisposable, IProgress<ProgressReport>
{
    private const string Source = "trail-a";
    private static readonly TimeSpan Age = TimeSpan.FromDays(400);

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new(new(2100, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly TrailLog _log;
    private readonly TrailMarker _marker;
    private readonly LogRepository _repository;
    private readonly LogArchive _archive;
    private readonly PassedTime _passed;
    private string _reported = "";

    public LogArchiveTests()
    {
        var signature = new MarkSignature(default, "hsm-a", new AuditHead("cluster", Source, 0, 1, default, _clock.Now, new byte[1]));
        _log = new(_folder["own"], long.MaxValue, _clock);
        _marker = new(_log, (_, _) => Task.FromResult<MarkSignature?>(signature), _clock) { Writer = () => ("a", "") };
        _repository = new(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");
        _archive = new(_repository, Source, _clock);
        _passed = new(null, _clock, _clock.Boot);
    }

    private static CancellationToken None => CancellationToken.None;

    public void Dispose()
    {
        _log.Dispose();
        _folder.Dispose();
    }

    void IProgress<ProgressReport>.Report(ProgressReport value) => _reported += value.Text;

    [Fact]
    public async Task Freeing_the_local_copy_leaves_the_repository_whole()
    {
        await LiveAsync(days: 3);
        var before = Stored("*");
        Assert.Equal(["2100-01-01.0001", "2100-01-02.0001"], _archive.Confirmed);

        Keep(maxBytes: 1);
        await SendAsync();

        Assert.Equal(before, Stored("*"));
        Assert.Empty(_archive.Confirmed);
    }

    [Fact]
    public async Task Log_that_is_put_back_between_two_runs_gets_a_new_branch()
    {
        var (file, archive) = (_folder["segment-00000001.log"], new LogArchive(_repository, "hsm-a", _clock));
        foreach (var content in new[] { "lost events", "new" })
        {
            await File.WriteAllTextAsync(file, content, None);
            await archive.SendAsync([(file, content.Length)], new(Age, long.MaxValue), None);
        }

        Assert.Contains("hsm-a.2", await _repository.ListSourcesAsync(None));
    }

    [Fact]
    public async Task Stored_part_is_freed_before_an_older_one()
    {
        await LiveAsync(days: 3);
        var size = TrailPart.ListIn(_log.Folder).Sum(part => new FileInfo(part.File).Length);
        new TrailKeeping(_log.Folder, _ => false, _ => { }) { ListStored = () => ["2100-01-02.0001"] }.Run(size - 1, None);

        Assert.Equal([PartForm.Compressed, PartForm.Changes, PartForm.Plain], TrailPart.ListIn(_log.Folder).Select(part => part.Form));
    }

    [Fact]
    public async Task Part_that_was_thinned_during_an_outage_keeps_its_stored_lines()
    {
        await LiveAsync(days: 1);
        await CallAsync();
        Keep(maxBytes: 1);
        await SendAsync();

        Assert.Single(Stored("2100-01-01.0001.jsonl~*"));
        Assert.Single(Stored("2100-01-01.0001.changes.gz~*"));
    }

    [Theory]
    [InlineData("jsonl.gz", false)]
    [InlineData("jsonl.gz", true)]
    [InlineData("jsonl.index", false)]
    [InlineData("marks", false)]
    public async Task Damaged_or_lost_piece_is_sent_again_before_its_part_is_confirmed(string ending, bool isLost)
    {
        await LiveAsync(days: 2, limit: long.MaxValue);
        Assert.Empty(_archive.Confirmed);
        var file = Assert.Single(Stored($"2100-01-01.0001.{ending}~*"));
        await File.WriteAllTextAsync(file, "damaged", None);
        if (isLost)
        {
            File.Delete(file);
        }

        await SendAsync();

        Assert.Single(_archive.Confirmed);
        Assert.NotNull(await _repository.TryGetAsync(Source, LogPiece.Parse(new(Path.GetFileName(file), 0, default))!, None));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Changed_local_part_replaces_nothing(bool wasSentCompressed)
    {
        await CallAsync();
        await SendAsync(long.MaxValue);
        _log.BeginPart();
        await CallAsync();
        Keep(long.MaxValue);
        await (wasSentCompressed ? SendAsync(long.MaxValue) : Task.CompletedTask);
        var before = Stored("*.0001.jsonl*");

        await File.WriteAllBytesAsync(TrailPart.ListIn(_log.Folder)[0].File, new byte[5000], None);
        await SendAsync();

        Assert.Equal(before, Stored("*.0001.jsonl*"));
        Assert.Equal(TrailPart.ListIn(_log.Folder)[0].File, _archive.Differing);
        Assert.Empty(_archive.Confirmed);
    }

    [Fact]
    public async Task Log_expires_from_its_start_and_at_last_completely()
    {
        await LiveAsync(days: 4);
        _clock.Advance(TimeSpan.FromDays(398));
        await ExpireAsync(_clock.Now);
        await SendAsync();

        Assert.Empty(Stored("2100-01-01*"));
        Assert.Contains(".marks~", Assert.Single(Stored("2100-01-02*")), StringComparison.Ordinal);
        Assert.Equal(3, Stored("2100-01-03*").Length);

        _clock.Advance(TimeSpan.FromDays(2));
        await ExpireAsync(_clock.Now);
        Assert.Empty(Stored("*"));
    }

    [Theory]
    [InlineData("jump")]
    [InlineData("new machine")]
    [InlineData("repository")]
    public async Task Wrong_clock_deletes_nothing(string wrong)
    {
        await LiveAsync(days: 2);
        _clock.Advance(TimeSpan.FromDays(10));
        var (before, right) = (Stored("*"), _passed.Look().Wall);
        Action<TimeSpan> move = wrong == "repository" ? _clock.Advance : _clock.Jump;
        move(2 * Age);

        await ExpireAsync(wrong == "repository" ? right : _clock.Now, wrong == "new machine" ? new PassedTime(null, _clock, _clock.Boot) : _passed);
        Assert.Equal(before, Stored("*"));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData(600, 2)]
    [InlineData(400, 0)]
    public async Task Audit_log_has_its_own_days(int? days, int left)
    {
        string[] files = [_folder["hsm.crt"], _folder["segment-00000001.log.gz"]];
        Array.ForEach(files, file => File.WriteAllText(file, "content"));
        var archive = new LogArchive(_repository, "hsm-a", _clock);
        await archive.SendAsync([.. files.Select(file => (file, (long?)null))], new(TimeSpan.MaxValue, 0), None);
        Assert.Equal(["segment-00000001.log"], archive.Confirmed);
        Array.ForEach(Stored("*"), file => File.SetLastWriteTimeUtc(file, _clock.Now.UtcDateTime));

        BackUp(_clock.Now.AddDays(500));
        await new LogExpiry(_repository, (_, _) => true).RunAsync(Age, days * TimeSpan.FromDays(1), None);
        Assert.Equal(left, Stored("*~*").Length);
    }

    [Theory]
    [InlineData(null, 400, false, 3, "")]
    [InlineData("2100-01-02.0001", 400, false, 1, "is deleted up to 2100-01-02.0001")]
    [InlineData("2100-01-02.0001", 400, true, 3, "would be deleted")]
    [InlineData("9999", 600, false, 3, "may be compromised")]
    public async Task Command_deletes_only_parts_that_are_announced_and_old(string? announced, int keptDays, bool isDryRun, int left, string text)
    {
        await LiveAsync(days: 4);
        _clock.Advance(TimeSpan.FromDays(500));
        BackUp(_clock.Now);
        await (announced is null ? Task.CompletedTask : new LogNotice("cluster", Source, announced).WriteAsync(_repository.Record, None));

        Assert.Equal(0, await new AnnouncedLogExpiry(_repository.Record, keptDays, this, _clock).RunAsync(isDryRun, None));
        Assert.Equal(left, Stored("*.jsonl.gz~*").Length);
        Assert.Contains(text, _reported, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_deletion_leaves_a_notice()
    {
        await LiveAsync(days: 4);
        BackUp(_clock.Now.AddDays(398));
        var piece = Assert.Single(Stored("2100-01-01.0001.jsonl.gz~*"));

        await new LogExpiry(_repository, (_, _) => Protect()).RunAsync(Age, auditAge: null, None);

        Assert.Equal(new LogNotice("cluster", Source, "2100-01-02.0001"), Assert.Single(await LogNotice.ListAsync(_repository.Record, None)));

        // This runs after the listing. Even root can't delete a folder as a file.
        bool Protect()
        {
            if (File.Exists(piece))
            {
                File.Delete(piece);
                Directory.CreateDirectory(piece);
            }

            return true;
        }
    }

    [Fact]
    public async Task Command_keeps_the_newest_notice_until_its_parts_are_deleted()
    {
        await LiveAsync(days: 4);
        _clock.Advance(TimeSpan.FromDays(500));
        BackUp(_clock.Now);
        await new LogNotice("cluster", Source, "2100-01-02.0001").WriteAsync(_repository.Record, None);
        await new LogNotice("cluster", Source, "2100-01-03.0001").WriteAsync(_repository.Record, None);

        Assert.Equal(0, await new AnnouncedLogExpiry(_repository.Record, 400, this, _clock).RunAsync(isDryRun: true, None));
        Assert.NotEmpty(await LogNotice.ListAsync(_repository.Record, None));
        Assert.Equal(0, await new AnnouncedLogExpiry(_repository.Record, 600, this, _clock).RunAsync(isDryRun: false, None));
        Assert.Equal("2100-01-03.0001", Assert.Single(await LogNotice.ListAsync(_repository.Record, None)).Part);
        Assert.Equal(0, await new AnnouncedLogExpiry(_repository.Record, 400, this, _clock).RunAsync(isDryRun: false, None));
        Assert.Empty(await LogNotice.ListAsync(_repository.Record, None));
    }

    [Fact]
    public async Task Log_that_is_put_back_to_an_earlier_segment_gets_a_new_branch()
    {
        var archive = new LogArchive(_repository, "hsm-a", _clock);
        foreach (var file in new[] { _folder["segment-00000002.log"], _folder["segment-00000001.log"] })
        {
            await File.WriteAllTextAsync(file, "events", None);
            await archive.SendAsync([(file, 6)], new(Age, long.MaxValue), None);
        }

        Assert.Contains("hsm-a.2", await _repository.ListSourcesAsync(None));
    }

    [Fact]
    public async Task File_that_the_repository_has_lost_is_sent_again_within_an_hour_of_steady_runs()
    {
        var (file, archive) = (_folder["segment-00000001.log.gz"], new LogArchive(_repository, "hsm-a", _clock));
        await File.WriteAllTextAsync(file, "events", None);
        await archive.SendAsync([(file, null)], new(TimeSpan.MaxValue, long.MaxValue), None);
        File.Delete(Assert.Single(Stored("*~*")));

        for (var run = 0; run < 72; run++)
        {
            _clock.Advance(TimeSpan.FromSeconds(50));
            await archive.SendAsync([(file, null)], new(TimeSpan.MaxValue, long.MaxValue), None);
        }

        Assert.Single(Stored("*~*"));
    }

    [Fact]
    public async Task Missing_file_fails_one_run_only_when_it_is_missing_in_the_repository()
    {
        var (file, archive) = (_folder["segment-00000001.log.gz"], new LogArchive(_repository, "hsm-a", _clock));
        await archive.SendAsync([(file, null)], new(Age, long.MaxValue), None);
        Assert.False(archive.IsFailing);

        await File.WriteAllTextAsync(file, "events", None);
        await archive.SendAsync([(file, null)], new(Age, long.MaxValue), None);
        File.Delete(Assert.Single(Stored("*~*")));
        await Assert.ThrowsAsync<FileNotFoundException>(() => archive.SendAsync([(file, null)], new(Age, 0), None));
        Assert.True(archive.IsFailing);

        await archive.SendAsync([(file, null)], new(Age, 0), None);
        Assert.False(archive.IsFailing);
        Assert.Single(archive.Confirmed);
    }

    [Fact]
    public async Task Lost_file_is_sent_again_and_is_no_longer_confirmed_when_the_clock_goes_back()
    {
        var (file, archive) = (_folder["segment-00000001.log.gz"], new LogArchive(_repository, "hsm-a", _clock));
        await File.WriteAllTextAsync(file, "events", None);
        await archive.SendAsync([(file, null)], new(Age, 0), None);
        Assert.Single(archive.Confirmed);
        File.Delete(Assert.Single(Stored("*~*")));
        _clock.Jump(TimeSpan.FromMinutes(-1));

        await archive.SendAsync([(file, null)], new(Age, long.MaxValue), None);

        Assert.Single(Stored("*~*"));
        Assert.Empty(archive.Confirmed);
    }

    [Fact]
    public async Task Deletion_of_a_confirmed_segment_is_not_a_loss()
    {
        var archive = new LogArchive(_repository, "hsm-a", _clock);
        foreach (var file in new[] { _folder["segment-00000001.log.gz"], _folder["segment-00000002.log.gz"] })
        {
            await File.WriteAllTextAsync(file, "events", None);
            await archive.SendAsync([(file, null)], new(Age, 0), None);
        }

        Assert.Null(archive.Loss);
    }

    private string[] Stored(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(_folder["store"], "logs"), pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private async Task LiveAsync(int days, long limit = 0)
    {
        for (var day = 0; day < days; day++)
        {
            await CallAsync();
            Keep(long.MaxValue);
            await SendAsync(limit);
            _clock.Advance(TimeSpan.FromDays(1));
        }
    }

    private Task CallAsync()
    {
        var line = """{"readOnly":true}"""u8;
        _log.Append(line, [line.Length]);
        return _marker.RunAsync(isLast: true, None);
    }

    private void Keep(long maxBytes) => new TrailKeeping(_log.Folder, _ => false, _ => { }).Run(maxBytes, None);

    private Task SendAsync(long limit = 0) => _archive.SendAsync(LocalLogs.ListCallFiles(_log.Folder), new(Age, limit), None);

    private void BackUp(DateTimeOffset date)
    {
        var backup = Path.Combine(_folder["store"], "backup");
        File.WriteAllText(backup, "");
        File.SetLastWriteTimeUtc(backup, date.UtcDateTime);
    }

    private async Task ExpireAsync(DateTimeOffset ofRepository, PassedTime? passed = null)
    {
        BackUp(ofRepository);
        await new LogExpiry(_repository, (date, age) => RepositoryKeeping.HasPassed((passed ?? _passed).Look(), date, age)).RunAsync(Age, auditAge: null, None);
    }
}
