using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment.Supervision;

/// <summary>The process <c>strongroom serve</c>. It runs its service until it receives a signal, and reports on servers.sock what the service does.</summary>
public sealed class ServersProcess(Layout layout, ISupervisedService service, ILogger log)
{
    public async Task RunAsync()
    {
        using var stop = new CancellationTokenSource();
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }

        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => context.Cancel = true);

        // Open the socket before the service reads any file. So if a command has changed a file and no process listens here yet, the service will still read
        // the changed file.
        using var socket = new SupervisorSocket(layout.ServersSocket, AnswerAsync, log);
        await Task.WhenAll(socket.ServeAsync(stop.Token), service.RunAsync(stop.Token));
    }

    private async Task<ChildReport[]> AnswerAsync(SupervisorVerb verb, CancellationToken cancel)
    {
        if (verb == SupervisorVerb.Reload)
        {
            service.Reload();
        }

        return [.. await service.ReportAsync(cancel)];
    }
}
