using System.Diagnostics;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class DeploymentOwnerTests
{
    [Fact]
    public async Task Owner_is_the_user_and_the_group_of_an_existing_folder()
    {
        using var folder = new TemporaryDirectory();
        var stat = new ProcessStartInfo("stat", ["--printf", "(%u, %g)", folder.Path]);

        var (_, owner, _) = await ChildProcess.CaptureAsync(stat, input: default, TestContext.Current.CancellationToken);

        Assert.Equal(owner, $"{FileOwner.Find(folder.Path)}");
        Assert.Null(FileOwner.Find(folder["missing"]));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("status --dir missing")]
    public async Task Process_of_the_owner_runs_the_command_and_hides_the_pipes_from_its_children(string line)
    {
        using var folder = new IdleFolder($"STRONGROOM_RUNS_AS_OWNER=1 STRONGROOM_HAND_OVER=unit {RootCaller.Variable}=none");

        Assert.Null(await DeploymentOwner.RunAsync(IdleFolder.Parse(line), line.Split(' ')));

        Assert.Null(Environment.GetEnvironmentVariable(RootCaller.Variable));
        Assert.False(RootCaller.StartsService);
    }

    [Fact]
    public void Denied_access_names_the_owner_if_root_has_started_the_command()
    {
        using var folder = new IdleFolder("STRONGROOM_RUNS_AS_OWNER=1");

        var step = DeploymentOwner.NextStepAfter(new UnauthorizedAccessException());

        Assert.StartsWith($"The command runs as the user {Environment.UserName}, who owns", step, StringComparison.Ordinal);
    }
}
