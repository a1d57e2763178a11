using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Clusters;

namespace Strongroom.AdminCli.Tests.CommandOptions;

/// <summary>Options that a command only passes on, to the HSM's program or into the record of a backup repository.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class PassedOptionsTests
{
    [Theory]
    [InlineData("--pcrs", "0,7")]
    [InlineData("--fips-certificate", "4985")]
    public void Option_of_a_new_hsm_becomes_an_argument_of_its_program(string option, string value)
    {
        var parsed = RealCommands.Root.Parse($"cluster create {option} {value}");

        Assert.Equal($"{option} {value}", string.Join(' ', NewHsmOptions.ToHsmArguments(parsed)));
    }

    [Theory]
    [InlineData("", "us-east-1", null)]
    [InlineData("--s3-region eu-west-1", "eu-west-1", null)]
    [InlineData("--s3-encryption AES256", "us-east-1", "AES256")]
    public void Repository_record_has_the_region_and_the_encryption(string option, string region, string? encryption)
    {
        const string Store = "s3://vault/site";
        var parsed = RealCommands.Root.Parse($"backup repository set {Store} --region-key key --s3-credentials credentials {option}");

        var record = BackupRepositoryOptions.Parse(parsed, Store);

        Assert.Equal(region, record.S3Region);
        Assert.Equal(encryption, record.S3Encryption);
    }
}
