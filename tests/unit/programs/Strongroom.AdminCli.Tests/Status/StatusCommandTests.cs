using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class StatusCommandTests
{
    [Fact]
    public async Task Status_after_a_start_leaves_out_only_the_findings_that_are_normal_then()
    {
        using var folder = new TemporaryDirectory();
        var note = FindingKind.All.First(kind => kind.Severity == Severity.Note);
        FindingKind[] shown = [FindingKind.SettingConflict, note];
        FindingKind[] hidden =
        [
            FindingKind.ServersSilent,
            FindingKind.EndpointFailing,
            FindingKind.KmsFailing,
            FindingKind.ServerFailing,
            FindingKind.MachineSilent,
            FindingKind.All.First(kind => kind.Severity == Severity.Advice),
        ];

        foreach (var kind in shown.Concat(hidden))
        {
            var status = new DeploymentStatus(folder.Path, Environment.ProcessId, []) { Settings = [new(kind, "subject", "the cause", "Step.")] };

            var printed = await Printed.WithCodeAsync(() => StatusCommand.Show(status).OfKinds(kind).Count(finding => finding.Text == "the cause"));

            Assert.Equal((kind.Code, 1, shown.Contains(kind)), (kind.Code, printed.Code, printed.Text.Contains("the cause", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task Fault_after_a_start_goes_to_standard_output()
    {
        using var folder = new TemporaryDirectory();
        var status = new DeploymentStatus(folder.Path, Environment.ProcessId, [])
        {
            Settings = [new(FindingKind.SettingConflict, "subject", "the cause", "Step.")],
        };

        var printed = await Printed.OfAsync(() => StatusCommand.Show(status));

        Assert.Contains("the cause", printed.Results, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("status --json")]
    public async Task Status_shows_notes_but_no_advice_and_fails_for_a_fault(string line)
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        ReportedFinding[] findings =
        [
            new(FindingKind.SettingConflict.Code, "one", "the fault"),
            new(FindingKind.All.First(kind => kind.Severity == Severity.Note).Code, "two", "the note"),
            new(FindingKind.HostAdvice.Code, "three", "the advice"),
        ];
        ChildReport[] reports = [new(ChildReport.KmsName, ChildState.Running, 0, 1, "") { Findings = findings }];
        await using var servers = new ScriptedChildren(machine.Layout.ServersSocket, reports);

        var printed = await Printed.RunAsync(machine.Layout.Root, line);

        Assert.Equal(1, printed.Code);
        Assert.Contains("the fault", printed.Results, StringComparison.Ordinal);
        Assert.Contains("the note", printed.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("the advice", printed.Text, StringComparison.Ordinal);
    }
}
