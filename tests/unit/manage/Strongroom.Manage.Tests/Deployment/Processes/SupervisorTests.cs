using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class SupervisorTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    [Theory]
    [InlineData("{,")]
    [InlineData("""{"format":1,"clusters":[null],"hsms":[null]}""")]
    public async Task Supervisor_keeps_answering_when_strongroom_json_is_invalid(string content)
    {
        await File.WriteAllTextAsync(Layout.DeploymentFile, content, TestContext.Current.CancellationToken);
        var running = new Supervisor(Layout, TimeProvider.System, NullLogger.Instance).RunAsync();
        for (var answers = 0; answers < 3; answers++)
        {
            await Waiting.UntilAsync(async () =>
                await SupervisorSocket.AskAsync(Layout, SupervisorVerb.Reload, TestContext.Current.CancellationToken) is not null
            );
        }

        // The supervisor exits when DIR no longer belongs to it.
        File.Delete(Path.ChangeExtension(Layout.PidFile, ".lock"));
        Assert.True(await running);
    }

    [Fact]
    public async Task Stop_ignores_a_process_that_reuses_the_id_of_a_former_supervisor()
    {
        using var innocent = Process.Start("sleep", "1000");
        try
        {
            await File.WriteAllTextAsync(Layout.PidFile, $"{innocent.Id}\n", TestContext.Current.CancellationToken);

            // Another command asks at the same moment, as those of earlier releases do: by taking the lock.
            var asking = new FileStream(Path.ChangeExtension(Layout.PidFile, ".lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None);
            var stopping = new SupervisorControl(Layout).StopAsync(TestContext.Current.CancellationToken);
            await asking.DisposeAsync();

            Assert.False(await stopping);
            Assert.False(innocent.HasExited);
        }
        finally
        {
            innocent.Kill();
        }
    }

    public void Dispose() => _folder.Dispose();
}
