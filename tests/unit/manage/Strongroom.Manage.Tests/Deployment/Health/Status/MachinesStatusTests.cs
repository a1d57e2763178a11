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
        var status = MachinesStatus.OfRemoved(MachineFolder.Named('a')).Advising(mayRemove: true).AgreeingWith(new([]), []);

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

    private static MachinesStatus Status(string members, int spare, string? alarm) => MachinesStatus.Of([.. members.Split(' ').Select(Observe)], spare, alarm);

    private static ObservedMachine Observe(string store, int at) =>
        store == MachineStatus.Silent ? Healthy.Silent($"m{at}", PortState.Unreachable) : Healthy.Machine($"m{at}") with { Store = store };
}
