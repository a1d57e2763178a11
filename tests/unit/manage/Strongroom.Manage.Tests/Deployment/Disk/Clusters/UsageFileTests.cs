using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class UsageFileTests : EmptyDeployment
{
    [Theory]
    [InlineData("""{"format":99,"months":[]}""", "has format 99")]
    [InlineData("""{"format":0,"months":[]}""", "usage.json")]
    [InlineData("""{"format":1}""", "usage.json")]
    [InlineData("{", "can't be read")]
    public void Read_refuses_a_newer_or_damaged_file(string text, string cause)
    {
        Assert.Empty(UsageFile.Read(Layout).Months);

        Put("usage.json", text);

        Refused(cause, () => UsageFile.Read(Layout));
    }

    [Fact]
    public void Add_keeps_the_clusters_apart_and_sums_each_kind_of_use()
    {
        var record = UsageRecord.Empty;

        foreach (var step in new ulong[] { 0, 1, 2 })
        {
            UsageSnapshot[] clusters =
            [
                new(ClusterA, "a", new Dictionary<string, ulong?> { ["one"] = 10 * step, ["two"] = 5 }, 3L << 30),
                new(ClusterB, "b", new Dictionary<string, ulong?> { ["three"] = step }, 1L << 30),
            ];
            UsageFile.Write(Layout, UsageFile.Add(record, new("boot", step * 7200, Now, []), clusters));
            record = UsageFile.Read(Layout);
        }

        UsageMonth[] months = [new("2030-01", ClusterA, "a", 8, 25, 12), new("2030-01", ClusterB, "b", 4, 2, 4)];
        Assert.Equal(months, record.Months);
    }

    [Fact]
    public void Add_takes_the_month_in_utc_and_never_subtracts_time()
    {
        var local = Now.ToOffset(TimeSpan.FromHours(-5));
        UsageSnapshot[] clusters = [new(ClusterA, "a", new Dictionary<string, ulong?> { ["one"] = 0 }, 0)];
        var first = UsageFile.Add(UsageRecord.Empty, new("boot", 7200, local, []), clusters);

        var month = Assert.Single(UsageFile.Add(first, new("boot", 0, local, []), clusters).Months);

        Assert.Equal(("2030-01", 0.0), (month.Month, month.HsmHours));
    }
}
