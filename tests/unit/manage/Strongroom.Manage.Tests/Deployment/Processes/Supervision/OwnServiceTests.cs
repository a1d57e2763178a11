using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

public sealed class OwnServiceTests : EmptyDeployment
{
    [Fact]
    public async Task Folder_without_a_service_is_started_by_a_command()
    {
        var requiring = OwnService.RequireAsync(Layout, new TestClock(), Cancel);

        Assert.True(requiring.IsCompleted);
        await requiring;
        Assert.Equal("strongroom up --dir '/srv/my keys'", OwnService.StartCommand("/srv/my keys"));
    }
}
