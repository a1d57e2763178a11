using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Processes.Sandbox;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes.Sandbox;

public sealed class ServiceFoldersTests : EmptyDeployment
{
    [Fact]
    public async Task Sandbox_refuses_nothing_when_no_service_runs_the_supervisor()
    {
        await using var supervisor = new ScriptedSupervisor(Layout.SupervisorSocket);
        var repository = new RegionRecord(1, "/usr/nonexistent") { Credentials = At("missing") };

        Assert.Null(Record.Exception(() => ServiceFolders.Require(Layout, repository)));
    }
}
