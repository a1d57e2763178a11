using System.Text.Json.Nodes;
using Strongroom.Kms.Trail;
using Strongroom.ServiceHost.ConsoleApis;
using Strongroom.WebConsole.Overview;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class ConsoleReportTests
{
    [Theory]
    [InlineData(0, 0, 0, 0)]
    [InlineData(100, 0, 0, 9.5)]
    [InlineData(90, 10, 0, 15)]
    [InlineData(90, 0, 10, 20)]
    public void P95_is_interpolated_within_its_bucket(double low, double high, double beyond, double expected) =>
        Assert.Equal(expected, LoadHistory.P95([low, high, beyond], [10, 20]), 6);

    [Fact]
    public void Chart_has_a_round_axis_and_clock_times()
    {
        var chart = LoadCharts.Of([JsonNode.Parse("""{"Time":7200,"Calls":300,"Refusals":1}""")!], DateTimeOffset.UnixEpoch).ToString();
        Assert.Matches("(?s)last 300.*>400<.*>200<.*height=\"75\".*01:00 UTC.*02:00 UTC.*Refused.*last 1,", chart);
    }

    [Theory]
    [InlineData("kms", "nothing", false)]
    [InlineData("kms", "the last line", true)]
    [InlineData("console", "the last line", true)]
    [InlineData("kms", "everything", true)]
    [InlineData("console", "everything", true)]
    [InlineData("kms", "an old part", false)]
    [InlineData("console", "an old part", true)]
    [InlineData("kms", "the compression", true)]
    public async Task Verification_keeps_reporting_that_verified_calls_are_gone(string log, string removed, bool isBroken)
    {
        using var folder = new TemporaryDirectory();
        var (clock, verification) = (new TestClock(DateTimeOffset.FromUnixTimeSeconds(1_800_000_000)), new TrailVerification(In("result")));
        await AppendAsync();
        await AppendAsync();
        Assert.Null(Verify()["Break"]);

        var parts = TrailFiles.In(In(log));
        if (removed == "the last line")
        {
            File.WriteAllLines(parts[^1], File.ReadAllLines(parts[^1])[..^1]);
        }

        Array.ForEach(removed == "the compression" ? parts[..1] : [], part => File.Move(part, part + ".gz"));
        Array.ForEach(removed == "everything" ? parts : [], File.Delete);
        await AppendAsync();
        Array.ForEach(removed == "an old part" ? parts : [], File.Delete);
        Assert.Equal(
            (isBroken, isBroken, removed == "an old part"),
            (Verify()["Break"] is not null, Verify()["Break"] is not null, (bool)Verify()["LacksOldest"]!)
        );

        string In(string name) => Path.Combine(folder.Path, name);

        JsonObject Verify() => verification.Run(In("kms"), In("console"), clock.Now);

        async Task AppendAsync()
        {
            clock.Advance(TimeSpan.FromDays(1));
            using var trail = new SeparateTrail(In(log), clock);
            await trail.RunAsync(new JsonObject { ["day"] = clock.Now.DayOfYear }, () => Task.FromResult(0));
        }
    }
}
