using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Shell;

public sealed class CommandLineRunTests
{
    [Theory]
    [InlineData("throw")]
    [InlineData("throw-while-printing")]
    [InlineData("throw-while-parsing", "--number", "1")]
    public async Task A_bug_in_the_program_is_reported_as_one_JSON_error_with_exit_status_1(params string[] words)
    {
        var output = new StringWriter();
        var shell = new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), output, _ => null);
        await using (shell)
        {
            var root = CommandTree.Create(shell);
            root.Add(shell.Define("throw", "", _ => Task.FromException<JsonNode>(new NotSupportedException("no such thing"))));
            root.Add(shell.DefineStream("throw-while-printing", "", _ => throw new NotSupportedException("no such thing")));
            root.Add(
                shell.Define(
                    "throw-while-parsing",
                    "",
                    _ => Task.FromResult<JsonNode>("done"),
                    new Option<int>("--number") { CustomParser = _ => throw new NotSupportedException("no such thing") }
                )
            );
            Assert.Equal(1, await CommandLineRun.RunAsync(root, shell, words));
        }

        var answer = JsonElement.Parse(output.ToString());
        Assert.Equal(1, answer.GetProperty("error_code").GetInt32());
        Assert.Contains("NotSupportedException: no such thing", answer.GetProperty("data").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("usr list", " Did you mean 'user'?")]
    [InlineData("key lsit", " Did you mean 'list'?")]
    [InlineData("xyzzy", "'xyzzy'.")]
    [InlineData("audit list --json --output table", "either --json or --output table")]
    public async Task The_JSON_error_says_what_to_type_instead(string typed, string end)
    {
        var output = new StringWriter();
        var shell = new CommandShell(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), output, _ => null);
        await using (shell)
        {
            Assert.Equal(1, await CommandLineRun.RunAsync(CommandTree.Create(shell), shell, typed.Split(' ')));
        }

        Assert.EndsWith(end, JsonElement.Parse(output.ToString()).GetProperty("data").GetString(), StringComparison.Ordinal);
    }
}
