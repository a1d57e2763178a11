using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Clusters.KeyRotation;

public sealed class ClusterKeyStatusTests
{
    [Theory]
    [InlineData("hsm-a", ProgressKind.Warning, "until these HSMs serve or are removed: hsm-a.")]
    [InlineData("", ProgressKind.Line, "until 1970-01-02, for older copies of the store.")]
    public void ReportOldKeys_names_awaited_hsms_instead_of_the_date(string lacking, ProgressKind kind, string text)
    {
        using var machine = new MachineFolder();
        ClusterKeyStatus.ReportOldKeys("c", "", 0, machine);
        ClusterKeyStatus.ReportNextRotation("c", 0, machine);

        ClusterKeyStatus.ReportOldKeys("c", lacking, 86400, machine);

        Assert.Equal(new ProgressReport(kind, $"c: the old cluster keys are kept {text}"), Assert.Single(machine.Reports));
    }

    [Fact]
    public void Report_uses_the_most_current_HSM_of_each_cluster()
    {
        using var machine = new MachineFolder();
        HsmStatus[] hsms =
        [
            StatusOf("a", 1, new(9, 0, 0, 0, [])),
            StatusOf("a", 2, new(1, 1, 86400, 2 * 86400, [])),
            StatusOf("b", 1, new(0, 1, 86400, 0, ["hsm-x", "hsm-y"])),
            StatusOf("c", 1, new(0, 0, 86400, 0, ["hsm-x"])),
        ];

        ClusterKeyStatus.Report(hsms, machine);

        Assert.Equal(
            """
            a: 1 record is not yet encrypted under the newest cluster key.
            a: the old cluster keys are kept until 1970-01-02, for older copies of the store.
            a: the next rotation of the cluster key is due on 1970-01-03.
            """,
            string.Join('\n', machine.Reports.Select(report => report.Text))
        );
        Assert.Equal(("hsm-x, hsm-y", ""), (ClusterKeyStatus.ListAwaitedHsms(hsms[2]), ClusterKeyStatus.ListAwaitedHsms(hsms[3])));

        static HsmStatus StatusOf(string cluster, ulong sequence, RotationReport rotation) =>
            new("hsm", cluster, HsmRunState.Active, "", "file", "", null, true, 1, 1, 1, sequence, 1, new() { Module = new() { Rotation = rotation } });
    }
}
