using System.Net;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class MissingStartTests : EmptyDeployment
{
    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void Deployment_needs_no_service_only_while_its_procedure_runs(bool isRunning, bool isPaused, bool isProvisional)
    {
        var entry = new JournalEntry("init", "", [], "a step") { Process = isRunning ? ProcessMark.Current : "killed", IsPaused = isPaused };
        new Journal(Layout).Change(entry.Command, entry.Cluster, _ => entry);

        Assert.Equal(isProvisional, MissingStart.NeedsNoServiceNow(Layout));
        Assert.Equal(isProvisional || !SystemdFiles.IsBooted, MissingStart.Read(Layout) is null);
    }

    [Fact]
    public void Drill_needs_no_service_unless_its_files_cannot_be_read()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var files = new EndpointFiles(Layout);
        Assert.False(MissingStart.NeedsNoServiceNow(Layout));

        files.Write(files.Read()! with { IsOfDrill = true });
        Assert.True(MissingStart.NeedsNoServiceNow(Layout));

        Put("journal.json", "{");
        Assert.False(MissingStart.NeedsNoServiceNow(Layout));
    }
}
