using System.Text;

namespace Strongroom.Platform.Tests.Text;

public sealed class NewSecretTests
{
    [Theory]
    [InlineData(" ", "a space")]
    [InlineData("\t", "invisible white space (U+0009)")]
    [InlineData("\r", "invisible white space (U+000D)")]
    [InlineData("\u00A0", "invisible white space (U+00A0)")]
    [InlineData("\u200B", "invisible white space (U+200B)")]
    [InlineData("\u200E", "invisible white space (U+200E)")]
    [InlineData("\u202F", "invisible white space (U+202F)")]
    [InlineData("\u2060", "invisible white space (U+2060)")]
    [InlineData("\u3000", "invisible white space (U+3000)")]
    [InlineData("\u3164", "invisible white space (U+3164)")]
    [InlineData("\uFEFF", "invisible white space (U+FEFF)")]
    public void White_space_is_refused_only_at_the_ends(string space, string name)
    {
        Assert.Equal($"begins with {name}", FaultOf($"{space}green bottles"));
        Assert.Equal($"ends with {name}", FaultOf($"green bottles{space}"));
        Assert.Null(FaultOf($"green{space}bottles"));
    }

    // The last bytes of these letters in UTF-8 are spaces in Latin-1.
    [Theory]
    [InlineData("voil\u00E0")]
    [InlineData("\u00C5land \u00C5")]
    public void Letters_are_not_taken_for_white_space(string secret) => Assert.Null(FaultOf(secret));

    private static string? FaultOf(string secret) => NewSecret.FaultOf(Encoding.UTF8.GetBytes(secret));
}
