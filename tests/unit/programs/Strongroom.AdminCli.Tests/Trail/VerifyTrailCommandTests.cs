using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Servers;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.AdminCli.Trail;
using Strongroom.Audit;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Trail;

namespace Strongroom.AdminCli.Tests.Trail;

[Collection(typeof(AloneInProcess))]
public sealed class VerifyTrailCommandTests
{
    private static readonly LogGap Expired = new("a", GapCause.Expired, "Expired.");
    private static readonly LogGap Lost = new("b", GapCause.Lost, "Lost.");
    private static readonly LogGap Unreachable = new("c", GapCause.Unreachable, "Unreachable.");

    private static readonly (string, TrailVerdict)[] Intact =
    [
        ("one", new() { Calls = 10, Unsigned = 1 }),
        ("two", new() { Calls = 20, HasStart = false }),
        (
            "three",
            new()
            {
                Calls = 30,
                Unsigned = 3,
                HasStart = false,
                UsesDeletedUntil = DateTimeOffset.UnixEpoch,
            }
        ),
    ];

    [Fact]
    public async Task Intact_logs_are_listed_with_what_they_lack() =>
        Assert.Equal(
            """
            ok 10 calls in one are as they were written. The newest 1 is not signed yet
            ok 20 calls in two are as they were written. Older calls were deleted
            ok 30 calls in three are as they were written. The newest 3 are not signed yet. Uses of keys until 1970-01-01 00:00:00Z were deleted to make room
            2> Expired.
            """,
            (await ReportAsync("", Intact, [Expired])).Text
        );

    [Fact]
    public async Task Calls_that_could_not_be_read_fail_the_verification()
    {
        Assert.Equal(
            "2> Expired.\n2> strongroom: Lost.\n2> To verify only later days, add --since.\n[exit 1]",
            (await ReportAsync("", Intact, [Expired, Lost])).Text
        );
        Assert.Equal(
            "2> strongroom: Unreachable.\n2> These calls may still exist. Run `strongroom status`, repair what it reports, and verify again.\n[exit 1]",
            (await ReportAsync("", Intact, [Unreachable])).Text
        );
    }

    [Theory]
    [InlineData(GapCause.Expired, "", 0)]
    [InlineData(GapCause.Expired, "--since 500d", 2)]
    [InlineData(GapCause.Pending, "", 0)]
    [InlineData(GapCause.UsesDeleted, "", 2)]
    [InlineData(GapCause.UnknownEnd, "", 2)]
    [InlineData(GapCause.Deleted, "", 2)]
    [InlineData(GapCause.Damaged, "", 2)]
    [InlineData(GapCause.Lost, "", 1)]
    [InlineData(GapCause.Unreachable, "", 1)]
    public async Task Each_gap_in_the_period_is_named_and_fails_the_command(GapCause cause, string options, int code)
    {
        foreach (var form in (string[])["", "--json"])
        {
            var printed = await ReportAsync($"{options} {form}", Intact, [new("a", cause, "The gap.")]);

            Assert.Equal(code, printed.Code);
            Assert.Contains("The gap.", printed.Errors, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Break_in_any_log_is_reported_before_a_gap() =>
        Assert.Equal(
            """
            2> Unreachable.
            2> strongroom: The trail is not intact: changed. The 5 calls before that are intact.
            2> To verify only later days, add --since.
            [exit 1]
            """,
            (await ReportAsync("", [.. Intact, ("four", new() { Calls = 5, Break = "changed" })], [Unreachable])).Text
        );

    [Fact]
    public async Task Json_adds_up_all_logs()
    {
        var printed = await ReportAsync("--json", Intact, [Lost]);

        Assert.Equal(1, printed.Code);
        printed.AssertJson(
            """
            {"intact": false, "verified_calls": 60, "fault": "Lost.", "unsigned_calls": 4, "anchored": true, "gaps": ["Lost."],
             "uncovered": [{"log": "b", "cause": "lost", "since": null, "until": null, "text": "Lost."}], "heads": []}
            """
        );
    }

    [Fact]
    public async Task Json_has_the_head_of_each_signed_log()
    {
        var first = new AuditHead("cluster-abcdefghijk", "log-a", 1, 7, default, DateTimeOffset.UnixEpoch, new byte[] { 1 });
        AuditHead[] heads = [first, first with { Hsm = "log-b", Sequence = 8 }, first with { Hsm = "log-c", Sequence = 9 }];

        var printed = await ReportAsync("--json", [SignedLog(heads[0]), ("unsigned", new()), SignedLog(heads[1]), SignedLog(heads[2])], []);

        Assert.Equal(heads.Select(head => head.ToJson()), JsonNode.Parse(printed.Results)!["heads"]!.AsArray().Select(head => head!.ToJsonString()));

        static (string, TrailVerdict) SignedLog(AuditHead head) =>
            (head.Hsm, new() { Newest = new(new(head.Hsm, "machine", "server", "part", 0, 0, "", ""), new(default, "hsm", head)) });
    }

    [Theory]
    [InlineData("", "expired")]
    [InlineData("--keep-log-days 1", "expired")]
    [InlineData("--keep-log-days 36500", "deleted")]
    [InlineData("--keep-log-days 36500 --since 2020-01-02", "")]
    public async Task Retention_and_period_decide_how_a_missing_start_is_reported(string options, string causes)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        await File.WriteAllTextAsync(layout.DeploymentFile, """{"format": 1, "clusters": [], "hsms": []}""", cancel);
        await File.WriteAllTextAsync(folder["root.crt"], SmallCa.Pem, cancel);
        var trail = Directory.CreateDirectory(new TrailFolders(layout).LocalLog).FullName;
        string[] lines = [$$"""{"continues":"{{new string('1', 64)}}"}""", """{"eventTime":"2020-01-01T12:00:00.000Z","eventName":"Sign","requestID":"1"}"""];
        await File.WriteAllLinesAsync(Path.Combine(trail, "2020-01-01.0001.jsonl"), lines, cancel);

        foreach (var source in (string[])["", $"--folder {trail} --root root.crt"])
        {
            var printed = await Printed.RunAsync(folder.Path, $"trail verify --json {source} {options}");

            var report = JsonNode.Parse(printed.Results)!;
            Assert.Equal(causes, string.Join(' ', report["uncovered"]!.AsArray().Select(gap => $"{gap!["cause"]}")));
            Assert.False((bool)report["anchored"]!);
        }
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("--since 2020-01-02", false)]
    public async Task Changed_day_is_reported_only_when_it_is_in_the_period(string options, bool isReported)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);
        layout.Create();
        await File.WriteAllTextAsync(layout.DeploymentFile, """{"format": 1, "clusters": [], "hsms": []}""", cancel);
        await File.WriteAllTextAsync(folder["root.crt"], SmallCa.Pem, cancel);
        var trail = Directory.CreateDirectory(new TrailFolders(layout).LocalLog).FullName;
        string[] changed = ["""{"eventTime":"2020-01-01T12:00:00.000Z","eventName":"Sign","requestID":"1"}"""];
        string[] later = [$$"""{"continues":"{{new string('1', 64)}}"}"""];
        await File.WriteAllLinesAsync(Path.Combine(trail, "2020-01-01.0001.jsonl"), changed, cancel);
        await File.WriteAllLinesAsync(Path.Combine(trail, "2020-01-02.0001.jsonl"), later, cancel);

        foreach (var source in (string[])["", $"--folder {trail} --root root.crt"])
        {
            var printed = await Printed.RunAsync(folder.Path, $"trail verify --json {source} {options}");

            var fault = $"{JsonNode.Parse(printed.Results)!["fault"]}";
            Assert.Equal(isReported, fault.Contains("2020-01-01.0001.jsonl", StringComparison.Ordinal));
        }
    }

    private static Task<Printed> ReportAsync(string options, (string, TrailVerdict)[] logs, LogGap[] gaps) =>
        Printed.WithCodeAsync(() => VerifyTrailCommand.Report(RealCommands.Root.Parse($"trail verify {options}"), logs, gaps, unanchored: null));
}
