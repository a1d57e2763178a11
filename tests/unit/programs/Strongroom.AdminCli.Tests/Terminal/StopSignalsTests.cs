using System.Reflection;
using System.Runtime.InteropServices;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class StopSignalsTests
{
    [Fact]
    public void First_signal_cancels_the_work_and_the_second_ends_the_process()
    {
        using var stop = new StopSignals(TestContext.Current.CancellationToken);
        Assert.False(stop.Token.IsCancellationRequested);

        Assert.True(Survives(stop));
        Assert.True(stop.Token.IsCancellationRequested);
        Assert.False(Survives(stop));
    }

    [Fact]
    public async Task Cancelling_the_command_cancels_the_work()
    {
        using var command = new CancellationTokenSource();
        using var stop = new StopSignals(command.Token);

        await command.CancelAsync();

        Assert.True(stop.Token.IsCancellationRequested);
    }

    // Calls only the handler, because a real signal would also reach the test runner.
    private static bool Survives(StopSignals stop)
    {
        var signal = new PosixSignalContext(PosixSignal.SIGTERM);
        typeof(StopSignals).GetMethod("Stop", BindingFlags.NonPublic | BindingFlags.Instance)!.Invoke(stop, [signal]);
        return signal.Cancel;
    }
}
