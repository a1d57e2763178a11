using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clusters;

public sealed class PriceListTests : EmptyDeployment
{
    [Theory]
    [InlineData("""{"currency":""}""")]
    [InlineData("""{"currency":"EUR","hsm_hour":-1}""")]
    [InlineData("""{"currency":"EUR","million_operations":-1}""")]
    [InlineData("""{"currency":"EUR","backup_gib_month":-1}""")]
    [InlineData("{")]
    public void Read_accepts_missing_prices_but_no_invalid_list(string text)
    {
        Assert.Equal(new PriceList("EUR", 0, 0, 0), PriceList.Read(Put("free.json", """{"currency":"EUR"}""")));
        Refused("is not a price list", () => PriceList.Read(Put("wrong.json", text)));
    }

    [Fact]
    public void Stored_prices_are_checked_before_they_are_shared()
    {
        Assert.Null(PriceList.ReadOwn(Layout));
        var prices = new PriceList("EUR", 1, 2, 3);
        var shared = WholeFileSetting.All(Layout).Single(setting => setting.Name == "prices.json");

        prices.Write(Layout);
        shared.Write(shared.Read());
        Assert.Equal(prices, PriceList.ReadOwn(Layout));

        (prices with { HsmHour = -1 }).Write(Layout);
        Refused("is not a price list", () => shared.Read());
    }

    [Fact]
    public void Cost_counts_fractions_and_is_rounded_to_cents() =>
        Assert.Equal(3.31m, new PriceList("EUR", 1, 2, 3).CostOf(new("2030-01", ClusterA, "", 0.5, 1_253_000, 73)));
}
