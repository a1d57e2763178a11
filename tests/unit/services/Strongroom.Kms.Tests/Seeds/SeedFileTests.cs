using System.Text.Json;
using Strongroom.Files;
using Strongroom.Kms.Seeds;

namespace Strongroom.Kms.Tests.Seeds;

public sealed class SeedFileTests
{
    [Theory]
    [InlineData("{}", "1 to 1000 keys")]
    [InlineData("""{"keys":[{"id":"alias/x"}]}""", "must not begin with alias/")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","private_key":"x"}]}""", "takes \"material\"")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","material":"zz"}]}""", "hexadecimal")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","spec":"RSA_2048","private_key":"x"}]}""", "not a private key in PEM")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","spec":"AES_7","material":"00"}]}""", "no key with the spec AES_7")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","material":"00","account":"1"}]}""", "12 digits")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","material":"00","region":"here"}]}""", "eu-west-1")]
    public void Invalid_seed_file_is_refused_with_the_cause(string json, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => Check(json)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("""{"keys":[{"id":"11111111-2222-4333-8444-555555555555","material":"00","size":5}]}""", "size")]
    public void Text_that_is_not_a_seed_file_is_refused_with_the_cause(string json, string cause) =>
        Assert.Contains(cause, Assert.ThrowsAny<JsonException>(() => Check(json)).Message, StringComparison.Ordinal);

    private static void Check(string json) => SavedJson.Parse(json, SeedJson.Default.SeedFile)!.Check();
}
