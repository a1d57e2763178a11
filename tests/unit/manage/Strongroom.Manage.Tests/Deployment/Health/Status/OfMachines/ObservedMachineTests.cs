using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status.OfMachines;

public sealed class ObservedMachineTests
{
    private static readonly ObservedMachine Own = Healthy.Machine("a") with { IsOwn = true };

    [Theory]
    [InlineData(PortState.Closed, true, "If it is lost for good, run: strongroom machine delete b")]
    [InlineData(PortState.Unreachable, true, "If it is lost for good, run: strongroom machine delete b")]
    [InlineData(PortState.Closed, false, "may have keys that the others lack.")]
    [InlineData(PortState.Unreachable, false, "may have keys that the others lack.")]
    [InlineData(PortState.Open, true, "On b, run: strongroom status")]
    public void Removal_is_suggested_only_when_it_loses_nothing(PortState ports, bool mayRemove, string advice)
    {
        var finding = Assert.Single(Healthy.Silent("b", ports).Diagnose(mayRemove));

        Assert.EndsWith(advice, finding.Remedy, StringComparison.Ordinal);
        Assert.Equal("b", finding.Machine);
    }

    [Theory]
    [InlineData(0, null, "strongroom machine delete b c")]
    [InlineData(0, "d", "strongroom machine delete b")]
    [InlineData(-1, null, "may have keys that the others lack.")]
    public void Advice_removes_all_lost_machines_together_while_a_majority_remains(int spare, string? reachedBy, string advice)
    {
        var third = Healthy.Silent("c", PortState.Unreachable) with { ReachedBy = reachedBy };

        var status = MachinesStatus.Of([Own, Healthy.Silent("b", PortState.Closed), third], spare, null);

        Assert.EndsWith(advice, status.Machines[1].Remedy, StringComparison.Ordinal);
        Assert.Equal((true, false), (status.Machines[0].Works, status.Machines[1].Works));
    }

    [Theory]
    [InlineData(true, "machine delete b --stolen")]
    [InlineData(false, "machine delete b")]
    public void Unfinished_removal_is_repeated_with_the_same_option(bool isStolen, string command)
    {
        var seen = Healthy.Machine("b");
        seen = seen with { Machine = seen.Machine with { IsBeingRemoved = true, IsStolen = isStolen } };

        Assert.EndsWith(command, Assert.Single(seen.Diagnose(mayRemove: true)).Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Reported_fault_names_the_command_for_that_machine()
    {
        Assert.Equal("On b, run: strongroom unseal", RemedyOf(Healthy.Machine("b", FindingKind.HsmSealed)));
        Assert.Equal("On b, run: strongroom status", RemedyOf(Healthy.Machine("b", FindingKind.DiskFull)));
        Assert.Equal("On b, run: strongroom status", RemedyOf(Healthy.Machine("b") with { State = null }));
        Assert.Equal("Read the cause: strongroom logs --hsm servers", RemedyOf(Own with { State = null }));

        static string? RemedyOf(ObservedMachine seen) => Assert.Single(seen.Diagnose(mayRemove: true)).Remedy;
    }

    [Fact]
    public void Wrong_clock_is_listed_once_when_both_machines_notice_it()
    {
        var seen = Healthy.Machine("b", FindingKind.ClockWrong);

        Assert.Equal(FindingKind.ClockWrong, Assert.Single(seen.Diagnose(mayRemove: true)).Kind);
        Assert.Equal("ahead", Assert.Single((seen with { ClockFault = "ahead" }).Diagnose(mayRemove: true)).Text);
    }

    [Fact]
    public void Machine_that_does_not_serve_is_not_counted_as_spare()
    {
        var second = Healthy.Machine("b");
        second = second with { State = second.State! with { IsHsmUnusable = true } };

        Assert.Equal(0, MachinesStatus.Of([Own, second, Healthy.Silent("c", PortState.Open)], 1, null).SpareMachines);
        Assert.Equal(1, MachinesStatus.Of([Own, second, Healthy.Machine("c")], 1, null).SpareMachines);
    }

    [Fact]
    public void Advice_removes_neither_this_machine_nor_one_that_runs()
    {
        var own = Healthy.Silent("a", PortState.Closed) with { IsOwn = true };
        var lost = Healthy.Silent("b", PortState.Closed);
        lost = lost with { Machine = lost.Machine with { IsStolen = true } };

        var rows = MachinesStatus.Of([own, lost, Healthy.Machine("c")], 0, null).Machines;

        Assert.Equal("Read the cause: strongroom logs --hsm servers", rows[0].Remedy);
        Assert.StartsWith("On b, run: strongroom up\n", rows[1].Remedy, StringComparison.Ordinal);
        Assert.EndsWith("run: strongroom machine delete b --stolen", rows[1].Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Cut_link_names_the_machine_that_still_has_a_connection()
    {
        var seen = Healthy.Silent("b", PortState.Unreachable) with { ReachedBy = "c" };

        var finding = Assert.Single(seen.Diagnose(mayRemove: true));

        Assert.Equal("this machine can't reach it, although c can", finding.Text);
        Assert.Equal(FindingKind.LinkCut.Step, finding.Remedy);
    }

    [Fact]
    public void Member_of_etcd_has_only_its_most_specific_fault()
    {
        var silent = Healthy.Machine("b") with { Store = MachineStatus.Silent };
        var suspended = silent with { State = silent.State! with { IsMemberSuspended = true } };

        Assert.Equal("On b, run: strongroom status", FaultOf(silent).Remedy);
        Assert.Equal(FindingKind.MemberDamaged, FaultOf(suspended).Kind);
        Assert.Equal(FindingKind.MemberCutOff, FaultOf(suspended with { Store = MachineStatus.NoMajority }).Kind);

        static Finding FaultOf(ObservedMachine seen) => Assert.Single(seen.Diagnose(mayRemove: true));
    }

    [Fact]
    public void Wrong_clock_does_not_hide_other_reported_faults()
    {
        var seen = Healthy.Machine("b", FindingKind.DiskFull) with { ClockFault = "ahead" };

        Assert.Contains(seen.Diagnose(mayRemove: true), finding => finding.Kind == FindingKind.DiskFull);
    }
}
