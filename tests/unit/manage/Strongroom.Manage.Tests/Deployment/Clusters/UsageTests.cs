using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class UsageTests
{
    private const string Cluster = "cluster-abcdefghijk";
    private static readonly DateTimeOffset Start = new(2026, 12, 31, 22, 0, 0, TimeSpan.Zero);

    [Fact]
    public void HSM_hours_are_counted_in_the_month_in_which_they_occurred()
    {
        var record = Add(UsageRecord.Empty, 0, Start, 0, 0);
        record = Add(record, 1, Start.AddHours(1), 5, 7);
        record = Add(record, 3, Start.AddHours(3), 8, 9);
        Assert.Equal([("2026-12", 2.0, 12UL), ("2027-01", 4.0, 5UL)], record.Months.Select(month => (month.Month, month.HsmHours, month.Operations)));
        Assert.Equal([1.0, 2.0], record.Months.Select(month => month.BackupGibHours));
    }

    [Theory]
    [InlineData(-1000)]
    [InlineData(1000)]
    public void Setting_the_clock_does_not_change_the_usage(int hours)
    {
        var record = Add(Add(UsageRecord.Empty, 0, Start, 0, 0), 1, Start.AddHours(hours), 0, 0);
        Assert.Equal(2.0, record.Months.Sum(month => month.HsmHours));
    }

    [Theory]
    [InlineData(10, 20.0)]
    [InlineData(-10, 0.0)]
    [InlineData(100_000, 2 * 31 * 24.0)]
    public void Wall_clock_measures_the_time_while_the_machine_was_off(int hours, double expected)
    {
        var record = Add(Add(UsageRecord.Empty, 5, Start, 0, 0), 0, Start.AddHours(hours), 0, 0, boot: "next");
        Assert.Equal(expected, record.Months.Sum(month => month.HsmHours));
    }

    [Fact]
    public void Operations_count_from_0_after_an_HSM_restart_and_later_for_a_silent_HSM()
    {
        var record = Add(UsageRecord.Empty, 0, Start, 10, 10);
        record = Add(record, 0, Start, 3, null);
        record = Add(record, 0, Start, 3, 12);
        Assert.Equal(25UL, Assert.Single(record.Months).Operations);
    }

    [Fact]
    public void Bill_is_computed_from_the_price_list() =>
        Assert.Equal(1252.50m, new PriceList("USD", 1.60m, 2m, 0.10m).CostOf(new UsageMonth("2026-12", Cluster, "", 730, 42_000_000, 365 * 10)));

    // Two HSMs and a GiB of backups.
    private static UsageRecord Add(UsageRecord record, double uptimeHours, DateTimeOffset time, ulong? first, ulong? second, string boot = "first") =>
        UsageFile.Add(
            record,
            new UsageMark(boot, uptimeHours * 3600, time, []),
            [new UsageSnapshot(Cluster, "", new Dictionary<string, ulong?> { ["hsm-a"] = first, ["hsm-b"] = second }, 1 << 30)]
        );
}
