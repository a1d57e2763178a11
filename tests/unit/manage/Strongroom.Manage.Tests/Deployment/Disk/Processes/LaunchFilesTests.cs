using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class LaunchFilesTests : EmptyDeployment
{
    [Theory]
    [InlineData("console/console.json", true, false)]
    [InlineData("console/notes", false, false)]
    [InlineData("servers/launcher.sock", false, true)]
    [InlineData("servers/notes", false, false)]
    public void Console_and_launcher_each_need_their_own_file(string file, bool isConsoleOn, bool hasSocket)
    {
        Put(file);

        Assert.Equal(isConsoleOn, new LaunchFiles(Layout).IsConsoleOn);
        Assert.Equal(hasSocket, LaunchFiles.HasSocket(LauncherUnit.OfServers(Layout)));
    }
}
