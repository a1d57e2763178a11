using System.Net;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class ReadyCommandTests
{
    [Fact]
    public async Task Machine_is_not_ready_while_its_endpoint_does_not_serve()
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        new EndpointSetup(machine.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        await using var servers = new ScriptedChildren(machine.Layout.ServersSocket, Array.Empty<ChildReport>());

        var printed = await Printed.RunAsync(machine.Layout.Root, "ready");

        Assert.Equal(1, printed.Code);
        Assert.StartsWith("not ready: the endpoint does not serve", printed.Results, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_active_hsm_is_enough_only_for_a_container()
    {
        await using var machine = new AnsweringMachine();
        var locked = machine.Add("passphrase", HsmState.Sealed);
        machine.Add();
        await using var servers = new ScriptedChildren(machine.Layout.ServersSocket, Array.Empty<ChildReport>());

        var usual = await Printed.RunAsync(machine.Layout.Root, "ready");

        Assert.Equal(1, usual.Code);
        Assert.StartsWith($"not ready: {locked.Name} is sealed", usual.Results, StringComparison.Ordinal);
        Assert.Equal("ready", (await Printed.RunAsync(machine.Layout.Root, "ready --container")).Text);
    }

    [Fact]
    public async Task Container_is_not_ready_while_no_hsm_is_active()
    {
        await using var machine = new AnsweringMachine();
        var locked = machine.Add("passphrase", HsmState.Sealed);

        var printed = await Printed.RunAsync(machine.Layout.Root, "ready --container");

        Assert.Equal(1, printed.Code);
        Assert.StartsWith($"not ready: {locked.Name} is sealed", printed.Results, StringComparison.Ordinal);
    }
}
