using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Terminal;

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
