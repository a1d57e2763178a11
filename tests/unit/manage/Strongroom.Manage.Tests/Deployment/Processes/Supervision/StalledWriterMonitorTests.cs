using System.Diagnostics;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Processes.Supervision;

public sealed class StalledWriterMonitorTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(true, true, false, true)]
    [InlineData(false, true, false, false)]
    [InlineData(true, false, false, false)]
    [InlineData(true, true, true, false)]
    public async Task Writer_is_ended_only_when_it_is_a_stopped_child_that_keeps_its_turn(bool isStopped, bool isChild, bool takesTurns, bool isEnded)
    {
        using var stop = new CancellationTokenSource();
        var (clock, log, cluster) = (new TestClock(), new LoggedLines(), _machine.Cluster.Id);
        Directory.CreateDirectory(_machine.Layout.Cluster(cluster));
        using var file = File.OpenHandle(_machine.Layout.Store(cluster) + "-lock", FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var writer = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", isStopped ? "kill -STOP $$" : "exec sleep 1000"]))!;
        try
        {
            var holder = new TurnHolder(writer.Id, TurnHolder.StartOf(writer.Id), 1);
            await Waiting.UntilAsync(() => holder.StandsStill == isStopped);
            TurnHolder.Write(file, holder);
            int[] children = isChild ? [writer.Id] : [];
            var running = new StalledWriterMonitor(_machine.Layout, clock, log).RunAsync(() => [cluster], () => children, stop.Token);

            var pause = await clock.NextWaitAsync();
            for (var look = 1; look <= 3; look++)
            {
                Assert.Empty(log.Lines);
                TurnHolder.Write(file, holder with { Turn = takesTurns ? look : 1 });
                clock.Advance(pause);
                await clock.NextWaitAsync();
            }

            Assert.Equal(isEnded ? 1 : 0, log.Lines.Count);
            await Waiting.UntilAsync(() => writer.HasExited == isEnded);
            await stop.CancelAsync();
            await running;
        }
        finally
        {
            writer.Kill();
        }
    }
}
