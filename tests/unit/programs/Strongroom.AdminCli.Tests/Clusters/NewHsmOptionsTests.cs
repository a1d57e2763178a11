using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class NewHsmOptionsTests
{
    [Fact]
    public void Each_option_is_passed_on_with_its_own_value()
    {
        const string Fips = "--fips-module /module --fips-config /config --fips-certificate 7";
        using var folder = new IdleFolder();

        var parsed = IdleFolder.Parse($"cluster create --share-set set --tpm tpm --pcrs 0 --external-key key --external-key-env env {Fips}");

        Assert.Equal(
            $"--share-set HERE/set --tpm tpm --pcrs 0 --external-key key --external-key-env HERE/env {Fips}",
            IdleFolder.Shorten(string.Join(' ', NewHsmOptions.Given(parsed)))
        );
    }

    [Fact]
    public void Typed_options_include_neither_defaults_nor_switches()
    {
        using var folder = new IdleFolder();

        Assert.Equal(("--zone", "c"), Assert.Single(NewHsmOptions.ListTyped(IdleFolder.Parse("cluster create --json --zone c"))));
    }

    [Theory]
    [InlineData("cluster create --address host", "host is not an IP address.")]
    [InlineData("cluster create --external-key pkcs11:?PIN-VALUE=1", "pin-value is not supported.")]
    [InlineData("cluster create --mode fips", "'fips'")]
    [InlineData("cluster create --store mysql", "'mysql'")]
    [InlineData("root-of-trust set file", "'file'")]
    public void Invalid_value_is_refused_before_the_command_runs(string line, string cause)
    {
        using var folder = new IdleFolder();

        Assert.Contains(IdleFolder.Parse(line).Errors, error => error.Message.Contains(cause, StringComparison.Ordinal));
    }
}
