using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>Each call is found, or is in a named gap. The log has two parts a day, each with a use and a change.</summary>
public sealed class TrailReaderTests : IDisposable
{
    private const int Calls = 16;

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _time = new(new DateTimeOffset(2026, 3, 1, 6, 0, 0, TimeSpan.Zero));
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
    private readonly X509Certificate2 _hsm;
    private readonly LogRepository _repository;
    private readonly List<DateTimeOffset> _written = [];
    private AuditHead? _head;

    public TrailReaderTests()
    {
        _hsm = new CertificateRequest("CN=hsm-a", _key, HashAlgorithmName.SHA384).CreateSelfSigned(_time.Start, _time.Start.AddDays(1));
        _repository = new(new RegionRecord(1, _folder["store"]) { IsMarked = true }, new byte[32], "cluster");
        FolderRepository.Mark(_folder["store"]);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Own).FullName, "hsm-a.crt"), _hsm.ExportCertificatePem());
    }

    private string Own => _folder["a/trail"];

    private string Id => _head!.Hsm;

    private string Stored => _folder[$"store/logs/cluster/{Id}"];

    private string Cache => _folder[$"b/other-logs/{Id}"];

    public void Dispose()
    {
        _hsm.Dispose();
        _key.Dispose();
        _folder.Dispose();
    }

    // The machine a has written the log, and b has only the repository.
    [Theory]
    [InlineData("a", "", "", null, true)]
    [InlineData("b", "", "", null, true)]
    [InlineData("a", "thin", "", null, true)]
    [InlineData("a", "delete *-02.*", "", null, true)]
    [InlineData("a", "", "unmount", null, true)]
    [InlineData("a", "thin", "damage *index*", null, true)]
    [InlineData("a", "damage *-02.0001.jsonl.gz", "", null, false)]
    [InlineData("a", "cut *-02.0001.jsonl.gz", "", null, false)]
    [InlineData("a", "cut *.jsonl", "", null, false)]
    [InlineData("a", "thin", "delete *.gz*", GapCause.UsesDeleted, true)]
    [InlineData("a", "thin", "unmount", GapCause.Unreachable, true)]
    [InlineData("a", "delete *-02.*", "unmount", GapCause.Unreachable, true)]
    [InlineData("a", "thin", "damage *-02.0001.jsonl.gz*", GapCause.Damaged, false)]
    [InlineData("a", "cut *-02.0001.jsonl.gz", "delete *.gz*", GapCause.Damaged, false)]
    [InlineData("a", "cut *.jsonl", "delete *.jsonl.folder", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0001.jsonl.gz*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0001.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.0002.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-02.*", GapCause.Deleted, false)]
    [InlineData("b", "", "delete *-01.*", GapCause.Deleted, false)]
    public async Task Each_call_is_found_or_is_in_a_gap(string machine, string local, string stored, GapCause? cause, bool isIntact)
    {
        await WriteAsync();
        Harm(Own, local);
        Harm(Stored, stored);

        var log = (await ListAsync(machine)).BranchesOf(Id)[^1];
        var found = TrailSearch.All.Read(log).Select(DeploymentLogs.TimeOf).ToArray();
        var gaps = GapsOf(log);

        Assert.Equal(cause, gaps.SingleOrDefault()?.Cause);
        Assert.Equal(cause is null, found.Length == Calls);
        Assert.All(_written.Except(found), time => Assert.True(gaps[0].Overlaps(time, time.AddTicks(1))));
        Assert.Empty(log.FindGaps(_time.Now.AddDays(1), DateTimeOffset.MaxValue, default));
        Assert.Equal(isIntact, TrailVerifier.Run(log, new([_hsm])).Break is null);
    }

    [Fact]
    public async Task Expired_calls_are_a_gap_and_not_a_break()
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var (log, expired) = ((await ListAsync("b")).Logs[1], _time.Start.AddHours(20));

        Assert.Matches(
            """^\{"gap":\{"log":"trail-\w+","cause":"expired","since":null,"until":"2026-03-01T18:00:""",
            Assert.Single(GapsOf(log, expired)).ToJsonLine()
        );
        Assert.Null(TrailVerifier.Run(log, new([_hsm]) { ExpiredBefore = expired }).Break);
    }

    [Fact]
    public async Task Search_caches_only_the_growing_part()
    {
        await WriteAsync();

        Assert.Equal(Calls, TrailSearch.All.Read((await ListAsync("b")).Logs[1]).Count());
        Assert.Equal("2026-03-04.0002", Assert.Single(TrailPart.In(Cache)).Name);
    }

    [Fact]
    public async Task Cache_frees_only_parts_that_the_repository_returns_whole()
    {
        await WriteAsync();
        await new LogFetcher(_repository, _folder["b/other-logs"]).FetchAsync(Id, CancellationToken.None);
        Harm(Stored, "damage *-02.0001.jsonl.gz*");
        Harm(Stored, "delete *-03.0001.marks*");

        (await ListAsync("b")).Trim(maxBytes: 1);

        var log = (await ListAsync("b")).Logs[1];
        Assert.Equal(["2026-03-02.0001", "2026-03-03.0001", "2026-03-04.0002"], TrailPart.In(Cache).Select(part => part.Name));
        Assert.Equal(Calls, TrailVerifier.Run(log, new([_hsm])).Calls);
        Assert.Empty(GapsOf(log));
    }

    [Fact]
    public async Task New_branch_reads_its_thinned_parts_from_the_earlier_one()
    {
        await WriteAsync();
        Harm(Own, "thin");
        await _repository.AddFolderAsync([$"{Id}.2"], isListed: false, CancellationToken.None);

        var log = (await ListAsync("a")).Logs[0];

        Assert.Equal(Calls, TrailSearch.All.Read(log).Count());
        Assert.Empty(GapsOf(log));
    }

    [Theory]
    [InlineData("serves", 0, null)]
    [InlineData("serves", 1, GapCause.Unreachable)]
    [InlineData("is down", 0, GapCause.UnknownEnd)]
    [InlineData("is down", 1, GapCause.Unreachable)]
    [InlineData("has left", 0, GapCause.UnknownEnd)]
    [InlineData("has left", 2, GapCause.UnknownEnd)]
    [InlineData("has left", 3, GapCause.Lost)]
    [InlineData("is not in the backup", 0, GapCause.UnknownEnd)]
    public async Task End_of_another_log_is_named_unless_its_machine_serves(string machine, int unsent, GapCause? cause)
    {
        await WriteAsync();
        var anchor = new WireTrailAnchor(
            Id,
            "a",
            "hsm-a",
            machine != "has left",
            _head!.Sequence + (ulong)unsent,
            (ulong)_head.Time.ToUnixTimeSeconds(),
            _head.Chain.ToArray()
        );
        var ends = new TrailEnds(await ListAsync("b"), machine == "is not in the backup" ? [] : [anchor], machine == "is down" ? ["hsm-a"] : []);

        var gap = ends.FindGaps(default).SingleOrDefault();

        Assert.Equal(cause, gap?.Cause);

        // No log has begun since, so nothing shows how long the machine went on.
        Assert.Equal(machine != "serves", gap?.Until == DateTimeOffset.MaxValue);
    }

    [Theory]
    [InlineData("hsm-c", "hsm-a", 1)]
    [InlineData("hsm-c", "hsm-c", 0)]
    [InlineData("hsm-z", "hsm-a", 0)]
    public async Task Machine_that_fails_before_its_first_signature_is_a_gap(string down, string signer, int gaps)
    {
        await WriteAsync();
        var anchor = new WireTrailAnchor(Id, "a", signer, true, _head!.Sequence, (ulong)_head.Time.ToUnixTimeSeconds(), _head.Chain.ToArray());

        var ends = new TrailEnds(await ListAsync("b"), [anchor], [down]) { OtherMachines = [new("c", "", "", "", "") { Hsms = ["hsm-c"] }] };

        Assert.Equal(gaps, ends.FindGaps(default).Count(gap => gap.Log is ""));
    }

    [Fact]
    public async Task Gap_of_a_lost_machine_lasts_until_its_hsm_left()
    {
        await WriteAsync();
        var listing = await ListAsync("b");
        int[] idleSeconds = [1, 14, 16, 3600, 40_000_000];
        foreach (var (idle, unsent) in idleSeconds.SelectMany(_ => Enumerable.Range(0, 4), (seconds, marks) => (seconds, marks)))
        {
            var call = _head!.Time.AddSeconds(idle);
            var left = call.AddMinutes(1);
            var anchor = new WireTrailAnchor(
                Id,
                "a",
                "hsm-a",
                false,
                _head.Sequence + (ulong)unsent,
                (ulong)_head.Time.ToUnixTimeSeconds(),
                _head.Chain.ToArray()
            );

            // A restored cluster can lack the anchor, and can know only another HSM of the lost site.
            WireTrailAnchor[][] anchorLists =
            [
                [anchor],
                [],
            ];
            string[] formerHsms = ["hsm-a", "hsm-z"];
            var readers =
                from anchors in anchorLists
                from hsm in formerHsms
                select new TrailEnds(listing, anchors, []) { Departures = [new(hsm, (ulong)AuditTime.ToMicroseconds(left))] };
            foreach (var gap in readers.Select(ends => Assert.Single(ends.FindGaps(call.AddDays(-1)))))
            {
                Assert.True(gap.Overlaps(call, call.AddTicks(1)));
                Assert.Equal(left, gap.Until);
            }
        }
    }

    [Theory]
    [InlineData("next", 0)]
    [InlineData("next", 1)]
    [InlineData("store", 1)]
    public async Task Former_repository_is_needed_until_both_logs_and_backups_are_copied(string place, byte key)
    {
        await WriteAsync();
        var (next, layout) = (Change(place, key), new Layout(_folder["a"]));
        var regions = new RegionFiles(layout);
        var region = Assert.Single(regions.Stored);
        Assert.Contains("logs", regions.ListUncopied(region));

        var former = new FormerLogs(layout, () => [next()]);
        await former.CopyAsync(CancellationToken.None);
        await former.CopyAsync(CancellationToken.None);
        Assert.Equal(place == "next" ? "backups" : null, regions.ListUncopied(region).SingleOrDefault());

        var backups = new FormerRepositoryFiles(layout, region);
        Array.ForEach(backups.Pending, file => backups.NoteCopied(file, _repository.Record, []));
        Assert.Empty(regions.ListUncopied(region));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("delete *-01.*", false)]
    [InlineData("delete *-01.*,delete *-02.*", true)]
    [InlineData("thin", true)]
    public async Task Loss_is_noted_if_a_part_goes_before_it_is_sent(string harms, bool isLost)
    {
        await WriteAsync();
        var (archive, limits) = (new LogArchive(_repository, Id, _time), LoggingMachine.Limits with { Bytes = long.MaxValue });
        var early = LocalLogs.ListCallFiles(Own).TakeWhile(file => !Path.GetFileName(file.Item1).StartsWith("2026-03-03", StringComparison.Ordinal));
        await archive.SendAsync([.. early], limits, CancellationToken.None);
        Array.ForEach(harms.Split(','), harm => Harm(Own, harm));

        await archive.SendAsync(LocalLogs.ListCallFiles(Own), limits, CancellationToken.None);

        Assert.Equal(isLost, archive.Loss is not null);
    }

    [Theory]
    [InlineData("next", 0)]
    [InlineData("next", 1)]
    [InlineData("store", 1)]
    public async Task Logs_follow_a_change_of_the_repository_or_its_key(string place, byte key)
    {
        await WriteAsync();
        Harm(Own, "thin");
        var next = Change(place, key);
        await new LogShipper(next(), Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        var waiting = await TrailListing.FetchAsync(new(new Layout(_folder["a"])), next, Id, CancellationToken.None);
        Assert.NotNull(waiting.Uncopied);
        Assert.DoesNotContain(GapsOf(waiting.Logs[0]), gap => gap.Cause == GapCause.UsesDeleted);

        var former = new FormerLogs(new Layout(_folder["a"]), () => [next()]);
        await former.CopyAsync(CancellationToken.None);
        await former.CopyAsync(CancellationToken.None);

        var log = (await TrailListing.FetchAsync(new(new Layout(_folder["b"])), next, null, CancellationToken.None)).BranchesOf(Id)[^1];
        Assert.Equal(Calls, TrailSearch.All.Read(log).Count());
        Assert.Empty(GapsOf(log));
        Assert.Empty(next().Former);
    }

    [Fact]
    public async Task Former_repository_that_is_away_is_reported_and_remembered()
    {
        await WriteAsync();
        var next = Change("next", 1);
        Harm(Stored, "unmount");
        var former = new FormerLogs(new Layout(_folder["a"]), () => [next()]);
        await former.CopyAsync(CancellationToken.None);

        var failure = await Assert.ThrowsAsync<IOException>(() => former.CopyAsync(CancellationToken.None));

        Assert.Contains(Assert.Single(next().Former).Folder, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("cut *.marks", 2)]
    public async Task New_key_begins_a_branch_only_when_the_disk_went_back(string harm, int branch)
    {
        await WriteAsync();
        string[] files = [.. LocalLogs.ListCallFiles(Own).Select(file => file.Item1)];
        Harm(Own, harm);

        Assert.Equal(branch, (await LogBranch.ChooseAsync(Change("store", 1)(), Id, files, CancellationToken.None)).Number);
    }

    [Fact]
    public async Task Log_keeps_its_branch_in_a_new_repository()
    {
        await WriteAsync();
        await _repository.AddFolderAsync([$"{Id}.2"], isListed: false, CancellationToken.None);

        Assert.Equal(2, (await LogBranch.ChooseAsync(Change("next", 0)(), Id, [], CancellationToken.None)).Number);
    }

    [Fact]
    public async Task Cache_keeps_the_last_whole_copy_of_a_part()
    {
        await WriteAsync();
        await new LogFetcher(_repository, _folder["b/other-logs"]).FetchAsync(Id, CancellationToken.None);
        Harm(Own, "thin");
        Harm(Stored, "delete *.jsonl.gz*");
        await new LogShipper(_repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        File.Copy(Path.Combine(Own, "2026-03-02.0001.changes.gz"), Path.Combine(Cache, "2026-03-02.0001.changes.gz"));

        (await ListAsync("b")).Trim(maxBytes: 1);

        Assert.Equal(Calls, TrailSearch.All.Read((await ListAsync("b")).Logs[1]).Count());
    }

    [Fact]
    public async Task Search_reads_the_stored_prefix_of_a_thinned_part()
    {
        await WriteAsync();
        const string Name = "2026-03-01.0001.jsonl";
        using var reader = new StreamReader(TrailPart.In(Own)[0].Open());
        var text = await reader.ReadToEndAsync(CancellationToken.None);
        var prefix = Encoding.UTF8.GetBytes(text[..(text.TrimEnd().LastIndexOf('\n') + 1)]);
        await _repository.AddFolderAsync([Id, Name], isListed: false, CancellationToken.None);
        await _repository.PutAsync(Id, new(Name, 0, prefix.Length, 0), prefix, CancellationToken.None);
        Harm(Own, "thin");
        Harm(Stored, $"delete {Name}.gz*");

        var log = (await ListAsync("a")).Logs[0];

        Assert.Equal(_written, TrailSearch.All.Read(log).Select(DeploymentLogs.TimeOf));
        Assert.Equal(GapCause.UsesDeleted, Assert.Single(GapsOf(log)).Cause);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(19, -1)]
    public async Task Indexes_are_read_ahead_from_the_second_one(int first, int step)
    {
        LogPiece[] row = [.. Enumerable.Range(0, 20).Select(length => new LogPiece("index", 0, length, length))];
        var downloads = 0;
        var ahead = new ReadAhead(row, piece =>
        {
            downloads++;
            return Task.FromResult<byte[]?>(new byte[piece.Length]);
        });

        for (var read = 0; read <= ReadAhead.MaxPieces; read++)
        {
            var wanted = row[first + (read * step)];
            Assert.Equal(new byte[wanted.Length], await ahead.GetAsync(wanted));
            Assert.Equal(read == 0 ? 1 : 1 + ReadAhead.MaxPieces, downloads);
        }
    }

    // After each step, a caller tries a call.
    [Theory]
    [InlineData("close close close close", false)]
    [InlineData("close erase reopen restart", false)]
    [InlineData("close restart erase reopen", false)]
    [InlineData("close midnight erase reopen", false)]
    [InlineData("close reopen close erase", false)]
    [InlineData("begin close end close", false)]
    [InlineData("begin close erase end", true)]
    [InlineData("begin close reopen erase", true)]
    [InlineData("close restart reopen erase", true)]
    [InlineData("erase close", true)]
    [InlineData("erase", true)]
    public async Task Removed_machine_has_a_gap_unless_each_answered_call_is_found(string steps, bool hasGap)
    {
        await WriteAsync();
        var (answered, isErased, begun) = (0, false, default(TrailPlace));
        foreach (var run in steps.Split("restart"))
        {
            using var log = new TrailLog(Own, long.MaxValue, _time);
            var marker = new TrailMarker(log, (mark, _) => Task.FromResult(isErased ? null : Sign(mark)), _time) { Writer = () => ("a", "kms-a") };
            foreach (var step in run.Split(' '))
            {
                isErased |= step == "erase";
                _time.Advance(TimeSpan.FromDays(step == "midnight" ? 1 : 0));
                switch (step)
                {
                    case "close" or "reopen":
                        await new TrailClosure(log, marker, EventOf).RunAsync(step == "close", CancellationToken.None);
                        Assert.Equal(step == "close" || isErased, log.IsClosed);
                        break;
                    case "begin":
                        begun = log.Promise(1000);
                        break;
                    case "end":
                        begun!.Append(EventOf("Call"));
                        answered++;
                        break;
                }

                answered += Record.Exception(() => log.Append(EventOf("Call"))) is null ? 1 : 0;
            }

            begun?.Dispose();
        }

        await new LogShipper(_repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        var listing = await ListAsync("b");
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", false, _head!.Sequence, (ulong)_head.Time.ToUnixTimeSeconds(), _head.Chain.ToArray());
        var found = TrailSearch.All.Read(listing.Logs[1]).Count(line => line.Contains("\"Call\"", StringComparison.Ordinal));

        Assert.Equal(hasGap, new TrailEnds(listing, [anchor], []).FindGaps(default).Any());
        Assert.True(hasGap || found == answered);

        byte[] EventOf(string name) => Encoding.UTF8.GetBytes(CallLog.EventOf("Strongroom", "AwsServiceEvent", name, [], _time.Now).ToJsonString());
    }

    [Theory]
    [InlineData("a", 1, false, null)]
    [InlineData("a", 2, false, GapCause.Deleted)]
    [InlineData("a", 2, true, GapCause.Expired)]
    [InlineData("b", 1, true, GapCause.Expired)]
    public async Task End_before_the_anchor_is_a_gap_with_its_cause(string reader, int ahead, bool isExpired, GapCause? cause)
    {
        await WriteAsync();
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", true, _head!.Sequence + (ulong)ahead, (ulong)_head.Time.ToUnixTimeSeconds(), _head.Chain.ToArray());
        var ends = new TrailEnds(await ListAsync(reader), [anchor], []);

        Assert.Equal(cause, ends.FindGaps(_head.Time.AddSeconds(isExpired ? 2 : 1)).SingleOrDefault()?.Cause);
    }

    [Fact]
    public async Task Log_whose_new_marks_are_damaged_is_unreachable()
    {
        await WriteAsync();
        Assert.Null((await ListAsync("c")).FindFailure(Id));
        Array.ForEach(Directory.GetDirectories(Stored, "*.marks"), folder => Harm(folder, "damage *"));

        var listing = await ListAsync("b");

        Assert.Null(listing.Outage);
        Assert.Contains("is damaged", listing.FindFailure(Id), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Transfer_keeps_the_former_repository_when_the_new_one_has_an_earlier_branch()
    {
        await _repository.AddFolderAsync(["hsm-a.2"], isListed: false, CancellationToken.None);
        await _repository.AddFolderAsync(["hsm-b.2"], isListed: false, CancellationToken.None);
        var next = Change("next", 0)();
        await next.AddFolderAsync(["hsm-a"], isListed: false, CancellationToken.None);

        var failure = await Assert.ThrowsAsync<IOException>(() => new LogTransfer(_repository, next).RunAsync(CancellationToken.None));

        Assert.StartsWith("hsm-a can have different records", failure.Message, StringComparison.Ordinal);
        Assert.Equal("hsm-a hsm-b.2", string.Join(' ', (await next.ListSourcesAsync(CancellationToken.None)).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task Audit_archive_is_incomplete_until_the_former_logs_are_copied()
    {
        var (before, after) = (new Strongroom.Audit.Reading.AuditArchive(), new Strongroom.Audit.Reading.AuditArchive());

        await ArchivedAuditLogs.AddAsync(before, _repository, CancellationToken.None);
        await ArchivedAuditLogs.AddAsync(after, Change("next", 0)(), CancellationToken.None);

        Assert.Null(before.Unreachable);
        Assert.Contains("is incomplete", after.Unreachable, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Newest_calls_are_listed_oldest_first(string machine)
    {
        await WriteAsync();
        var logs = await FetchAsync(machine, Id);

        Assert.Equal(_written.TakeLast(3), logs.ReadNewest(TrailSearch.All, _ => true, 3, CancellationToken.None).Select(DeploymentLogs.TimeOf));
        Assert.Equal(_written, logs.Read(TrailSearch.All).Select(DeploymentLogs.TimeOf));
        Assert.Empty(logs.PendingIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, _time.Now));
    }

    [Theory]
    [InlineData("unmount", true, false)]
    [InlineData("unmount", false, true)]
    [InlineData("", false, false)]
    public async Task Outage_of_the_repository_is_a_gap_unless_the_cluster_knows_only_this_log(string harm, bool isOwnAnchor, bool hasGap)
    {
        await WriteAsync();
        Harm(Stored, harm);

        var gaps = (await FetchAsync("a", isOwnAnchor ? Id : "trail-other")).GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, TimeSpan.FromDays(90));

        Assert.Equal(hasGap, gaps.Any(gap => gap.Text.StartsWith("Calls to the servers of other machines", StringComparison.Ordinal)));
    }

    // The last deleted call was 84 hours ago, and the clocks may differ by an hour.
    [Theory]
    [InlineData(84.5, GapCause.Expired)]
    [InlineData(85.5, GapCause.Deleted)]
    public async Task Missing_calls_count_as_expired_from_an_hour_before_their_retention_ends(double hours, GapCause cause)
    {
        await WriteAsync();
        Harm(Stored, "delete *-01.0001.*");
        Harm(Stored, "delete *-01.0002.jsonl*");
        var (logs, retention) = (await FetchAsync("b", Id), TimeSpan.FromHours(hours));

        Assert.Contains(logs.GapsIn(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, retention), gap => gap.Cause == cause);
        Assert.Empty(logs.GapsIn(_time.Start.AddDays(2), _time.Start.AddDays(3), retention));
    }

    [Fact]
    public async Task Gap_at_the_end_of_a_log_has_its_period_and_only_a_serving_machine_is_awaited()
    {
        await WriteAsync();
        const string Events = "The calls to the servers of the machine a";
        var (own, other, end) = (await ListAsync("a"), await ListAsync("b"), _head!.Time);
        var lonely = await TrailListing.FetchAsync(new(new Layout(_folder["c"])), () => null, null, CancellationToken.None);
        var reached = new WireTrailAnchor(Id, "a", "hsm-a", true, _head.Sequence, (ulong)end.ToUnixTimeSeconds() + 60, _head.Chain.ToArray());
        var (ahead, left, since) = (reached with { Sequence = reached.Sequence + 3 }, reached with { IsMember = false }, end.AddSeconds(-15));
        var behind = new TrailEnds(other, [ahead], []);
        TrailEnds[] notAwaited =
        [
            new(other, [reached], ["hsm-a"]),
            new(lonely, [ahead], []),
            new(other, [reached], []),
            new(other, [ahead], ["hsm-a"]),
            new(other, [ahead with { IsMember = false }], []),
            new(own, [ahead], []),
            new(other, null, []),
        ];

        Assert.True(behind.IsWorthWaiting);
        Assert.All(notAwaited, ends => Assert.False(ends.IsWorthWaiting));
        Assert.Equal(LogGap.Of(Id, GapCause.Unreachable, Events, since, end.AddSeconds(61), "the backup repository does not have them"), GapOf(behind));
        var reason = $"its trail ends at {end:u}, and the machine does not serve. Run `strongroom status`";
        Assert.Equal(LogGap.Of(Id, GapCause.UnknownEnd, Events, since, null, reason), GapOf(notAwaited[0]));
        Assert.Equal(LogGap.Of(Id, GapCause.Unreachable, Events, null, null, notAwaited[1].Failure!), GapOf(notAwaited[1]));
        Assert.Empty(notAwaited[^1].FindGaps(default));
        Assert.Equal((since, end), (GapOf(LeftAfter(-15)).Since, GapOf(LeftAfter(-15)).Until));
        Assert.Equal(DateTimeOffset.MaxValue, GapOf(LeftAfter(-16)).Until);
        Assert.Single(LeftAfter(60).FindGaps(end.AddSeconds(60)));
        Assert.Empty(LeftAfter(60).FindGaps(end.AddSeconds(61)));

        TrailEnds LeftAfter(int seconds) => new(other, [left], []) { Departures = [new("hsm-a", (ulong)AuditTime.ToMicroseconds(end.AddSeconds(seconds)))] };

        static LogGap GapOf(TrailEnds ends) => Assert.Single(ends.FindGaps(default));
    }

    [Theory]
    [InlineData("a", 0, false)]
    [InlineData("b", 1, true)]
    public async Task Verification_compares_a_log_with_its_anchor_unless_it_is_a_copy_that_is_behind(string machine, int index, bool mayBeBehind)
    {
        await WriteAsync();
        var layout = new Layout(_folder[machine]);
        Directory.CreateDirectory(layout.Ceremony);
        await File.WriteAllTextAsync(Path.Combine(layout.Ceremony, "owner-root.crt"), _hsm.ExportCertificatePem(), CancellationToken.None);
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", true, _head!.Sequence, (ulong)_head.Time.ToUnixTimeSeconds(), _head.Chain.ToArray());

        Assert.True(await IsIntactAsync(anchor));
        Assert.False(await IsIntactAsync(anchor with { Chain = new byte[32] }));
        Assert.Equal(mayBeBehind, await IsIntactAsync(anchor with { Sequence = anchor.Sequence + 5, Chain = new byte[32] }));

        async Task<bool> IsIntactAsync(WireTrailAnchor known)
        {
            var logs = await DeploymentLogs.FetchAsync(layout, _repository, (new[] { known }, Array.Empty<WireFormerHsm>()), _time, CancellationToken.None);
            return logs.Verify(logs.Logs[index], DateTimeOffset.MinValue, _time.Now, TimeSpan.FromDays(90)).Break is null;
        }
    }

    private Task<DeploymentLogs> FetchAsync(string machine, string anchored)
    {
        WireTrailAnchor[] anchors = [new(anchored, "a", "hsm-a", true, _head!.Sequence, (ulong)_head.Time.ToUnixTimeSeconds(), _head.Chain.ToArray())];
        return DeploymentLogs.FetchAsync(new Layout(_folder[machine]), _repository, (anchors, Array.Empty<WireFormerHsm>()), _time, CancellationToken.None);
    }

    private static LogGap[] GapsOf(TrailSource log, DateTimeOffset expired = default) =>
        [.. log.FindGaps(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, expired)];

    private Task<TrailListing> ListAsync(string machine) =>
        TrailListing.FetchAsync(new(new Layout(_folder[machine])), () => _repository, machine == "a" ? Id : null, CancellationToken.None);

    private void Harm(string folder, string harm)
    {
        switch (harm.Split(' '))
        {
            case ["thin"]:
                new TrailKeeping(folder, _ => false, _ => { }).Run(maxBytes: 1, CancellationToken.None);
                break;
            case ["unmount"]:
                Directory.Move(_folder["store"], _folder["away"]);
                Directory.CreateDirectory(_folder["store"]);
                break;
            case ["delete", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), File.Delete);
                break;
            case ["damage", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), file => File.WriteAllBytes(file, new byte[new FileInfo(file).Length]));
                break;
            case ["cut", var files]:
                Array.ForEach(Directory.GetFiles(folder, files), file => File.WriteAllBytes(file, File.ReadAllBytes(file)[..^40]));
                break;
        }
    }

    private async Task WriteAsync()
    {
        using var log = new TrailLog(Own, long.MaxValue, _time);
        var marker = new TrailMarker(log, (mark, _) => Task.FromResult<MarkSignature?>(Sign(mark)), _time) { Writer = () => ("a", "kms-a") };
        for (var number = 0; number < Calls; number++)
        {
            if (number % 4 == 2)
            {
                log.BeginPart();
            }

            var line = Encoding.UTF8.GetBytes($$"""{"eventTime":"{{_time.Now:O}}","readOnly":{{(number % 2 == 0 ? "true" : "false")}}}""");
            log.Append(line, [line.Length]);
            await marker.RunAsync(isLast: true, CancellationToken.None);
            _written.Add(_time.Now);
            _time.Advance(number % 2 == 0 ? TimeSpan.FromSeconds(1) : TimeSpan.FromHours(12));
        }

        new TrailKeeping(Own, _ => false, _ => { }).Run(long.MaxValue, CancellationToken.None);
        await new LogShipper(_repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
    }

    private MarkSignature Sign(TrailMark mark)
    {
        var previous = _head?.Chain ?? default;
        var (sequence, chain) = ((_head?.Sequence ?? 0) + 1, TrailLink.Next(previous, mark.Hash()));
        var signature = _key.SignData(
            AuditHead.SignedBytes("cluster", mark.Log, 0, sequence, chain, _time.Now),
            HashAlgorithmName.SHA384,
            DSASignatureFormat.Rfc3279DerSequence
        );
        _head = new("cluster", mark.Log, 0, sequence, chain, _time.Now, signature);
        return new(previous, "hsm-a", _head);
    }

    // Gives the machine a another repository or key. The result opens it.
    private Func<LogRepository> Change(string place, byte fill)
    {
        const string Region = "xx-west-1";
        var (layout, record, key) = (new Layout(_folder["a"]), _repository.Record with { Store = _folder[place] }, Enumerable.Repeat(fill, 32).ToArray());
        FolderRepository.Mark(record.Store);
        new RegionFiles(layout).Replace(Region, _repository.Record, new string('0', 64));
        new RegionFiles(layout).Replace(Region, record, Convert.ToHexString(key));
        return () => new(record, key, "cluster") { Former = FormerLogFiles.In(layout, Region) };
    }
}
