using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class NewHsmOptionsTests
{
    private const string Etcd = "--store etcd --etcd-endpoints etcd.test:2379 --etcd-ca pem --etcd-cert pem --etcd-key pem";

    [Fact]
    public void Each_option_is_passed_on_with_its_own_value()
    {
        const string Fips = "--fips-module /module --fips-config /config --fips-certificate 7";
        using var folder = new IdleFolder();

        var parsed = IdleFolder.Parse($"cluster create --share-set set --tpm tpm --pcrs 0 --external-key key --external-key-env env {Fips}");

        Assert.Equal(
            $"--share-set HERE/set --tpm tpm --pcrs 0 --external-key key --external-key-env HERE/env {Fips}",
            IdleFolder.Shorten(string.Join(' ', NewHsmOptions.ToHsmArguments(parsed)))
        );
    }

    [Fact]
    public void Typed_options_include_neither_defaults_nor_switches()
    {
        using var folder = new IdleFolder();

        Assert.Equal(("--zone", "c"), Assert.Single(NewHsmOptions.ListTypedOptions(IdleFolder.Parse("cluster create --json --zone c"))));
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

    [Fact]
    public void Empty_path_does_not_become_the_working_directory()
    {
        var parsed = RealCommands.Root.Parse(["cluster", "create", "--share-set", "", "--external-key-env", ""]);

        Assert.Equal("--external-key-env|", string.Join('|', NewHsmOptions.ToHsmArguments(parsed)));
    }

    [Theory]
    [InlineData("cluster create", "--root-of-trust file --zone a")]
    [InlineData("cluster create --mode FIPS", "--root-of-trust file --fips-module /module --fips-config /config")]
    [InlineData("cluster create --root-of-trust tpm2 --pcrs 0", "--root-of-trust tpm2 --pcrs 0")]
    [InlineData($"cluster create {Etcd}", "--store etcd://etcd.test:2379/cluster-")]
    [InlineData("restore --backup backup", "--root-of-trust passphrase --zone a")]
    [InlineData("restore --backup backup --root-of-trust tpm2 --pcrs 0", "--root-of-trust tpm2 --pcrs 0")]
    [InlineData($"restore --backup backup {Etcd}", "--store etcd://etcd.test:2379/cluster-abcdefghijk?")]
    public async Task Command_gives_its_choices_to_the_program_that_creates_the_hsm(string line, string arguments)
    {
        await using var machine = new AnsweringMachine();
        new CeremonyRoots(machine.Layout.Ceremony).Create("Test", [], DateTimeOffset.UtcNow);
        Put("backup", "strongroom-backup 1 cluster-abcdefghijk hsm-abcdefghijk NON_FIPS passphrase 2026-01-01\n");
        Put("fips.json", """{"module":"/module","config":"/config"}""");
        Put("pem", "");

        var printed = await ScriptedHsmProgram.RunAsync(machine, line);

        Assert.Contains("No HSM was made", printed.Errors, StringComparison.Ordinal);
        Assert.Contains(arguments, machine.Commands, StringComparison.Ordinal);

        void Put(string name, string text) => File.WriteAllText(Path.Combine(machine.Layout.Root, name), text);
    }
}
