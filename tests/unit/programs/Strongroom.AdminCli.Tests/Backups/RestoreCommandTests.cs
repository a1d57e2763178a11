using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Servers;
using Strongroom.AdminCli.Tests.Terminal;

namespace Strongroom.AdminCli.Tests.Backups;

[Collection(typeof(AloneInProcess))]
public sealed class RestoreCommandTests
{
    [Fact]
    public void Continued_command_has_all_options_with_full_paths()
    {
        const string Bucket = "s3://vault/site --s3-endpoint https://s3.test --s3-region eu-west-1";
        const string Same = "--address 127.0.0.2 --without-kms --replace-endpoint --root-of-trust file --zone c --store etcd --pcrs 7";
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["ca"], SmallCa.Pem);
        var (credentials, regionKey, rootKey, roots) = (
            Path.GetFullPath("creds"),
            Path.GetFullPath("region"),
            Path.GetFullPath("root"),
            Path.GetFullPath("roots")
        );

        Assert.Equal("--backup /found", Continue("--backup file"));
        Assert.Equal($"--repository {folder.Path} --without-kms", Continue($"--repository {folder.Path} --without-kms"));
        Assert.Equal(
            $"--repository {Bucket} --s3-credentials {credentials} --s3-ca {folder["ca"]} --backup backup-1 --cluster cluster-a "
                + $"--region-key {regionKey} --root-key {rootKey} {Same} --ceremony {roots} --as ann --waive-fips-provider",
            Continue(
                $"--repository {Bucket} --s3-credentials creds --s3-ca {folder["ca"]} --backup backup-1 --cluster cluster-a "
                    + $"--region-key region --root-key root {Same} --ceremony roots --as ann --as-password-file pw --waive-fips-provider"
            )
        );

        static string Continue(string options) => string.Join(' ', RestoreCommand.OptionsToContinue(RealCommands.Root.Parse($"restore {options}"), "/found"));
    }

    [Fact]
    public void Continued_command_finds_the_s3_ca_and_the_passphrase_from_another_folder()
    {
        const string Bucket = "--repository s3://vault --s3-endpoint https://s3.test --s3-credentials creds";
        using var folder = new IdleFolder();
        File.WriteAllText("ca", SmallCa.Pem);
        var parsed = IdleFolder.Parse($"restore {Bucket} --s3-ca ca --ceremony-passphrase-file phrase");

        var options = IdleFolder.Shorten(string.Join(' ', RestoreCommand.OptionsToContinue(parsed, "/found")));

        Assert.EndsWith("--s3-ca HERE/ca --ceremony-passphrase-file HERE/phrase", options, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--backup file", "yes\n", true)]
    [InlineData("--backup file", "no\n", false)]
    [InlineData("--backup file", null, false)]
    [InlineData("--repository folder", "yes\n", true)]
    [InlineData("--repository folder --dry-run", "yes\n", false)]
    [InlineData("--backup file --without-kms", "yes\n", false)]
    [InlineData("--replace-endpoint", "yes\n", false)]
    public async Task Terminal_is_asked_about_a_drill_only_when_the_copy_could_reach_production(string options, string? typed, bool isDrill)
    {
        using var folder = new TemporaryDirectory();
        var parsed = RealCommands.Root.Parse($"restore --dir {folder.Path} {options}");

        var printed = await Printed.OfAsync(() => Screen.Line($"{RestoreCommand.AskIfDrill(parsed)}"), typed);

        Assert.Equal($"{isDrill}\n", printed.Results);
    }

    [Theory]
    [InlineData("--yes", null, true)]
    [InlineData("", "yes\n", true)]
    [InlineData("", "\n", false)]
    [InlineData("", "ye\n", false)]
    [InlineData("", "maybe\n", false)]
    public async Task Doubtful_restore_needs_a_yes(string option, string? typed, bool isAccepted)
    {
        var parsed = RealCommands.Root.Parse($"restore {option}");

        var printed = await Printed.OfAsync(() => Screen.Line($"{RestoreCommand.Confirm(parsed, "Go on?")}"), typed);

        Assert.Equal($"{isAccepted}\n", printed.Results);
    }
}
