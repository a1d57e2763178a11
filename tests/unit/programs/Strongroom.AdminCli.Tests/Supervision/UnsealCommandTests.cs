using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class UnsealCommandTests : IAsyncDisposable
{
    private const string WithShares = "--shares --siblings True";

    private readonly AnsweringMachine _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Theory]
    [InlineData("", $"0 True|1 True|2 {WithShares}|4 {WithShares}")]
    [InlineData("--shares", $"0 {WithShares}|1 {WithShares}|4 {WithShares}")]
    public async Task Each_passphrase_and_each_set_of_shares_is_asked_for_once_even_after_a_refusal(string options, string calls)
    {
        AnsweringHsm[] hsms =
        [
            AddSealed("passphrase"),
            AddSealed("passphrase", "x"),
            AddSealed("shares", "x"),
            AddSealed("shares", "x"),
            AddSealed("shares", "y"),
        ];
        _machine.Add("passphrase", HsmState.Initialized);
        AddZeroized();

        var printed = await UnsealAsync(options);

        var asked = calls.Split('|').Select(call => (Hsm: hsms[call[0] - '0'], Options: call[2..])).ToArray();
        var notes = string.Concat(asked.Select(call => $"{call.Hsm.Name} of {AnsweringMachine.ClusterName}\n"));
        var names = string.Join(", ", asked.Select(call => call.Hsm.Name));
        Assert.Equal(string.Join('|', asked.Select(call => $"unseal --state {call.Hsm.Folder} {call.Options}")), _machine.Commands);
        Assert.EndsWith($"{notes}strongroom: {names} are still sealed; the lines above say why.\n", printed.Errors, StringComparison.Ordinal);
        Assert.Equal(1, printed.Code);
    }

    [Theory]
    [InlineData(HsmState.Blank, 0)]
    [InlineData(HsmState.Initialized, 0)]
    [InlineData(HsmState.Sealed, 1)]
    [InlineData(HsmState.Failed, 1)]
    public async Task Refusal_counts_only_when_nobody_else_has_unsealed_the_hsm(HsmState meanwhile, int code)
    {
        var hsm = AddSealed("passphrase");
        _machine.OnCommand = () =>
        {
            hsm.Enter(meanwhile);
            return false;
        };

        Assert.Equal(code, (await UnsealAsync("")).Code);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--require-unsealed")]
    public async Task Hsm_that_waits_for_more_shares_fails_the_command(string options)
    {
        var waiting = AddSealed("shares");
        var zeroized = AddZeroized();
        _machine.OnCommand = () => true;

        var printed = await UnsealAsync(options);

        Assert.Equal(2, printed.Code);
        Assert.EndsWith($"{waiting.Name} is STILL SEALED: the cause\n", printed.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain($"{zeroized.Name} is STILL SEALED", printed.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "no\n", true, false)]
    [InlineData(true, "\n", true, false)]
    [InlineData(true, "ye\n", true, false)]
    [InlineData(true, "maybe\n", true, false)]
    [InlineData(true, "yes\n", true, true)]
    [InlineData(true, null, false, false)]
    [InlineData(true, null, false, true, "--yes")]
    [InlineData(false, "no\n", false, true)]
    public async Task Person_must_confirm_only_when_the_cluster_was_restored_elsewhere(
        bool isRestored,
        string? typed,
        bool asks,
        bool unseals,
        string options = ""
    )
    {
        var hsm = AddSealed("passphrase");
        if (isRestored)
        {
            new HsmClusterFiles(_machine.Layout, hsm.Deployed.Id).WriteUnknownHsms(["backup-abcdefghijk", "hsm-zzzzzzzzzzz"]);
        }

        var printed = await UnsealAsync(options, typed);

        Assert.Equal(isRestored, printed.Errors.Contains("may have been restored elsewhere", StringComparison.Ordinal));
        Assert.Equal(asks, printed.Errors.Contains("Unseal anyway?", StringComparison.Ordinal));
        Assert.Equal(unseals, _machine.Commands.Length > 0);
        Assert.Contains(unseals ? $"{hsm.Name} is still sealed" : "Nothing was unsealed", printed.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_asked_when_no_hsm_is_sealed()
    {
        _machine.Add("passphrase", HsmState.Initialized);

        var printed = await UnsealAsync("--require-unsealed");

        Assert.Equal((0, ""), (printed.Code, _machine.Commands));
        Assert.StartsWith("No HSM is sealed.\n", printed.Results, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hsm_that_is_down_does_not_keep_the_others_sealed()
    {
        var down = _machine.Add("passphrase");
        down.Stop();
        var waiting = AddSealed("passphrase");
        _machine.ReportsHsms = false;
        _machine.OnCommand = () => true;

        var printed = await UnsealAsync("");

        Assert.Equal((1, $"unseal --state {waiting.Folder} True"), (printed.Code, _machine.Commands));
        Assert.Contains($"{down.Name} is down: it is not started", printed.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_elsewhere_needs_no_confirmation_when_no_hsm_is_sealed()
    {
        var hsm = _machine.Add("passphrase", HsmState.Initialized);
        var files = new HsmClusterFiles(_machine.Layout, hsm.Deployed.Id);
        files.WriteUnknownHsms(["backup-abcdefghijk", "hsm-zzzzzzzzzzz"]);

        var printed = await UnsealAsync("", "no\n");

        Assert.Equal(0, printed.Code);
        Assert.DoesNotContain("Unseal anyway?", printed.Errors, StringComparison.Ordinal);
    }

    private AnsweringHsm AddSealed(string root, string? set = null)
    {
        var hsm = _machine.Add(root, HsmState.Sealed);
        if (set is not null)
        {
            File.WriteAllText(Path.Combine(hsm.Folder, "root.json"), $$"""{"shares": {"set": {"id": "{{set}}"} } }""");
        }

        return hsm;
    }

    private AnsweringHsm AddZeroized()
    {
        var hsm = AddSealed("passphrase");
        File.WriteAllText(Path.Combine(hsm.Folder, "zeroized"), "");
        return hsm;
    }

    private async Task<Printed> UnsealAsync(string options, string? typed = null)
    {
        using var folder = new IdleFolder();
        StoryProcess.SetTerminal(typed);
        TerminalHsmCommands.Simulated = _machine;
        string[] words = ["unseal", "--dir", _machine.Layout.Root, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var cancel = Cancel;
        var output = new CommandOutput();
        await output.CollectAsync(() => CommandRun.RunAsync(RealCommands.Root, words, cancel));
        return new(output.ExitCode!.Value, output.Results, output.Errors);
    }
}
