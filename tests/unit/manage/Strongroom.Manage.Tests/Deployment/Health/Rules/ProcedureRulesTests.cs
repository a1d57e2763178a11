using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class ProcedureRulesTests
{
    [Fact]
    public void Unfinished_procedure_explains_only_its_own_faults_and_those_before_the_start()
    {
        const string Text = "down. `strongroom init` has not finished. Its last step was to load";
        Finding[] checks = [new(FindingKind.HsmDown, "hsm", "other") { Origin = "again" }, ProcedureRules.Unfinished("init", "load", "again")];

        Assert.Equal((Text, "To continue, run:\nagain", "again"), Explain(FindingKind.NoHsm, "other"));
        Assert.Equal((Text, "To continue, run:\nagain\nTo only start Strongroom, run:\nup", "again"), Explain(FindingKind.NotRunning, "other"));
        Assert.Equal((Text, "To continue, run:\nagain", "again"), Explain(FindingKind.HsmNotSetUp, "again"));
        Assert.Equal(("down.", "up", "other"), Explain(FindingKind.HsmNotSetUp, "other"));

        (string, string, string) Explain(FindingKind kind, string origin)
        {
            var finding = ProcedureRules.Explain(new(kind, "hsm", "down.", "up") { Origin = origin }, checks);
            return (finding.Text, finding.Remedy!, finding.Origin!);
        }
    }

    [Theory]
    [InlineData("machine set-address", "If admins have rejected the change")]
    [InlineData("init", "To continue")]
    public void Only_a_change_of_address_says_how_to_undo_it(string command, string beginning) =>
        Assert.StartsWith(beginning, ProcedureRules.Unfinished(command, "load", "again").Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("restore")]
    [InlineData("machine recover")]
    public void Procedure_that_needs_approvals_asks_for_all_admins(string command) =>
        Assert.StartsWith("Each admin who must approve", ProcedureRules.Unfinished(command, "load", "again").Remedy, StringComparison.Ordinal);
}
