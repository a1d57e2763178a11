namespace Strongroom.Platform.Tests.Text;

public sealed class TypedBase64Tests
{
    [Theory]
    [InlineData("", "")]
    [InlineData(" \r\n", "")]
    [InlineData("QUJD", "414243")]
    [InlineData("QQ==", "41")]
    [InlineData("QR==", "41")]
    [InlineData("Qf==", "41")]
    [InlineData("QUI=", "4142")]
    [InlineData("QUL=", "4142")]
    [InlineData("////\n//==", "FFFFFFFF")]
    [InlineData(" Q\tR = =\r\n", "41")]
    public void Decode_ignores_unused_bits_and_white_space(string text, string hex) => Assert.Equal(hex, Convert.ToHexString(TypedBase64.Decode(text)));

    [Theory]
    [InlineData("=")]
    [InlineData("====")]
    [InlineData("QR")]
    [InlineData("QR=")]
    [InlineData("R===")]
    [InlineData("Q-==")]
    [InlineData("-R==")]
    [InlineData("QR==QR==")]
    public void Decode_refuses_other_mistakes(string text) => Assert.Throws<FormatException>(() => TypedBase64.Decode(text));
}
