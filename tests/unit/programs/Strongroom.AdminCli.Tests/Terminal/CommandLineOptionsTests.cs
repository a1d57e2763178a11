using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class CommandLineOptionsTests
{
    [Theory]
    [InlineData("1s", 1)]
    [InlineData("30d", 2_592_000)]
    [InlineData("2592001s", null)]
    [InlineData("0s", null)]
    [InlineData("soon", null)]
    public void Duration_is_from_one_second_to_its_maximum(string typed, int? seconds)
    {
        var option = new Option<string>("--overlap");
        var parsed = new RootCommand { option }.Parse(["--overlap", typed]);

        if (seconds is null)
        {
            Assert.Throws<RefusalException>(() => DurationOption.Read(parsed, option, maxDays: 30));
        }
        else
        {
            Assert.Equal(TimeSpan.FromSeconds(seconds.Value), DurationOption.Read(parsed, option, maxDays: 30));
        }
    }

    [Theory]
    [InlineData("/named", true, true, "/named")]
    [InlineData("", false, true, ".strongroom")]
    [InlineData("", true, true, ".strongroom")]
    [InlineData("", true, false, "/var/lib/strongroom")]
    [InlineData("", false, false, ".strongroom")]
    public async Task Directory_is_the_variable_then_the_local_one_then_the_installed_one(string variable, bool mayBeInstalled, bool hasLocal, string found)
    {
        using var folder = new TemporaryDirectory();
        Directory.CreateDirectory(folder[hasLocal ? ".strongroom" : "other"]);

        var printed = await Printed.OfAsync(() =>
        {
            Environment.CurrentDirectory = folder.Path;
            Environment.SetEnvironmentVariable("STRONGROOM_DIR", variable);
            Screen.Line(CommandLineOptions.FindDirectory(mayBeInstalled, createsInstalled: true));
        });

        Assert.Equal(found, printed.Text);
    }

    [Fact]
    public void Repeated_command_has_the_directory_then_the_arguments_then_the_typed_options()
    {
        var parsed = RealCommands.Parse("app", "delete", "--as", "ann", "--as", "bob", "--yes", "my app", "--dir", "/srv");

        Assert.Equal(
            "strongroom app delete --dir /srv 'my app' --as ann --as bob --yes --approval file",
            CalledCommand.FormatToRepeat(parsed, "--approval", "file")
        );
    }

    [Theory]
    [InlineData("./called", "./called")]
    [InlineData("", "strongroom")]
    public async Task Program_is_named_as_the_user_can_call_it(string calledAs, string name)
    {
        using var folder = new TemporaryDirectory();

        var printed = await Printed.OfAsync(() =>
        {
            File.WriteAllText(folder["strongroom"], "");
            Environment.SetEnvironmentVariable("STRONGROOM_COMMAND", calledAs);
            Environment.SetEnvironmentVariable("PATH", $"{folder["missing"]}:{folder.Path}");
            Screen.Line(CalledCommand.Program);
        });

        Assert.Equal(name, printed.Text);
    }

    [Fact]
    public void Output_file_is_opened_only_for_its_own_option_and_gets_its_name_when_it_is_kept()
    {
        using var folder = new TemporaryDirectory();
        Assert.Null(OutputFile.Open(RealCommands.Parse("backup", "create")));
        Assert.Null(OutputFile.Open(RealCommands.Parse("bundle", "create", "--out", folder["file"])));
        Assert.Throws<RefusalException>(() => OutputFile.Open(RealCommands.Parse("backup", "create", "--out", folder["missing/file"])));

        using var output = OutputFile.Open(RealCommands.Parse("backup", "create", "--out", folder["file"]));
        Assert.Equal(folder["file.new"], Assert.Single(Directory.GetFiles(folder.Path)));

        output!.RenameDraft();
        Assert.Equal(folder["file"], Assert.Single(Directory.GetFiles(folder.Path)));
    }

    [Fact]
    public void Output_file_does_not_replace_a_file_that_appears_while_it_is_written()
    {
        using var folder = new TemporaryDirectory();
        using var output = OutputFile.Open(RealCommands.Parse("backup", "create", "--out", folder["file"]))!;
        File.WriteAllText(folder["file"], "other");

        Assert.Throws<IOException>(output.RenameDraft);
        Assert.Equal("other", File.ReadAllText(folder["file"]));
    }

    [Fact]
    public void Program_is_named_by_its_path_when_the_shell_would_not_find_it()
    {
        using var folder = new IdleFolder("PATH=missing");

        Assert.Equal(InstalledPrograms.Strongroom, CalledCommand.Program);
    }

    [Fact]
    public void Deployment_has_the_user_that_the_service_names_for_etcd()
    {
        using var folder = new IdleFolder("STRONGROOM_ETCD_USER=sr-etcd");

        Assert.Equal("sr-etcd", IdleFolder.Parse("status").Layout().EtcdUserName);
    }

    [Fact]
    public void Repeated_command_leaves_out_default_values()
    {
        var parsed = RealCommands.Parse("logs", "--follow", "--dir", "/srv");

        Assert.Equal("strongroom logs --dir /srv --follow", CalledCommand.FormatToRepeat(parsed));
    }
}
