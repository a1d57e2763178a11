using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Tests.Supervision;

[Collection(typeof(AloneInProcess))]
public sealed class RootStepsTests
{
    [Fact]
    public async Task Root_does_nothing_for_a_folder_without_a_service()
    {
        using var folder = new TemporaryDirectory();
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("systemctl");

        foreach (var request in Enum.GetValues<RootRequest>())
        {
            Assert.False(await RootSteps.RunAsync(new(folder.Path), request));
        }

        Assert.Empty(programs.Calls);
    }
}
