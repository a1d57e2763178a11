using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class MachinesStatusTests
{
    [Theory]
    [InlineData("leader", 0, "The loss of this machine stops the service.")]
    [InlineData("leader learner", 0, "Two machines don't survive the loss of m0. m1 would need `strongroom machine recover`")]
    [InlineData("learner leader", 0, "Two machines don't survive the loss of m1. m0 would need")]
    [InlineData("leader voter", 0, "The loss of either machine stops the service.")]
    [InlineData("leader voter voter", 1, "The service survives the loss of any one machine.")]
    [InlineData("leader voter voter voter voter", 2, "The service survives the loss of any 2 machines.")]
    [InlineData("leader voter -", 0, "One more failure stops the service.")]
    [InlineData("voter - -", -1, "The service is stopped here")]
    [InlineData("- learner", -1, "The service is stopped here")]
    public void Summary_says_what_the_deployment_survives(string members, int spare, string summary) =>
        Assert.StartsWith(summary, Status(members, spare, alarm: null).Summary, StringComparison.Ordinal);

    [Theory]
    [InlineData("leader learner", 0, null, true)]
    [InlineData("leader voter voter", 1, null, true)]
    [InlineData("leader voter voter", 1, "etcd has found a damaged member", false)]
    [InlineData("leader voter -", 0, null, false)]
    [InlineData("voter", -1, null, false)]
    public void Deployment_is_healthy_only_with_a_majority_and_without_trouble_or_alarm(string members, int spare, string? alarm, bool isHealthy) =>
        Assert.Equal(isHealthy, Status(members, spare, alarm).IsHealthy);

    [Fact]
    public void Removed_machine_keeps_its_advice_to_begin_again()
    {
        var status = MachinesStatus.OfRemoved(MachineFolder.Named('a')).WithRemovalAdvice(mayRemove: true).AgreeingWith(new([]), []);

        Assert.Equal(("The cluster continues without this machine.", false), (status.Summary, status.IsHealthy));
        Assert.Equal(MachineList.HowToBeginAgain, Assert.Single(status.Machines).Remedy);
    }

    [Fact]
    public void Row_has_the_report_of_its_machine_and_works_despite_a_shared_fault()
    {
        var state = new MachineState("1.2.3", MachineState.Active, "none", "", false, DateTimeOffset.UnixEpoch.AddDays(1), false)
        {
            Faults = [FindingKind.BackupLost.Code],
            Fork = new("head"),
            IsAccepting = true,
        };
        var seen = new ObservedMachine(new("b", "zone", "address", "", "") { Stage = MachineStage.Member }, state, "leader");

        var status = MachinesStatus.Of([seen, seen with { State = state with { OffSiteBackup = DateTimeOffset.UnixEpoch } }], 0, null);

        var expected = new MachineStatus("b", "zone", "address", "leader", "active", "none", "1.2.3", FindingKind.BackupLost.Clause)
        {
            Remedy = "On b, run: strongroom status",
            Works = true,
            Fork = state.Fork,
            IsAccepting = true,
        };
        Assert.Equal(expected, status.Machines[0]);
        Assert.Equal(state.OffSiteBackup, status.OffSiteBackup);
    }

    [Theory]
    [InlineData(true, MachineState.Failing, "c is slow, so")]
    [InlineData(true, MachineState.Ok, "The service survives")]
    [InlineData(false, MachineState.Failing, "The service survives")]
    public void Summary_names_a_machine_that_is_too_slow_to_serve(bool isSlow, string apis, string summary)
    {
        var third = Healthy.Machine("c");
        third = third with { State = third.State! with { Apis = apis, Speed = new(default, isSlow) } };

        Assert.StartsWith(summary, MachinesStatus.Of([Healthy.Machine("a"), Healthy.Machine("b"), third], 1, null).Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Summary_tells_a_missing_leader_from_missing_servers()
    {
        Assert.Equal(FindingKind.NoLeader.Meaning, Status("voter voter -", -1, alarm: null).Summary);
        Assert.StartsWith("No machine has reported", MachinesStatus.Of([Healthy.Machine("a") with { State = null }], 0, null).Summary);
    }

    [Theory]
    [InlineData(false, 1, "The link between two machines is slow")]
    [InlineData(false, 0, "One more failure stops the service.")]
    [InlineData(true, 1, "c is slow, so")]
    [InlineData(true, 0, "One more failure stops the service.")]
    public void Summary_names_slowness_only_while_a_machine_is_spare(bool isSlow, int spare, string summary)
    {
        var third = Healthy.Machine("c", FindingKind.OneLinkSlow);
        third = third with { State = third.State! with { Apis = MachineState.Failing, Speed = new(default, isSlow) } };

        var status = MachinesStatus.Of([Healthy.Machine("a"), Healthy.Machine("b"), third], spare, null);

        Assert.StartsWith(summary, status.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Half_of_the_members_are_not_a_running_majority()
    {
        var status = Status("voter voter - -", -1, alarm: null);

        Assert.StartsWith("The service is stopped here", status.Summary, StringComparison.Ordinal);
        Assert.Equal("hsm-m0 hsm-m1 hsm-m2 hsm-m3", string.Join(' ', status.Hsms));
    }

    [Fact]
    public void Empty_list_of_machines_does_not_count_as_a_stopped_service()
    {
        var status = MachinesStatus.Of([], -1, null);

        Assert.Equal((0, true), (status.SpareMachines, status.HasLeader));
    }

    [Fact]
    public void Removal_is_not_suggested_while_no_machine_serves()
    {
        var own = Healthy.Machine("a") with { IsOwn = true, State = null };

        Assert.False(MachinesStatus.Of([own, Healthy.Silent("b", PortState.Closed)], 0, null).MayRemove);
    }

    [Fact]
    public void Own_findings_keep_the_alarm_and_can_restore_the_spare_machine()
    {
        var own = Healthy.Machine("a") with { IsOwn = true };
        own = own with { State = own.State! with { Apis = MachineState.Failing } };
        var reported = MachinesStatus.Of([own, Healthy.Machine("b")], 1, "etcd is full");

        var agreeing = reported.AgreeingWith(new([]), []);

        Assert.Equal((0, 1), (reported.SpareMachines, agreeing.SpareMachines));
        Assert.Equal("etcd is full", agreeing.Alarm);
    }

    [Fact]
    public void Row_has_dashes_when_its_machine_is_silent_or_removed()
    {
        var silent = Healthy.Silent("b", PortState.Unreachable);
        var machine = silent.Machine with { Zone = "zone" };
        var lost = MachineStatus.Of(silent with { Machine = machine }, mayRemove: true);
        var removed = MachinesStatus.OfRemoved(machine).Machines[0];

        foreach (var row in new[] { lost, removed })
        {
            Assert.Equal(("b", "zone", "192.0.2.1"), (row.Name, row.Zone, row.Address));
            Assert.Equal(("unknown", "unknown", "unknown"), (row.Store, row.Hsm, row.Apis));
            Assert.False(row.IsAccepting || row.Works);
        }
    }

    [Fact]
    public void Row_has_the_first_fault_and_no_warning()
    {
        var warned = Healthy.Machine("b", FindingKind.FewApprovers);
        var failing = Healthy.Machine("b", FindingKind.DiskFull) with { ClockFault = "ahead" };

        Assert.Null(MachineStatus.Of(warned, mayRemove: true).Trouble);
        Assert.Equal("ahead", MachineStatus.Of(failing, mayRemove: true).Trouble);
    }

    [Fact]
    public void Row_calls_an_HSM_late_when_its_servers_still_serve()
    {
        var seen = Healthy.Machine("b");
        seen = seen with { State = seen.State! with { Hsm = MachineState.WithoutStore, Faults = null } };

        Assert.Equal(MachineState.NoAnswer, MachineStatus.Of(seen, mayRemove: true).Hsm);
    }

    private static MachinesStatus Status(string members, int spare, string? alarm) => MachinesStatus.Of([.. members.Split(' ').Select(Observe)], spare, alarm);

    private static ObservedMachine Observe(string store, int at) =>
        store == "-" ? Healthy.Silent($"m{at}", PortState.Unreachable) : Healthy.Machine($"m{at}") with { Store = store };
}
