using System.Globalization;

namespace Strongroom.Platform.Tests.Text;

public sealed class TypedTimeTests
{
    [Theory]
    [InlineData("0s", 0L)]
    [InlineData("15m", 900L)]
    [InlineData("24h", 86_400L)]
    [InlineData("2000000000d", 172_800_000_000_000L)]
    [InlineData("", null)]
    [InlineData("d", null)]
    [InlineData("90", null)]
    [InlineData("-1s", null)]
    [InlineData("1.5h", null)]
    [InlineData("99999999999s", null)]
    public void Duration_is_a_whole_number_with_a_unit(string text, long? seconds) => Assert.Equal(seconds, TypedTime.ParseSeconds(text));

    [Theory]
    [InlineData("2026-11-30", "2026-12-01T00:00:00Z")]
    [InlineData("2026-11-30T00:00:00Z", "2026-11-30T00:00:00Z")]
    [InlineData("2026-11-30 09:00", "2026-11-30T09:00:00Z")]
    [InlineData("1d", "2026-12-30T00:00:00Z")]
    [InlineData("9999-12-31", "9999-12-31T00:00:00Z")]
    public void End_of_a_period_includes_the_day_of_a_date(string text, string end) =>
        Assert.Equal(DateTimeOffset.Parse(end, CultureInfo.InvariantCulture), TypedTime.ParseEnd(text, new(2026, 12, 31, 0, 0, 0, TimeSpan.Zero)));
}
