using Strongroom.Tests;

namespace Strongroom.Simulation.Machines;

/// <summary>A machine whose HSMs and servers run in this process.</summary>
internal sealed class OneProcess(Layout layout) : IMachine
{
    private (CancellationTokenSource Stop, Task Run)? _supervisor;

    public EtcdServer? Etcd => null;

    public Task StartAsync()
    {
        var stop = new CancellationTokenSource();
        var supervisor = new InProcessSupervisor(layout, source => new Transcript(source), Transcript.Add) { RunEtcd = SimulatedEtcd.RunMemberAsync };
        _supervisor = (stop, supervisor.RunAsync(stop.Token));
        return Clock.IdleAsync();
    }

    public async Task StopAsync()
    {
        if (_supervisor is var (stop, run))
        {
            _supervisor = null;
            await stop.CancelAsync();
            await run;
            await Clock.IdleAsync();
        }
    }

    public async Task PauseAsync(Action action)
    {
        await Clock.IdleAsync();
        Disk.FailAt(0, MachineState.NoFault, action);
        Disk.EndFault();
    }

    public async Task PassAsync(TimeSpan time)
    {
        await Clock.IdleAsync();
        Clock.Skip(time);
        await Clock.IdleAsync();
    }

    public Task<bool> RunHsmCommandAsync(string[] arguments, string input) => InProcessHsmProgram.RunAsync(arguments, input, Transcript.Add);
}
