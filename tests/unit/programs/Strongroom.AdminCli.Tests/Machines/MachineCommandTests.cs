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
    public async Task Reload_is_refused_when_systemd_has_not_read_the_changed_unit()
    {
        using var folder = new IdleFolder($"MAINPID={Environment.ProcessId}");
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("systemctl", "echo NeedDaemonReload=yes");
        ChildReport[] reports = [new("servers", ChildState.Running, 0, 1, "") { Unit = "strongroom", HaveUnitsChanged = true }];
        await using var supervisor = new ScriptedChildren(folder.Layout.SupervisorSocket, reports);

        var printed = await Printed.RunAsync(folder.Layout.Root, "machine restart");

        Assert.Equal(1, printed.Code);
        Assert.Contains("systemctl daemon-reload", printed.Errors, StringComparison.Ordinal);
        Assert.Equal("systemctl show --property=NeedDaemonReload,DropInPaths strongroom", programs.Calls);
    }
}
