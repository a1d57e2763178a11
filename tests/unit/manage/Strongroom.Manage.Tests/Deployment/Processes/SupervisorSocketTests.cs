using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Processes;

/// <summary>After an update, commands talk to the supervisor of an earlier release. So the bytes are fixed.</summary>
public sealed class SupervisorSocketTests : EmptyDeployment
{
    [Theory]
    [InlineData('r', SupervisorVerb.Report)]
    [InlineData('l', SupervisorVerb.Reload)]
    [InlineData('k', SupervisorVerb.ReportKms)]
    [InlineData('s', SupervisorVerb.RestartKms)]
    [InlineData('c', SupervisorVerb.CloseTrail)]
    [InlineData('x', SupervisorVerb.Renew)]
    public async Task Request_and_answer_have_the_released_format(char request, SupervisorVerb verb)
    {
        await using var supervisor = new ScriptedSupervisor(Layout.SupervisorSocket);
        supervisor.Children = () => [new("one", ChildState.Waiting, 2, 3, "ended")];

        var answer = await UnixSocketClient.AskAsync(Layout.SupervisorSocket, [(byte)request], Cancel);

        using var json = JsonDocument.Parse(answer);
        var child = json.RootElement[0];
        string[] names = ["name", "state", "pid", "starts", "cause", "sender_version"];
        var values = string.Join(' ', names.Select(name => child.GetProperty(name).ToString()));
        Assert.Equal($"one Waiting 2 3 ended {InstalledPrograms.Version}", values);
        Assert.Equal(verb, Assert.Single(supervisor.Verbs));
    }

    [Fact]
    public async Task Cancelled_request_is_not_mistaken_for_a_missing_supervisor()
    {
        using var stop = new CancellationTokenSource();
        using var silent = new UnixSocketServer(Layout.SupervisorSocket, backlog: 4);
        await stop.CancelAsync();

        var asking = SupervisorSocket.AskAsync(Layout, SupervisorVerb.Report, stop.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asking);
    }
}
