using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class ReadyCommandTests
{
    [Fact]
    public async Task One_active_hsm_is_enough_only_for_a_container()
    {
        await using var machine = new AnsweringMachine();
        var locked = machine.Add("passphrase", HsmState.Sealed);
        machine.Add();

        var usual = await Printed.RunAsync(machine.Layout.Root, "ready");

        Assert.Equal(1, usual.Code);
        Assert.StartsWith($"not ready: {locked.Name} is sealed", usual.Results, StringComparison.Ordinal);
        Assert.Equal("ready", (await Printed.RunAsync(machine.Layout.Root, "ready --container")).Text);
    }
}
