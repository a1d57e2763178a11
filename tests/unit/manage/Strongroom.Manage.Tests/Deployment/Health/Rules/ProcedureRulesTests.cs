using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ProcedureRulesTests
{
    [Fact]
    public void Unfinished_procedure_explains_only_its_own_faults_and_those_before_the_start()
    {
        const string Text = "down. `strongroom init` has not finished. Its last step was to load";
        Finding[] checks = [new(FindingKind.HsmDown, "hsm", "other") { Origin = "again" }, ProcedureRules.DescribeUnfinished("init", "load", "again")];

        Assert.Equal((Text, "To continue, run:\nagain", "again"), Explain(FindingKind.NoHsm, "other"));
        Assert.Equal((Text, "To continue, run:\nagain\nTo only start Strongroom, run:\nup", "again"), Explain(FindingKind.NotRunning, "other"));
        Assert.Equal((Text, "To continue, run:\nagain", "again"), Explain(FindingKind.HsmNotSetUp, "again"));
        Assert.Equal(("down.", "up", "other"), Explain(FindingKind.HsmNotSetUp, "other"));

        (string, string, string) Explain(FindingKind kind, string origin)
        {
            var finding = ProcedureRules.AddProcedureAsCause(new(kind, "hsm", "down.", "up") { Origin = origin }, checks);
            return (finding.Text, finding.Remedy!, finding.Origin!);
        }
    }

    [Theory]
    [InlineData("machine set-address", "If admins have rejected the change")]
    [InlineData("init", "To continue")]
    public void Only_a_change_of_address_says_how_to_undo_it(string command, string beginning) =>
        Assert.StartsWith(beginning, ProcedureRules.DescribeUnfinished(command, "load", "again").Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("restore")]
    [InlineData("machine recover")]
    public void Procedure_that_needs_approvals_asks_for_all_admins(string command) =>
        Assert.StartsWith("Each admin who must approve", ProcedureRules.DescribeUnfinished(command, "load", "again").Remedy, StringComparison.Ordinal);

    [Fact]
    public void Diagnosis_adds_the_procedure_to_the_faults_of_the_host_and_of_new_hsms()
    {
        var empty = new HealthFacts(Found.With(), default);
        var blank = new HealthFacts(Found.With(Healthy.Hsm with { State = HsmRunState.Initialized }), default);

        AssertExplained(empty, FindingKind.NoHsm);
        AssertExplained(blank, FindingKind.HsmNotSetUp);

        static void AssertExplained(HealthFacts facts, FindingKind kind)
        {
            var command = Assert.Single(facts.Diagnose().OfKinds(kind)).Remedy!;
            var unfinished = facts with { Checked = [ProcedureRules.DescribeUnfinished("init", "load", command)] };
            Assert.Equal($"To continue, run:\n{command}", Assert.Single(unfinished.Diagnose().OfKinds(kind)).Remedy);
        }
    }

    [Fact]
    public void Begun_move_does_not_turn_another_procedure_into_a_fault()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        new NextIdentity(machine.List.Files).BeginUse();

        Assert.Empty(ProcedureRules.CheckBegunMove(machine.Layout, new("restore", "", [], "load")));
    }
}
