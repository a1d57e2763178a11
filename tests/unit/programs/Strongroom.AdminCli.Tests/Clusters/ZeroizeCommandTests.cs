using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class ZeroizeCommandTests
{
    private const string Cluster = AnsweringMachine.ClusterName;

    [Fact]
    public async Task Last_hsm_is_zeroized_with_its_reason_and_the_copy_of_its_key_is_named()
    {
        await using var machine = new AnsweringMachine { OnCommand = () => true };
        var hsm = machine.Add();
        var copy = machine.Layout.RootKeyCopy(hsm.Name);
        Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
        await File.WriteAllTextAsync(copy, "", TestContext.Current.CancellationToken);

        var printed = await ScriptedHsmProgram.RunAsync(machine, $"hsm zeroize {hsm.Name} --yes --reason flood");

        Assert.Equal(0, printed.Code);
        Assert.Equal($"zeroize --state {hsm.Folder} --hsm {hsm.Name} --reason flood False", machine.Commands);
        Assert.Contains($"Unless {Cluster} has HSMs on other machines", printed.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("have not reached", printed.Errors, StringComparison.Ordinal);
        Assert.Contains($"{copy} still opens the backups", printed.Errors, StringComparison.Ordinal);
        Assert.Contains("remove this one from it. Run this on one of their machines", printed.Results, StringComparison.Ordinal);
        Assert.EndsWith($"hsm delete --dir {machine.Layout.Root} --cluster {Cluster} {hsm.Name}\n", printed.Results, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warning_names_the_other_hsms_that_lack_the_keys_of_the_kms()
    {
        await using var machine = new AnsweringMachine();
        var hsm = machine.Add();
        var other = machine.Add();
        other.Report = other.Report with { Module = new() { LacksKmsKeys = true } };

        // On a busy machine, the command does not wait for the answers.
        var printed = await Waiting.ForAsync(
            () => ScriptedHsmProgram.RunAsync(machine, $"hsm zeroize {hsm.Name} --yes"),
            result => !result.Errors.Contains("It is not known", StringComparison.Ordinal)
        );

        Assert.Contains($"domain keys have not reached {other.Name}.", printed.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_named_hsm_is_zeroized_and_a_failure_is_reported()
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        var hsm = machine.Add();

        var printed = await ScriptedHsmProgram.RunAsync(machine, $"hsm zeroize {hsm.Name} --yes");

        Assert.Equal(1, printed.Code);
        Assert.Equal($"zeroize --state {hsm.Folder} --hsm {hsm.Name} False", machine.Commands);
        Assert.Contains($"The zeroization of {hsm.Name} is not complete", printed.Errors, StringComparison.Ordinal);
        Assert.Empty(printed.Results);
    }

    [Fact]
    public async Task Hsm_is_zeroized_after_a_yes_on_the_terminal()
    {
        await using var machine = new AnsweringMachine { OnCommand = () => true };
        var hsm = machine.Add();
        TerminalHsmCommands.Simulated = machine;

        var printed = await PrintedPart.WithCodeAsync(machine.Layout.Root, cancel =>
        {
            StoryProcess.SetTerminal("yes\n");
            return CommandRun.RunAsync(RealCommands.Root, ["hsm", "zeroize", hsm.Name], cancel);
        });

        Assert.Equal(0, printed.Code);
        Assert.Equal($"zeroize --state {hsm.Folder} --hsm {hsm.Name} False", machine.Commands);
        Assert.DoesNotContain("still opens the backups", printed.Errors, StringComparison.Ordinal);
    }
}
