using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;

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
        ];

        foreach (var kind in shown.Concat(hidden))
        {
            var status = new DeploymentStatus(folder.Path, Environment.ProcessId, []) { Settings = [new(kind, "subject", "the cause", "Step.")] };

            var printed = await Printed.WithCodeAsync(() => StatusCommand.Show(status).Of(kind).Count(finding => finding.Text == "the cause"));

            Assert.Equal((kind.Code, 1, shown.Contains(kind)), (kind.Code, printed.Code, printed.Text.Contains("the cause", StringComparison.Ordinal)));
        }
    }
}
