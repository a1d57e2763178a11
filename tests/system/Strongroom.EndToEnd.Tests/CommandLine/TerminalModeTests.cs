using Strongroom.EndToEnd.Tests.CloudHsmCli;

namespace Strongroom.EndToEnd.Tests.CommandLine;

/// <summary>The programs leave a terminal as it was.</summary>
public sealed class TerminalModeTests : IDisposable
{
    private static readonly string Built = Path.Combine(Programs.Repository, "artifacts", "strongroom");
    private readonly Scratch _scratch = new();

    public TerminalModeTests() => Programs.Run($"{Programs.Repository}/strongroom", ["version"]).MustSucceed(); // builds the programs if they are missing

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("strongroom version --json", "{")]
    [InlineData("cloudhsm-cli no-such-command", "{")]
    [InlineData("strongroom-hsm unseal", "strongroom-hsm: ")]
    public void No_escape_sequence_precedes_the_output(string command, string begin)
    {
        using var terminal = Start($"{Built}/{command}");
        terminal.Await("FINISHED");

        Assert.StartsWith(begin, terminal.Text, StringComparison.Ordinal);
        AssertUnchanged(terminal);
    }

    [Fact]
    public void Terminal_is_unchanged_after_Ctrl_C_at_a_passphrase_prompt()
    {
        using var terminal = Start($"{Built}/strongroom ceremony create --out {_scratch["roots"]}");
        terminal.Await("assphrase");
        terminal.Type("passphrase\r");
        terminal.Await("again");
        terminal.Type("\u0003");
        terminal.Await("FINISHED");

        AssertUnchanged(terminal);
    }

    private PseudoTerminal Start(string command) =>
        new(
            $"trap : INT; stty -g >{_scratch["before"]}; {command}; stty -g >{_scratch["after"]}; echo FINISHED",
            new Dictionary<string, string> { ["SHELL"] = "/bin/sh" }
        );

    private void AssertUnchanged(PseudoTerminal terminal)
    {
        Assert.DoesNotContain("\e[?1h", terminal.Text, StringComparison.Ordinal); // application cursor keys
        Assert.DoesNotContain("\e=", terminal.Text, StringComparison.Ordinal); // application keypad
        Assert.Equal(File.ReadAllText(_scratch["before"]), File.ReadAllText(_scratch["after"]));
    }
}
