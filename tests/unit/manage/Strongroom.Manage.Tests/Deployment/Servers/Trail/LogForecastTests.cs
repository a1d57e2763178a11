using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Deployment.Servers.Trail.Archiving;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

public sealed class LogForecastTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(10, 0, 39, 400, null)]
    [InlineData(10, 0, 38, 400, 28)]
    [InlineData(10, 0, 9, 400, 0)]
    [InlineData(20, 17, 20, 400, 17)]
    [InlineData(20, 20, 20, 400, null)]
    [InlineData(10, 0, 20, 15, null)]
    [InlineData(0, 0, 1, 400, null)]
    public void Loss_is_announced_four_weeks_ahead_unless_the_records_are_stored_or_old(int days, int stored, int daysOfSpace, int retention, int? expected)
    {
        var parts = Daily(days).Select((part, at) => (part.End, part.Bytes, at < stored)).ToArray();
        var limits = new LogLimits(TimeSpan.FromDays(retention), daysOfSpace * 100L);

        Assert.Equal(expected, LogForecast.FindDaysUntilLoss(parts, limits, Now));
        Assert.Null(LogForecast.FindDaysUntilLoss(parts, limits with { LosesRecords = false }, Now));
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(400, 0)]
    [InlineData(428, -400)]
    [InlineData(429, 100)]
    [InlineData(500, 100)]
    public void Repository_grows_unless_as_much_expires(int days, double expected) =>
        Assert.Equal(expected, LogForecast.NetBytesPerDay(Daily(days), TimeSpan.FromDays(400), Now));

    [Theory]
    [InlineData(1, "now or within two days")]
    [InlineData(2, "in about 2 days")]
    public void Forecast_has_a_number_from_two_days(int days, string text) => Assert.Equal(text, LogForecast.Describe(days));

    [Fact]
    public void Young_log_counts_as_a_day_old_and_an_idle_one_fills_nothing()
    {
        Assert.Equal(100.0, LogForecast.NetBytesPerDay([(Now.AddHours(-1), 100L)], null, Now));
        Assert.Equal(50.0, LogForecast.NetBytesPerDay([(Now.AddDays(-2), 100L)], null, Now));
        Assert.Null(LogForecast.FindDaysUntilFull(0, 0));
    }

    [Theory]
    [InlineData(390, 9)]
    [InlineData(392, null)]
    public void Log_without_a_time_limit_is_measured_against_the_default(int oldestDays, int? expected) =>
        Assert.Equal(expected, LogForecast.FindDaysUntilLoss([(Now.AddDays(-oldestDays), 0L, false), (Now, 700L, false)], new(TimeSpan.MaxValue, 1600), Now));

    [Fact]
    public void Trail_without_a_repository_is_forecast_from_its_compressed_parts()
    {
        using var machine = new MachineFolder();
        var folder = Directory.CreateDirectory(new TrailFolders(machine.Layout).LocalLog).FullName;
        foreach (var name in (string[])["2029-12-31.0001.jsonl.gz", "2030-01-01.0001.jsonl"])
        {
            using var sparse = File.Create(Path.Combine(folder, name));
            sparse.SetLength(1L << 30);
        }

        var shipping = new LogShipping(machine.Layout, new TestClock(Now));
        shipping.UpdateForecasts();

        var finding = Assert.Single(shipping.Forecasts);
        Assert.Equal((FindingKind.RecordsAtRisk.Code, "trail"), (finding.Code, finding.Subject));
        Assert.EndsWith("in about 15 days", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Retention_shorter_than_a_week_frees_its_bytes_within_that_time() =>
        Assert.Equal(20.0, LogForecast.NetBytesPerDay(Daily(3), TimeSpan.FromDays(3), Now));

    private static (DateTimeOffset End, long Bytes)[] Daily(int days) => [.. Enumerable.Range(0, days).Select(day => (Now.AddDays(day - days + 0.5), 100L))];
}
