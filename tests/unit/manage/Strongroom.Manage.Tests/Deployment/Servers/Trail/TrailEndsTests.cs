using System.Text;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>A log that may end too early has a gap at its end.</summary>
public sealed class TrailEndsTests : WrittenTrail
{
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
            Head.Sequence + (ulong)unsent,
            (ulong)Head.Time.ToUnixTimeSeconds(),
            Head.Chain.ToArray()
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
        var anchor = new WireTrailAnchor(Id, "a", signer, true, Head.Sequence, (ulong)Head.Time.ToUnixTimeSeconds(), Head.Chain.ToArray());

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
            var call = Head.Time.AddSeconds(idle);
            var left = call.AddMinutes(1);
            var anchor = new WireTrailAnchor(
                Id,
                "a",
                "hsm-a",
                false,
                Head.Sequence + (ulong)unsent,
                (ulong)Head.Time.ToUnixTimeSeconds(),
                Head.Chain.ToArray()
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
            using var log = new TrailLog(Own, long.MaxValue, Clock);
            var marker = new TrailMarker(log, (mark, _) => Task.FromResult(isErased ? null : Sign(mark)), Clock) { Writer = () => ("a", "kms-a") };
            foreach (var step in run.Split(' '))
            {
                isErased |= step == "erase";
                Clock.Advance(TimeSpan.FromDays(step == "midnight" ? 1 : 0));
                switch (step)
                {
                    case "close" or "reopen":
                        await new TrailClosure(log, marker, EventOf).RunAsync(step == "close", CancellationToken.None);
                        Assert.Equal(step == "close" || isErased, log.IsClosed);
                        break;
                    case "begin":
                        begun = log.Reserve(1000);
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

        await new LogShipper(Repository, Id).RunAsync(LocalLogs.ListCallFiles(Own), _ => false, CancellationToken.None);
        var listing = await ListAsync("b");
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", false, Head.Sequence, (ulong)Head.Time.ToUnixTimeSeconds(), Head.Chain.ToArray());
        var found = TrailSearch.All.Read(listing.Logs[1]).Count(line => line.Contains("\"Call\"", StringComparison.Ordinal));

        Assert.Equal(hasGap, new TrailEnds(listing, [anchor], []).FindGaps(default).Any());
        Assert.True(hasGap || found == answered);

        byte[] EventOf(string name) => Encoding.UTF8.GetBytes(CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", name, [], Clock.Now).ToJsonString());
    }

    [Theory]
    [InlineData("a", 1, false, null)]
    [InlineData("a", 2, false, GapCause.Deleted)]
    [InlineData("a", 2, true, GapCause.Expired)]
    [InlineData("b", 1, true, GapCause.Expired)]
    public async Task End_before_the_anchor_is_a_gap_with_its_cause(string reader, int ahead, bool isExpired, GapCause? cause)
    {
        await WriteAsync();
        var anchor = new WireTrailAnchor(Id, "a", "hsm-a", true, Head.Sequence + (ulong)ahead, (ulong)Head.Time.ToUnixTimeSeconds(), Head.Chain.ToArray());
        var ends = new TrailEnds(await ListAsync(reader), [anchor], []);

        Assert.Equal(cause, ends.FindGaps(Head.Time.AddSeconds(isExpired ? 2 : 1)).SingleOrDefault()?.Cause);
    }

    [Fact]
    public async Task Gap_at_the_end_of_a_log_has_its_period_and_only_a_serving_machine_is_awaited()
    {
        await WriteAsync();
        const string Events = "The calls to the servers of the machine a";
        var (own, other, end) = (await ListAsync("a"), await ListAsync("b"), Head.Time);
        var lonely = await TrailListing.FetchAsync(new(new Layout(Folder["c"])), () => null, null, CancellationToken.None);
        var reached = new WireTrailAnchor(Id, "a", "hsm-a", true, Head.Sequence, (ulong)end.ToUnixTimeSeconds() + 60, Head.Chain.ToArray());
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

        // Without an anchor, the log's last signature names the HSM whose departure counts.
        var unrelated = new WireFormerHsm("hsm-z", (ulong)AuditTime.ToMicroseconds(Clock.Now));
        WireFormerHsm[] departures = [.. LeftAfter(60).Departures, unrelated];
        Assert.Equal(end.AddSeconds(60), GapOf(new(other, [], []) { Departures = departures }).Until);

        TrailEnds LeftAfter(int seconds) => new(other, [left], []) { Departures = [new("hsm-a", (ulong)AuditTime.ToMicroseconds(end.AddSeconds(seconds)))] };

        static LogGap GapOf(TrailEnds ends) => Assert.Single(ends.FindGaps(default));
    }

    [Fact]
    public async Task End_of_a_log_that_can_not_be_cached_is_unreachable()
    {
        await WriteAsync();
        Directory.CreateDirectory(Folder["b/other-logs"]);
        await File.WriteAllTextAsync(Cache, "a file in place of the folder", CancellationToken.None);

        var gap = Assert.Single(new TrailEnds(await ListAsync("b"), null, []).FindGaps(default));

        Assert.Equal((Id, GapCause.Unreachable), (gap.Log, gap.Cause));
        Assert.Equal((Head.Time.AddSeconds(-15), DateTimeOffset.MaxValue), (gap.Since, gap.Until));
    }

    [Fact]
    public async Task Gap_of_a_lost_site_ends_when_the_restored_one_begins_its_log()
    {
        await WriteAsync();
        using var restored = new LoggingMachine(Folder["c"], Repository, Signer, Clock);
        var call = CallLog.CreateInternalEvent("app", "AwsApiCall", "Call", [], Clock.Now);
        restored.Log.Append(Encoding.UTF8.GetBytes(call.ToJsonString()));
        Assert.True(await restored.RunRoundAsync());
        var folders = new TrailFolders(restored.Layout);
        var listing = await TrailListing.FetchAsync(folders, () => Repository, restored.Id, CancellationToken.None);

        var gap = Assert.Single(new TrailEnds(listing, [], []).FindGaps(default));

        Assert.Equal((Id, GapCause.UnknownEnd, Clock.Now), (gap.Log, gap.Cause, gap.Until));

        var member = new WireTrailAnchor(restored.Id, "c", "hsm-c", true, 1, 0, new byte[32]);
        var ofThirdMachine = new TrailEnds(await ListAsync("b"), [member], []);
        Assert.Equal(Clock.Now, Assert.Single(ofThirdMachine.FindGaps(default)).Until);
    }

    [Fact]
    public async Task End_of_a_former_log_is_unreachable_while_the_repository_cannot_be_opened()
    {
        await WriteAsync();
        await ListAsync("b");
        var signed = (ulong)Head.Time.ToUnixTimeSeconds();
        var reached = new WireTrailAnchor(Id, "a", "hsm-a", true, Head.Sequence, signed, Head.Chain.ToArray());
        var former = reached with { IsMember = false, Sequence = reached.Sequence + 1 };
        var folders = new TrailFolders(new Layout(Folder["b"]));
        Exception[] failures = [new RefusalException("No access."), new UnauthorizedAccessException("No access.")];

        foreach (var failure in failures)
        {
            var listing = await TrailListing.FetchAsync(folders, () => throw failure, null, CancellationToken.None);

            var gap = Assert.Single(new TrailEnds(listing, [former], []).FindGaps(default));
            Assert.Equal("No access", listing.Outage);
            Assert.Equal(GapCause.Unreachable, gap.Cause);
            Assert.EndsWith("are missing: No access.", gap.Text, StringComparison.Ordinal);
            Assert.Empty(new TrailEnds(listing, [reached], []).FindGaps(default));
        }
    }
}
