using System.Text;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Tests.Importing;

public sealed class RawKeyFileTests
{
    [Theory]
    [InlineData("aes", "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff\n", "has 65 bytes, which are hexadecimal digits")]
    [InlineData("aes", "00112233445566778899AABBCCDDEEFF", "hexadecimal digits")]
    [InlineData("aes", "seventeen letters", "has 17 bytes; a key of the class aes has 16, 24 or 32")]
    [InlineData("des3", "sixteen letters!", "has 16 bytes; a key of the class des3 has 24")]
    public void File_that_cannot_be_the_raw_key_is_refused(string kind, string file, string cause) =>
        Assert.Contains(
            cause,
            Assert.Throws<CommandRefusedException>(() => RawKeyFile.Check("key", Encoding.ASCII.GetBytes(file), kind)).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("aes", "sixteen letters!")]
    [InlineData("generic-secret", "00112233445566778899aabbccddeeff\n")]
    public void Other_files_are_accepted(string kind, string file) => RawKeyFile.Check("key", Encoding.ASCII.GetBytes(file), kind);
}
