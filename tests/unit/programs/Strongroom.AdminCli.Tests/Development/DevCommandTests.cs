using System.CommandLine;
using Strongroom.AdminCli.Development;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Development;

[Collection(typeof(AloneInProcess))]
public sealed class DevCommandTests
{
    private const string OfLocalKms = "KMS_DATA_PATH=data KMS_ACCOUNT_ID=7 KMS_REGION=eu-west-2";
    private const string Own = "STRONGROOM_DEV_DIR=own STRONGROOM_DEV_ACCOUNT=444455556666 STRONGROOM_DEV_REGION=eu-west-3 STRONGROOM_DEV_PIN=secret";
    private const string Typed = "--dir typed --account 111122223333 --region eu-west-1 --pin ann:word --token-label label --endpoints kms";

    [Theory]
    [InlineData("--dir d --endpoints all", "", "HERE/d 000000000000 us-east-1 crypto_user:password  False False")]
    [InlineData("--endpoints own", OfLocalKms, "HERE/data/strongroom 000000000007 eu-west-2 crypto_user:password  True False")]
    [InlineData("", $"{OfLocalKms} {Own}", "HERE/own 444455556666 eu-west-3 crypto_user:secret  False False")]
    [InlineData("--dir d", "STRONGROOM_DEV_LABEL=earlier", "HERE/d 000000000000 us-east-1 crypto_user:password earlier False False")]
    [InlineData("--dir d", "STRONGROOM_DEV_TOKEN_LABEL=label", "HERE/d 000000000000 us-east-1 crypto_user:password label False False")]
    [InlineData("--dir d", "STRONGROOM_DEV_REGION= STRONGROOM_DEV_ENDPOINTS=kms", "HERE/d 000000000000 us-east-1 crypto_user:password  True True")]
    [InlineData(Typed, Own, "HERE/typed 111122223333 eu-west-1 ann:word label True True")]
    public void Options_replace_the_own_variables_and_these_replace_those_of_local_kms(string options, string variables, string expected)
    {
        using var here = new IdleFolder(variables);

        using var folder = DevCommand.OpenFolder(IdleFolder.Parse($"dev {options}"));

        var values = DevelopmentRecord.Read(folder.Layout);
        var endpoints = $"{values.SetsOnlyOwnEndpoints} {values.SetsOnlyKmsEndpoint}";
        Assert.Equal(expected, IdleFolder.Shorten($"{folder.Layout.Root} {values.Account} {values.Region} {values.Pin} {values.Label} {endpoints}"));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("--reset", false)]
    public void Folder_keeps_its_data_unless_it_is_reset(string option, bool isKept)
    {
        using var here = new IdleFolder();
        (DevelopmentRecord.Default with { IsComplete = true, Label = "kept" }).Write(here.Layout);

        using var folder = DevCommand.OpenFolder(IdleFolder.Parse($"dev --dir dir {option}"));

        Assert.Equal(isKept, Directory.Exists(here.Layout.Hsms));
        Assert.Throws<RefusalException>(() => DevCommand.OpenFolder(IdleFolder.Parse("dev --dir other --endpoints some")));
    }

    [Fact]
    public void Folder_keeps_its_values_when_no_option_repeats_them()
    {
        using var here = new IdleFolder();
        var stored = new DevelopmentRecord(1, "111122223333", "eu-west-1", "ann:word") { IsComplete = true };
        stored.Write(here.Layout);

        using var folder = DevCommand.OpenFolder(IdleFolder.Parse("dev --dir dir"));

        Assert.Equal(stored, DevelopmentRecord.Read(folder.Layout));
    }

    [Fact]
    public void Empty_option_is_refused()
    {
        using var here = new IdleFolder();
        string[] words = ["dev", "--dir", "d", "--region", ""];

        var refusal = Assert.Throws<RefusalException>(() => DevCommand.OpenFolder(RealCommands.Root.Parse(words)));

        Assert.Equal("--region is empty.", refusal.Message);
    }

    [Theory]
    [InlineData(null, false, "4566")]
    [InlineData(null, true, "4566 0")]
    [InlineData("0", false, "0")]
    [InlineData("65535", true, "65535")]
    public void Only_a_command_without_a_named_port_falls_back_to_a_free_one(string? named, bool runsCommand, string expected) =>
        Assert.Equal(expected, string.Join(' ', DevCommand.ChoosePorts(named, runsCommand)));

    // The seed file is missing, so no server starts in any case.
    [Theory]
    [InlineData("pytest", "", "unknown option or word pytest")]
    [InlineData("pytest -- true", "", "unknown option or word pytest")]
    [InlineData("--", "", "no command follows --")]
    [InlineData("--address host", "", "'host' is not an IP address.")]
    [InlineData("", "STRONGROOM_DEV_ADDRESS=host", "'host' is not an IP address.")]
    [InlineData("--port 65536 -- true", "", "The port '65536' is not")]
    [InlineData("", "STRONGROOM_DEV_PORT=own PORT=other KMS_REGION=eu-west-1", "The port 'own' is not")]
    [InlineData("", "PORT=other KMS_REGION=eu-west-1", "The port 'other' is not")]
    [InlineData("", "PORT=other KMS_ACCOUNT_ID=1", "The port 'other' is not")]
    [InlineData("", "PORT=other KMS_SEED_PATH=seed", "The port 'other' is not")]
    [InlineData("", "PORT=other KMS_DATA_PATH=data", "The port 'other' is not")]
    public async Task Wrong_words_are_refused_before_anything_starts(string words, string variables, string cause)
    {
        using var here = new IdleFolder(variables);
        var parsed = IdleFolder.Parse($"dev --seed missing {words}");
        var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => parsed.InvokeAsync(configuration, TestContext.Current.CancellationToken));

        Assert.StartsWith(cause, refusal.Message, StringComparison.Ordinal);
    }
}
