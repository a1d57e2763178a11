using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class UsageCommandTests
{
    [Fact]
    public async Task Show_adds_up_the_parts_of_a_month_and_keeps_the_known_account()
    {
        using var folder = new TemporaryDirectory();
        UsageMonth[] parts = [new("2026-12", "c", "111122223333", 1, 10, 2), new("2026-11", "c", "", 5, 0, 0), new("2026-12", "c", "", 2, 20, 3)];
        UsageFile.Write(new(folder.Path), UsageRecord.Empty with { Months = parts });

        var printed = await Printed.RunAsync(folder.Path, "usage show --csv");

        Assert.EndsWith("\n2026-11,c,,5.00,0,0.000\n2026-12,c,111122223333,3.00,30,5.000", printed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_rounds_each_figure_and_uses_the_prices_of_the_deployment()
    {
        using var folder = new TemporaryDirectory();
        UsageFile.Write(new(folder.Path), UsageRecord.Empty with { Months = [new("2026-11", "cluster-abcdefghijk", "111122223333", 1.256, 7, 2.34567)] });
        new PriceList("EUR", 2, 0, 0).Write(new(folder.Path));

        Assert.Equal(
            "month cluster account HSM-hours operations backup GiB-hours EUR\n2026-11 cluster-abcdefghijk 111122223333 1.26 7 2.346 2.51",
            (await Printed.RunAsync(folder.Path, "usage show")).Text
        );
        (await Printed.RunAsync(folder.Path, "usage show --json")).AssertJson(
            """
            [{"month": "2026-11", "cluster": "cluster-abcdefghijk", "account": "111122223333", "hsm_hours": 1.26, "operations": 7,
              "backup_gib_hours": 2.346, "cost": 2.51, "currency": "EUR"}]
            """
        );
    }
}
