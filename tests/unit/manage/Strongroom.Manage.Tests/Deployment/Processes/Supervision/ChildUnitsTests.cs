using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

public sealed class ChildUnitsTests : EmptyDeployment
{
    private const int Pid = int.MaxValue;

    [Fact]
    public void Hsm_lacks_a_change_under_later_supervisors_until_it_has_a_new_process()
    {
        using var folders = new UnitFolders();
        var first = new ChildUnits(Layout, folders.Start());
        first.Note(HsmA, Pid, isTakenOver: false);
        Assert.True(ReportOf(first) is { Unit: "strongroom", HaveUnitsChanged: false, LacksUnitSettings: false });

        folders.Edit("LimitNOFILE=4096");
        Assert.True(ReportOf(first) is { HaveUnitsChanged: true, LacksUnitSettings: true });

        new ChildUnits(Layout, folders.Start()).Note(HsmA, Pid, isTakenOver: true);
        var third = new ChildUnits(Layout, folders.Start());
        third.Note(HsmA, Pid, isTakenOver: true);
        Assert.True(ReportOf(third) is { HaveUnitsChanged: false, LacksUnitSettings: true, IsOutsideUnit: false });

        third.Note(HsmA, Pid, isTakenOver: false); // After a reboot, the new process can have the same id.
        Assert.False(ReportOf(third).LacksUnitSettings);
    }

    [Theory]
    [InlineData("0::/a.service", "sys/fs/cgroup/a.service", true, false)]
    [InlineData("0::/a.service", "sys/fs/cgroup/a.service", false, true)]
    [InlineData("2:cpu:/\n1:name=systemd:/a.service\n0::/a.service", "sys/fs/cgroup/systemd/a.service", true, false)]
    [InlineData("2:cpu:/\n1:name=systemd:/a.service\n0::/a.service", "sys/fs/cgroup/systemd/a.service", false, true)]
    [InlineData("0::/a.service", "not/mounted", false, false)]
    public void Hsm_of_an_unknown_start_lacks_the_unit_only_outside_the_control_group(string groups, string folder, bool isListed, bool isOutside)
    {
        using var folders = new UnitFolders();
        folders.Put("proc/self/cgroup", groups + "\n");
        folders.Put($"{folder}/cgroup.procs", $"{Environment.ProcessId}\n{(isListed ? Pid : 0)}\n");
        var units = new ChildUnits(Layout, folders.Start());

        units.Note(HsmA, Pid, isTakenOver: true);

        Assert.Equal((isOutside, isOutside), (ReportOf(units).LacksUnitSettings, ReportOf(units).IsOutsideUnit));
    }

    [Fact]
    public void Start_is_known_when_its_file_is_damaged_or_cannot_be_written()
    {
        using var folders = new UnitFolders();
        Directory.CreateDirectory(At("supervisor.children"));
        var units = new ChildUnits(Layout, folders.Start());

        units.Note(HsmA, Pid, isTakenOver: false);
        folders.Edit("LimitNOFILE=4096");

        Assert.True(ReportOf(units).LacksUnitSettings);
    }

    private static ChildReport ReportOf(ChildUnits units) => Assert.Single(units.Complete([new(HsmA, ChildState.Running, Pid, 1, "")]));
}
