using System.Text;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class NewSecretTests
{
    [Theory]
    [InlineData("# Strongroom key share 3 of set 0123456789abcdef (2 of 4)", false)]
    [InlineData("\uFEFF  # Holder: ana. Created: 2026-01-01 12:00 UTC.\r", false)]
    [InlineData("share1-0123456789abcdef-03-01234567", false)]
    [InlineData("SHAREl O123456789ABCDEF 03", false)]
    [InlineData("-----BEGIN CERTIFICATE-----", false)]
    [InlineData("age-encryption.org/v1", false)]
    [InlineData("Strongroom share ceremony", false)]
    [InlineData("{", false)]
    [InlineData("              ", false)]
    [InlineData("seven green bottles ", false)]
    [InlineData("seven green bottles\u00A0\r", false)]
    [InlineData("\uFEFF\tseven green bottles", false)]
    [InlineData("\uFEFFseven green bottles\r", true)]
    [InlineData("#7fK2-generated-by-a-tool", true)]
    [InlineData("share1 with nobody, please", true)]
    [InlineData("{braces}-are-fine", true)]
    public void Unfit_text_is_refused_as_a_new_secret_but_still_opens_what_it_protects(string line, bool isSecret)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["secret"], line + "\n");

        var refusal = Record.Exception(() => SecretInput.Read(folder["secret"], "New password", confirm: true));

        Assert.Equal(isSecret ? null : typeof(RefusalException), refusal?.GetType());
        Assert.Equal(line.Trim('\uFEFF', '\r'), Encoding.UTF8.GetString(SecretInput.ReadExisting(folder["secret"], "Password")[0]));
    }
}
