using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class TypedCommandTests
{
    private static readonly RootCommand Root = Create();

    [Theory]
    [InlineData("--dir /srv status --json", "status --dir /srv --json")]
    [InlineData("-d /srv iam --dir=/other user list", "iam user list -d /srv --dir=/other")]
    [InlineData("iam user list --dir /srv", "iam user list --dir /srv")]
    [InlineData("unknown --dir /srv", "unknown --dir /srv")]
    [InlineData("status --dir", "status --dir")]
    [InlineData("iam --dir", "iam --dir")]
    public void Arrange_moves_the_directory_behind_the_command(string typed, string arranged) =>
        Assert.Equal(arranged.Split(' '), TypedCommand.Normalize(Root, typed.Split(' ')));

    [Theory]
    [InlineData("statsu", "status")]
    [InlineData("st", null)]
    [InlineData("sta", "status")]
    [InlineData("user", "user")]
    [InlineData("xyzzy", null)]
    public void Nearest_finds_the_word_that_was_meant(string typed, string? meant) =>
        Assert.Equal(meant, Spelling.Nearest(typed, ["status", "iam", "user", "backup"]));

    [Fact]
    public void Response_files_are_expanded_before_the_end_of_the_options()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllLines(folder["words"], ["# a comment", "hsm delete", "\"h 1\""]);
        string[] typed = [$"@{folder["words"]}", $"@{folder["missing"]}", "--", $"@{folder["words"]}"];

        Assert.Equal(["hsm", "delete", "h 1", .. typed[1..]], TypedCommand.ExpandFiles(typed));
    }

    [Theory]
    [InlineData("iam", false)]
    [InlineData("iam user create --xyzzy --help", false)]
    [InlineData("help hsm zeroize --reason", false)]
    [InlineData("backup lsit", true)]
    [InlineData("root-of-trust set --hsm", true)]
    [InlineData("root-of-trust set --hsm=", true)]
    [InlineData("root-of-trust set --root-of-trust", true)]
    [InlineData("iam user create --usr", true)]
    [InlineData("iam user create a b", true)]
    [InlineData("volume unmount --dir=d", true)]
    public void Wrong_line_is_refused_unless_it_leads_to_a_help(string typed, bool isRefused) =>
        Assert.Equal(isRefused, TypedCommand.ReportSyntaxError(RealCommands.Parse(typed.Split(' '))));

    private static RootCommand Create()
    {
        var status = new Command("status") { CommandLineOptions.Directory, CommandLineOptions.Json };
        var user = new Command("user") { new Command("list") { CommandLineOptions.Directory } };
        return new RootCommand
        {
            status,
            new Command("iam") { user },
        };
    }
}
