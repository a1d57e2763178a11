using System.Text;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Tests.Importing;

public sealed class RawKeyFileTests
{
    [Theory]
    [InlineData("aes", "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n", "has 65 bytes, which are hexadecimal digits")]
    [InlineData("aes", "00112233445566778899AABBCCDDEEFF", "hexadecimal digits")]
    [InlineData("aes", "ABEiM0RVZneImaq7zN3u/w==", "Base64")]
    [InlineData("des3", "ABEiM0RVZneImaq7zN3u/w==", "Base64")]
    [InlineData("aes", "ABEiM0RVZneImaq7zN3u_w\r\n", "base64url")]
    [InlineData("aes", "\"ABEiM0RVZneImaq7zN3u/w\"", "Base64")]
    [InlineData("aes", "ABEiM0RVZneImaq7zN3u/wARIjNEVWZ3", "--keep-text")]
    [InlineData("aes", "00112233445566778899aabbccddeeff\0", "with: xxd -r -p key > KEY.bin")]
    [InlineData("aes", "0011223344556677", "with: tr -cd 0-9a-fA-F < key | xxd -r -p > KEY.bin", "utf-16")]
    [InlineData("aes", "\uFEFF0011223344556677", "with: tr -cd", "utf-8")]
    [InlineData("aes", "ABEiM0RVZneImaq7zN3u/w==\r\n", "Base64", "utf-16BE")]
    [InlineData("aes", "seventeen letters", "has 17 bytes; a key of the class aes has 16, 24 or 32")]
    [InlineData("des3", "sixteen letters!", "has 16 bytes; a key of the class des3 has 24")]
    public void File_that_cannot_be_the_raw_key_is_refused(string kind, string file, string cause, string encoding = "ascii") =>
        Assert.Contains(
            cause,
            Assert.Throws<CommandRefusedException>(() => RawKeyFile.Check("key", Encoding.GetEncoding(encoding).GetBytes(file), kind)).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("aes", "sixteen letters!")]
    [InlineData("generic-secret", "00112233445566778899aabbccddeeff\n")]
    [InlineData("generic-secret", "ABEiM0RVZneImaq7zN3u/w==")]
    [InlineData("generic-secret", "\uFEFFGr\u00FC\u00DFe")]
    [InlineData("generic-secret", "\uFEFFab\r\n", false, "utf-16")]
    [InlineData("aes", "ABEiM0RVZneImaq7zN3u/w==", true)]
    [InlineData("aes", "00112233445566778899aabbccddeeff", true)]
    [InlineData("aes", "\uFEFFSchl\u00FCssel 1", false, "utf-16")]
    [InlineData("aes", "\uFEFFSchl\u00FCssel \u20AC", false, "utf-16BE")]
    [InlineData("generic-secret", "00112233445566778899aabbccddeeff\0")]
    public void Other_text_is_accepted_with_a_note(string kind, string file, bool keepsText = false, string encoding = "utf-8") =>
        Assert.Contains(
            "is text",
            Assert.Single(RawKeyFile.Check("key", Encoding.GetEncoding(encoding).GetBytes(file), kind, keepsText)),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("00000000000000000000000000000000")]
    [InlineData("41004e4f505152535455565758595a5b")]
    [InlineData("4d65696e205363686cfc7373656c2031")] // Latin-1
    [InlineData("80000000000000000000000000000000")]
    [InlineData("c341e952f7d86b2ae1507ccd39fa44d0")]
    public void Bytes_that_are_not_UTF8_text_get_no_note(string bytes) => Assert.Empty(RawKeyFile.Check("key", Convert.FromHexString(bytes), "aes"));
}
