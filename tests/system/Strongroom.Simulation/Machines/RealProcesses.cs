using System.Diagnostics;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Simulation.Machines;

/// <summary>Runs the built programs under their own supervisor. They share the simulated clocks and disk, but they wait in real time.</summary>
internal sealed class RealProcesses(Layout layout, EtcdServer? etcd) : IMachine
{
    // Each program has a timer of at most one second, and notices skipped time when that timer fires.
    private static readonly TimeSpan NoticedWithin = TimeSpan.FromSeconds(1.2);

    public EtcdServer? Etcd => etcd;

    public async Task StartAsync()
    {
        layout.Create();
        await (etcd?.StartAsync() ?? Task.CompletedTask);
        await new SupervisorControl(layout).StartAsync(CancellationToken.None);
    }

    public async Task StopAsync()
    {
        await new SupervisorControl(layout).StopAsync(CancellationToken.None);
        etcd?.Kill();
    }

    public async Task PauseAsync(Action action)
    {
        await StopAsync();
        action();
        await StartAsync();
    }

    public Task PassAsync(TimeSpan time)
    {
        Clock.Skip(time > NoticedWithin ? time : TimeSpan.Zero);
        return Task.Delay(NoticedWithin);
    }

    public async Task<bool> RunHsmCommandAsync(string[] arguments, string input)
    {
        var start = HsmProgram.StartInfo(arguments);
        (start.RedirectStandardInput, start.RedirectStandardError) = (true, true);
        using var process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        Transcript.Add(await process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return process.ExitCode == 0;
    }
}
