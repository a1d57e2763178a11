using System.Reflection;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;
using Strongroom.HsmHost.CommandLine;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.State;
using Strongroom.ServiceHost;

namespace Strongroom.Simulation.Machines;

/// <summary>Takes the supervisor's place, and runs the HSMs and the servers in this process.</summary>
internal sealed class OneProcess(Layout layout) : IMachine
{
    // Standard input belongs to one command at a time.
    private static readonly SemaphoreSlim Input = new(1);

    private readonly Dictionary<string, SimulatedProcess> _children = [];
    private (CancellationTokenSource Stop, Task Run)? _supervisor;

    public EtcdServer? Etcd => null;

    public Task StartAsync()
    {
        var stop = new CancellationTokenSource();
        _supervisor = (stop, SuperviseAsync(stop.Token));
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

    public async Task<bool> RunHsmCommandAsync(string[] arguments, string input)
    {
        await Input.WaitAsync();
        try
        {
            // The program opens its standard input only once, so a new pipe would not reach it.
            using var pipe = new MemoryStream(Encoding.UTF8.GetBytes(input));
            typeof(SecretPipe).GetField("_input", BindingFlags.NonPublic | BindingFlags.Instance)!.SetValue(SecretPipe.Shared, pipe);
            var parsed = Arguments.Parse(arguments);
            var command = parsed.Verb switch
            {
                "create" => CreateCommand.RunAsync(parsed),
                "unseal" => UnsealHsmCommand.RunAsync(parsed),
                "restore" => RestoreHsmCommand.RunAsync(parsed),
                "set-root-of-trust" => SetHsmRootCommand.RunAsync(parsed),
                "zeroize" => ZeroizeHsmCommand.RunAsync(parsed),
                _ => throw new NotSupportedException(parsed.Verb),
            };
            return await command == 0;
        }
        catch (StateException refusal)
        {
            Transcript.Add(refusal.Message);
            return false;
        }
        finally
        {
            Input.Release();
        }
    }

    private async Task SuperviseAsync(CancellationToken stop)
    {
        layout.Create();
        using var pidFile = PidFile.TryTake(layout, TimeProvider.System);
        using var socket = new SupervisorSocket(layout.SupervisorSocket, (verb, _) => Task.FromResult(Answer(verb)), new Transcript("supervisor"));
        Answer(SupervisorVerb.Reload);
        await socket.ServeAsync(stop);
        await Task.WhenAll(_children.Values.Select(child => child.StopAsync()));
        _children.Clear();
    }

    private ChildReport[] Answer(SupervisorVerb verb)
    {
        if (verb == SupervisorVerb.Reload)
        {
            string[] wanted = [.. DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Hsm), ServersProgram.Name];
            foreach (var name in wanted.Except(_children.Keys).ToArray())
            {
                _children[name] = new(name, stop => name == ServersProgram.Name ? RunServersAsync(stop) : RunHsmAsync(name, stop));
            }

            foreach (var name in _children.Keys.Except(wanted).Where(name => _children[name].StopAsync().IsCompleted).ToArray())
            {
                _children.Remove(name);
            }
        }

        return [.. _children.Values.Select(child => child.Report)];
    }

    // Each Layout has its own view of the deployment's records. With a new one, commands reach the servers through their socket, as another process would.
    private Task RunServersAsync(CancellationToken stop) =>
        ServersProcess.RunAsync(new Layout(layout.Root), new Transcript($"servers of {Path.GetFileName(layout.Root)}"), TimeProvider.System, stop);

    // RunCommand does the same, but also handles signals and ends the process.
    private async Task RunHsmAsync(string id, CancellationToken stop)
    {
        using var log = new Transcript(id);
        using var state = StateDirectory.Open(layout.Hsm(HsmId.Parse(id)));
        await using var hsm = new HsmLifecycle(state, log, TimeProvider.System);
        await using var control = ControlListener.Start(state.ControlSocket, hsm, log);
        await hsm.StartAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cause = await hsm.Failed.WaitAsync(stop);
        await Task.Delay(TimeSpan.FromSeconds(5), stop);
        throw new StateException(cause);
    }
}
