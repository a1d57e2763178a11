using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ChildReportTests
{
    [Fact]
    public void Servers_serve_only_when_they_report_parts_that_all_run()
    {
        var part = new ChildReport("kms", ChildState.Running, 0, 1, "");

        Assert.True(ChildReport.DoServersServe([part, part]));
        Assert.False(ChildReport.DoServersServe([part, part with { State = ChildState.Waiting }]));
        Assert.False(ChildReport.DoServersServe([]) || ChildReport.DoServersServe(null));
    }
}
