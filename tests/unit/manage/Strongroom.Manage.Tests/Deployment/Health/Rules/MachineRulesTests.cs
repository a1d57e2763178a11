using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Health.Status.OfMachines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class MachineRulesTests
{
    private static readonly ObservedMachine Own = Healthy.Machine("a") with { IsOwn = true };

    [Fact]
    public void Unfinished_command_and_fork_are_named_with_their_steps()
    {
        var refusing = Found.Hsm with { State = HsmRunState.Unaccepted, Cause = "old" };
        var status = Found.With(refusing, refusing with { Cluster = "other" }, Found.Hsm) with
        {
            Unfinished = "store move",
            Forks = [new("c", "commits are missing", ["one", "two"])],
        };

        Found.AssertAre(
            MachineRules.Find(status),
            "command-unfinished [store move] `strongroom store move` has not finished > Repeat it: strongroom store move --dir /d",
            "store-forked [c] commits are missing.\n  h is unaccepted: old > one\ntwo"
        );
        Assert.Equal("strongroom store move --dir /d", MachineRules.Find(status).First().Origin);
        Assert.StartsWith("Each admin", MachineRules.Find(status with { Unfinished = "machine recover" }).First().Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_an_own_member_of_etcd_has_a_log_here()
    {
        var status = Found.With() with
        {
            Etcd =
            [
                new("x", EtcdState.Down, "one", 0, 0, "it has crashed") { IsOwn = true },
                new("y", EtcdState.CutOff, "two", 0, 0, ""),
                new("z", EtcdState.Healthy, "three", 0, 0, "") { IsOwn = true },
            ],
        };

        Found.AssertAre(
            MachineRules.Find(status),
            "etcd-member-down [x] x is down: it has crashed. Changes are refused if most members of etcd fail > strongroom logs --dir /d --hsm x",
            "etcd-member-down [y] y is cut off. Changes are refused if most members of etcd fail"
        );
        Found.AssertPassed(MachineRules.Find(status), "z of etcd answers at three");
    }

    [Theory]
    [InlineData("up,up,down", true)]
    [InlineData("up,up,up (learner)", true)]
    [InlineData("up,up,up,down", true)]
    [InlineData("up,up,up,up", false)]
    [InlineData("up,up (learner)", false)]
    public void Separate_etcd_lacks_a_spare_when_its_voters_are_just_a_majority(string members, bool lacksSpare)
    {
        var etcd = members.Split(',').Select(name => new EtcdStatus(name, name == "down" ? EtcdState.Down : EtcdState.Healthy, "", 0, 0, ""));

        Assert.Equal(lacksSpare, MachineRules.Find(Found.With() with { Etcd = [.. etcd] }).Any(finding => finding.Kind == FindingKind.EtcdWithoutSpare));
    }

    [Fact]
    public void Findings_of_another_machine_name_that_machine()
    {
        var other = Healthy.Machine("b") with { ClockFault = "ahead" };
        var moving = other.State! with { IsMoveInterrupted = true };

        var findings = MachineRules.Find(Of(1, "etcd is full", Own with { State = moving }, other with { State = moving })).ToArray();

        Found.AssertAre(
            findings,
            "store-refuses-writes [etcd] etcd is full, and refuses writes",
            "clock-wrong [b] the machine b: ahead",
            "procedure-unfinished [b] the machine b: `strongroom machine set-address` has not finished > On b, run: strongroom status"
        );
        Found.AssertPassed(findings, "the machine a serves at 192.0.2.1");
        Assert.Equal(("b", "The machine b does not work.", "b"), (findings[^2].Machine, findings[^2].Summary, findings[^1].Machine));
    }

    [Theory]
    [InlineData(true, ChildState.Running, "kill -KILL 7")]
    [InlineData(false, ChildState.Running, "strongroom logs --dir /d --hsm etcd")]
    [InlineData(true, ChildState.Waiting, "strongroom logs --dir /d --hsm etcd")]
    public void Own_silent_member_is_killed_only_while_it_runs(bool acceptsConnections, ChildState state, string step)
    {
        var own = Healthy.Machine("a", FindingKind.DiskFull) with { IsOwn = true, Store = MachineStatus.Silent, IsMemberRunning = acceptsConnections };
        var status = Of(0, null, own, Healthy.Machine("b"), Healthy.Machine("c")) with
        {
            Processes = new Dictionary<string, ChildReport> { ["etcd"] = new("etcd", state, 7, 1, "") },
        };

        var finding = Assert.Single(MachineRules.Find(status), one => one.Kind != FindingKind.Passed);

        Assert.Equal(FindingKind.MemberSilent, finding.Kind);
        Assert.Null(finding.Machine);
        Assert.EndsWith(step, finding.Remedy, StringComparison.Ordinal);
        Found.AssertAre(MachineRules.Find(status with { Reported = [finding] }));
    }

    [Fact]
    public void Wrong_clock_belongs_to_the_machine_of_its_hsm()
    {
        var right = new HsmDescription("x", CloudHsmState.Active, "", "", "b") { Probe = new("", "") };
        var wrong = right with { Hsm = "y", Zone = "c", Probe = new("", "", TimeSpan.FromHours(1)) };

        var finding = Assert.Single(MachineRules.Find(Found.With() with { Elsewhere = [right, wrong] }));

        Assert.Equal(("y", "y"), (finding.Subject, finding.Machine));
        Assert.StartsWith("the machine of y: ", finding.Text, StringComparison.Ordinal);

        // PeerWatch reports this machine's clock.
        var agreeing = wrong with { Hsm = "x", Zone = "b" };
        Assert.Empty(MachineRules.Find(Found.With() with { Elsewhere = [wrong, agreeing] }));
    }

    [Fact]
    public void Removed_machine_and_missing_spare_have_their_own_advice()
    {
        var removed = Assert.Single(MachineRules.Find(Found.With() with { Machines = MachinesStatus.OfRemoved(Own.Machine) }));
        Assert.Equal(("a", "the machine a: it was removed from the cluster"), (removed.Subject, removed.Text));
        Assert.Equal(MachineList.HowToBeginAgain, removed.Remedy);

        var alone = Of(0, null, Own);
        Assert.Equal(alone.Machines!.Summary, Assert.Single(MachineRules.Find(alone), finding => finding.Kind == FindingKind.NoSpareMachine).Remedy);
    }

    [Theory]
    [InlineData("+--", "m1, m2")]
    [InlineData("++--", "m2, m3")]
    [InlineData("---", "m0, m1, m2")]
    [InlineData("-+-", null)]
    public void Majority_is_lost_only_when_the_own_member_would_not_restore_it(string running, string? silent)
    {
        var machines = running.Select((sign, at) => Healthy.Silent($"m{at}", sign == '+' ? PortState.Open : PortState.Closed) with { IsOwn = at == 0 });

        var finding = MachineRules.Find(Of(-1, null, [.. machines])).SingleOrDefault(one => one.Subject == "etcd");

        Assert.Equal(silent, finding?.Text.Split(": ")[^1]);
    }

    [Fact]
    public void Own_fault_keeps_its_remedy_beside_other_reported_faults()
    {
        var status = Of(1, null, Own with { ClockFault = "ahead" }, Healthy.Machine("b"), Healthy.Machine("c"));

        var findings = MachineRules.Find(status with { Reported = [new(FindingKind.DiskFull, "disk", "full")] });

        Found.AssertAre(findings, "clock-wrong [a] the machine a: ahead");
    }

    [Fact]
    public void Lost_machine_is_kept_while_the_store_is_forked()
    {
        var status = Of(0, null, Own, Healthy.Machine("b"), Healthy.Silent("c", PortState.Unreachable));

        var findings = MachineRules.Find(status with { Forks = [new("cluster", "commits are missing", [])] });

        var lost = Assert.Single(findings, finding => finding.Kind == FindingKind.MachineUnreachable);
        Assert.Contains("Don't remove it", lost.Remedy, StringComparison.Ordinal);
        Assert.DoesNotContain(MachineRules.Find(status), finding => finding.Kind == FindingKind.NoSpareMachine);
    }

    private static DeploymentStatus Of(int spareVoters, string? alarm, params ObservedMachine[] machines) =>
        Found.With(Found.Hsm) with
        {
            Machines = MachinesStatus.Of(machines, spareVoters, alarm),
        };
}
