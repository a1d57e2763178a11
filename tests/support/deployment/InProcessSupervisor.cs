#pragma warning disable IDE0005 // The simulation imports some of these for all its files.
using Microsoft.Extensions.Logging;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Files;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.State;
using Strongroom.ServiceHost;

namespace Strongroom.Tests;

/// <summary>Answers on the supervisor's socket, and runs the real HSMs and servers in this process.</summary>
/// <param name="loggersOf">Returns the log of a program.</param>
internal sealed class InProcessSupervisor(Layout layout, Func<string, ILoggerFactory> loggersOf, Action<string> log)
{
    // Requests lock this, because commands and servers ask at the same time.
    private readonly Dictionary<string, SimulatedProcess> _children = [];

    // Ends the socket, so that a new one answers as a renewed supervisor does.
    private TaskCompletionSource _renewal = new();
    private bool _isRenewalAsked;

    public TimeSpan RestartAfter { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Without an HSM, the servers wait for seconds before they end.</summary>
    public bool StopsServersFirst { get; init; }

    /// <summary>Runs in place of this machine's member of etcd.</summary>
    public Func<ChildProgram, CancellationToken, Task> RunEtcd { get; init; } = (_, _) => throw new NotSupportedException();

    public async Task RunAsync(CancellationToken stop)
    {
        layout.Create();
        using var pidFile = PidFile.TryTake(layout, TimeProvider.System);
        do
        {
            await ServeAsync(stop);
            await StopAsync(name => name == ServersProgram.Name || (stop.IsCancellationRequested && !StopsServersFirst));
        } while (!stop.IsCancellationRequested);

        await StopAsync(_ => true);
    }

    private async Task ServeAsync(CancellationToken stop)
    {
        _renewal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        using var loggers = loggersOf("supervisor");
        using var socket = new SupervisorSocket(layout.SupervisorSocket, (verb, _) => Task.FromResult(Answer(verb)), loggers.CreateLogger(""));
        Answer(SupervisorVerb.Reload);
        var serving = socket.ServeAsync(ending.Token);
        await Task.WhenAny(serving, _renewal.Task);
        await ending.CancelAsync();
        await serving;
    }

    // No request arrives meanwhile, because the socket is closed.
    private async Task StopAsync(Func<string, bool> isMeant)
    {
        var names = _children.Keys.Where(isMeant).ToArray();
        await Task.WhenAll(names.Select(name => _children[name].StopAsync()));
        Array.ForEach(names, name => _children.Remove(name));
    }

    private ChildReport[] Answer(SupervisorVerb verb)
    {
        lock (_children)
        {
            if (verb == SupervisorVerb.Reload)
            {
                Follow(ListWanted());
            }

            // The renewal begins with the next request, so that the answer to its own is not lost.
            if (_isRenewalAsked)
            {
                _renewal.TrySetResult();
            }

            _isRenewalAsked = verb == SupervisorVerb.Renew;
            return [.. _children.Values.Select(child => child.Report)];
        }
    }

    private void Follow(Dictionary<string, Func<CancellationToken, Task>> wanted)
    {
        foreach (var name in wanted.Keys.Except(_children.Keys).ToArray())
        {
            _children[name] = new(name, wanted[name], RestartAfter, log);
        }

        foreach (var name in _children.Keys.Except(wanted.Keys).Where(name => _children[name].StopAsync().IsCompleted).ToArray())
        {
            _children.Remove(name);
        }
    }

    private Dictionary<string, Func<CancellationToken, Task>> ListWanted()
    {
        var deployment = DeploymentFile.Read(layout);
        Dictionary<string, Func<CancellationToken, Task>> wanted = [];
        if (deployment.Clusters.Any(cluster => cluster.Member?.Transfer is not null))
        {
            return wanted;
        }

        foreach (var member in MemberProgram.ListWanted(layout, deployment))
        {
            wanted[member.Name] = stop => RunEtcd(member, stop);
        }

        foreach (var hsm in deployment.Hsms)
        {
            wanted[hsm.Hsm] = stop => RunHsmAsync(hsm.Id, stop);
        }

        if (!DevelopmentMode.IsOn(layout))
        {
            wanted[ServersProgram.Name] = RunServersAsync;
        }

        return wanted;
    }

    // Each Layout has its own view of the deployment's records. With a new one, commands reach the servers through their socket, as another process would.
    private async Task RunServersAsync(CancellationToken stop)
    {
        using var loggers = loggersOf($"servers of {Path.GetFileName(layout.Root)}");
        await ServersProcess.RunAsync(new Layout(layout.Root), loggers, TimeProvider.System, stop);
    }

    // RunCommand does the same, but also handles signals and ends the process.
    private async Task RunHsmAsync(HsmId id, CancellationToken stop)
    {
        using var loggers = loggersOf(id.Value);
        using var state = StateDirectory.Open(layout.Hsm(id));

        // Listing the thousands of mappings of a test's process would take longer than the rest of a report.
        await using var hsm = new HsmLifecycle(state, loggers, TimeProvider.System) { FindReplacedCode = () => [] };
        await using var control = ControlListener.Start(state.ControlSocket, hsm, loggers.CreateLogger(""));
        await hsm.StartAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var cause = await hsm.Failed.WaitAsync(stop);
        await Background.PauseAsync(TimeSpan.FromSeconds(5), TimeProvider.System, stop);
        throw new StateException(cause);
    }
}
