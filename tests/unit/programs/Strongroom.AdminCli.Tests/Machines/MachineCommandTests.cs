using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Machines;

[Collection(typeof(AloneInProcess))]
public sealed class MachineCommandTests
{
    [Fact]
    public async Task Restart_is_refused_in_a_reload_when_the_units_have_changed()
    {
        using var folder = new IdleFolder($"MAINPID={Environment.ProcessId}");
        ChildReport[] reports = [new("servers", ChildState.Running, 0, 1, "") { HaveUnitsChanged = true }];
        await using var supervisor = new ScriptedChildren(folder.Layout.SupervisorSocket, reports);

        var printed = await Printed.RunAsync(folder.Layout.Root, "machine restart");

        Assert.Equal(1, printed.Code);
        Assert.Contains("The service's units have changed", printed.Errors, StringComparison.Ordinal);
    }
}
