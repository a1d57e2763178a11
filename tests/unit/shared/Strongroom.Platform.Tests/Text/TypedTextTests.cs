using System.Text;

namespace Strongroom.Platform.Tests.Text;

public sealed class TypedTextTests
{
    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("Pru\u0308fung", "Pr\u00FCfung")]
    [InlineData("Pr\u00FCfung", "Pr\u00FCfung")]
    [InlineData("\u1112\u1161\u11AB \U0001F511", "\uD55C \U0001F511")]
    [InlineData("\u212B", "\u00C5")] // Angstrom sign
    [InlineData("s\u0307\u0323", "\u1E69")] // marks in the other order
    [InlineData("\u0958", "\u0915\u093C")] // excluded from composition
    [InlineData("\uFB01\u00B2", "\uFB01\u00B2")] // only NFKC changes these
    [InlineData("\U0001D160", "\U0001D158\U0001D165\U0001D16E")] // the largest expansion
    public void Equal_letters_typed_in_two_ways_are_normalised(string typed, string composed)
    {
        Assert.Equal(composed, TypedText.Normalize(typed));
        Assert.Equal(composed, Encoding.UTF8.GetString(TypedText.Normalize(Encoding.UTF8.GetBytes(typed))));
    }

    [Theory]
    [InlineData("a\U00010EFD\u0301", "\u00E1\U00010EFD")]
    [InlineData("x\u1AD0\u0323", "x\u0323\u1AD0")]
    [InlineData("\U000105D2\u0307", "\U000105C9")]
    [InlineData("\U00016D63\U00016D68", "\U00016D6A")]
    [InlineData("u\u0308", "u\u0308")]
    [InlineData("\uFEFFword", "\uFEFFword")]
    public void Forms_include_what_earlier_releases_stored(string typed, string stored) =>
        Assert.Contains(Encoding.UTF8.GetBytes(stored), TypedText.FormsOf(Encoding.UTF8.GetBytes(typed)));

    [Fact]
    public void KeepFirstForm_clears_the_other_forms()
    {
        var forms = TypedText.FormsOf("u\u0308"u8);

        Assert.Equal("\u00FC"u8.ToArray(), TypedText.KeepFirstForm(forms));
        Assert.Equal(new byte[3], forms[1]);
    }

    [Fact]
    public void Bytes_that_are_not_text_are_unchanged() => Assert.Equal([0x50, 0xFC, 0x66], TypedText.Normalize([0x50, 0xFC, 0x66]));

    [Fact]
    public void Unpaired_surrogates_are_kept() => Assert.Equal("\uDC00\u00FC\uD800\u0308", TypedText.Normalize("\uDC00u\u0308\uD800\u0308"));

    [Fact]
    public void Lost_letters_are_detected()
    {
        Assert.True(TypedText.HasLostLetters(Encoding.UTF8.GetBytes("Pr\uFFFDfung")));
        Assert.False(TypedText.HasLostLetters(Encoding.UTF8.GetBytes("Pr\u00FCfung")));
    }
}
