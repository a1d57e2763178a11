namespace Strongroom.Platform.Tests;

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
}
