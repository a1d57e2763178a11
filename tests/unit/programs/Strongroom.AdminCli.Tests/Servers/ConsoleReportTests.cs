using System.Text.Json.Nodes;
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
}
