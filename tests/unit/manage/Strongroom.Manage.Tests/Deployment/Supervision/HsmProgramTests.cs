using System.Diagnostics;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Supervision;

public sealed class HsmProgramTests
{
    [Fact]
    public async Task Cancelled_wait_ends_the_command()
    {
        using var stop = new CancellationTokenSource();
        using var process = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true, RedirectStandardError = true })!;
        var waiting = HsmProgram.WaitOrEndAsync(process, stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.True(process.HasExited);
    }
}
