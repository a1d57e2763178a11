using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Shell;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Shell;

/// <summary>Each command that lists, exports or verifies gives its whole answer or fails, or a test shows that it reports what its answer lacks.</summary>
public sealed class HalfAnswerTests
{
    private const string OneHsm = "One HSM gives the whole answer. Pages have a next_token, as in CloudHSM.";
    private const string Offline = "It checks files against trusted certificates, and fails at the first fault.";

    // For a command that asks several HSMs or reads logs: the system test in which it exits with 2.
    private static readonly Dictionary<string, string> Rows = new()
    {
        ["audit export"] = "Evidence/EvidenceTests.cs",
        ["audit list"] = "CloudHsmCli/EveryHsmTests.cs",
        ["audit verify"] = "CloudHsmCli/EveryHsmTests.cs",
        ["cluster mtls list-trust-anchors"] = OneHsm,
        ["cluster quote verify"] = Offline,
        ["cluster setting list"] = OneHsm,
        ["crypto verify"] = OneHsm,
        ["key attest verify"] = Offline,
        ["key export"] = OneHsm,
        ["key list"] = OneHsm,
        ["quorum token-sign list"] = OneHsm,
        ["quorum token-sign list-quorum-values"] = OneHsm,
        ["quorum token-sign list-timeouts"] = OneHsm,
        ["user list"] = OneHsm,
    };

    [Fact]
    public async Task Each_command_that_lists_exports_or_verifies_has_a_row()
    {
        await using var shell = CreateShell(TextWriter.Null);

        var commands = Walk(CommandTree.Create(shell), "").Where(name => name.Split(' ')[^1].Split('-')[0] is "list" or "export" or "verify");

        Assert.Equal(Rows.Keys.Order(StringComparer.Ordinal), commands.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 2)]
    public async Task Answer_that_lacks_something_is_printed_with_the_code_2(bool lacks, int code)
    {
        using var output = new StringWriter();
        await using var shell = CreateShell(output);
        var root = CommandTree.Create(shell);
        root.Add(shell.Define("half", "", call =>
            {
                if (lacks)
                {
                    call.Answer.Lacks("the rest");
                }

                return Task.FromResult<JsonNode>("a\u202eb");
            }));

        Assert.Equal(code, await CommandLineRun.RunAsync(root, shell, ["half"]));
        var answer = JsonNode.Parse(output.ToString())!;
        Assert.Equal((code, "a\u202eb"), ((int)answer["error_code"]!, (string)answer["data"]!));
        Assert.DoesNotContain('\u202e', output.ToString());
    }

    [Fact]
    public async Task Log_is_not_verified_with_the_certificate_beside_it()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["hsm.crt"], "", TestContext.Current.CancellationToken);
        using var output = new StringWriter();
        await using var shell = CreateShell(output);

        Assert.Equal(1, await CommandLineRun.RunAsync(CommandTree.Create(shell), shell, ["audit", "verify", "--path", folder.Path]));
        Assert.Matches("Nothing was verified.*--certificate FILE", output.ToString());
    }

    private static CommandShell CreateShell(TextWriter output) => new(new Prompt(TextReader.Null, TextWriter.Null, isTerminal: false), output, _ => null);

    private static IEnumerable<string> Walk(Command parent, string prefix) =>
        parent.Subcommands.SelectMany(command => Walk(command, $"{prefix}{command.Name} ").Prepend(prefix + command.Name));
}
