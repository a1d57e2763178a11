using System.Text.Json;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Processes;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class ReadinessTests
{
    [Fact]
    public async Task Older_program_keeps_the_links_of_a_newer_supervisor()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["dir"]);
        Directory.CreateDirectory(layout.Programs);
        var link = File.CreateSymbolicLink(Path.Combine(layout.Programs, "strongroom"), "/opt/newer/strongroom").FullName;
        ChildReport[] report = [new("servers", ChildState.Running, 0, 1, "") { SenderVersion = "99.0.0" }];
        using var stop = new CancellationTokenSource();
        using var supervisor = new UnixSocketServer(layout.SupervisorSocket, backlog: 16);
        var serving = supervisor.ServeAsync(
            async (connection, cancel) =>
            {
                await connection.ReceiveAsync(new byte[1], cancel);
                await connection.SendAsync(JsonSerializer.SerializeToUtf8Bytes(report, ChildJson.Default.ChildReportArray), cancel);
            },
            maxConnections: 1,
            _ => { },
            stop.Token
        );

        await new Readiness(layout).StartAsync(stop.Token);

        Assert.Equal("/opt/newer/strongroom", new FileInfo(link).LinkTarget);
        await stop.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }
}
