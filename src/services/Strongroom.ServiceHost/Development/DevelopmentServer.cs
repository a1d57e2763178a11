using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Migration.Seeds;

namespace Strongroom.ServiceHost.Development;

/// <summary>Serves a deployment in development mode on one port. Requests wait while the deployment starts or is reset.</summary>
public sealed class DevelopmentServer(DevelopmentFolder folder, Seed? seed)
{
    /// <summary>LocalStack's port.</summary>
    public const int DefaultPort = Ports.Development;

    // Only RunAsync replaces this. Requests read it.
    private volatile Period _period = new();

    /// <summary>Call this before the process reads its first key.</summary>
    public static void AllowUnlockedMemory() => Crypto.MemoryLock.IsOptional = true;

    /// <param name="ports">The first free one is used. With 0, the system chooses.</param>
    /// <param name="ready">Called once, with the address for clients on this machine.</param>
    public async Task RunAsync(IPAddress address, int[] ports, Action<IPEndPoint> ready, CancellationToken stop)
    {
        using var loggers = new FileLog(folder.Layout.ServersLog);
        using var socket = Listen(address, ports);
        var bound = (IPEndPoint)socket.LocalEndPoint!;
        var local = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any) ? new IPEndPoint(IPAddress.Loopback, bound.Port) : bound;
        var unknown = new UnknownCallers(EndpointFiles.Administrator, DevelopmentRecord.Read(folder.Layout).Region);
        var port = new SharedPort(folder.Layout, () => _period.Started.Task, loggers.CreateLogger("api"));
        await using var web = WebServer.Create(bound, tls: null, AnswerAsync, loggers, socket, port.AcceptAsync);
        await web.StartAsync(stop);
        try
        {
            // The inner loop repeats after each quick reset, and the outer loop after each full one.
            for (var isFirst = true; ; isFirst = false)
            {
                await using (var run = new DevelopmentRun(folder.Layout, loggers) { UnknownCallers = unknown })
                {
                    await StartAsync(run, local, stop);
                    if (isFirst)
                    {
                        ready(local);
                    }

                    do
                    {
                        _period.Started.SetResult(run);
                        var ended = await Task.WhenAny(_period.Next.Task, run.Supervising).WaitAsync(stop);
                        if (ended == run.Supervising)
                        {
                            throw new RefusalException($"{folder.Layout.Root} was removed.");
                        }

                        _period = await _period.Next.Task;
                    } while (await run.TryResetAsync(seed, stop));
                }

                folder.Clear(DevelopmentRecord.Read(folder.Layout)); // The quick reset was not possible.
            }
        }
        finally
        {
            _period.Started.TrySetCanceled(CancellationToken.None);
            await web.StopAsync(new CancellationToken(canceled: true));
        }
    }

    private async Task StartAsync(DevelopmentRun run, IPEndPoint local, CancellationToken stop)
    {
        try
        {
            await run.StartAsync(local, seed, stop);
        }
        catch (RefusalException failed) when (run.Values.IsComplete)
        {
            throw new RefusalException(failed.Message, $"To delete the keys in {folder.Layout.Root} and begin again, add --reset.", failed);
        }
    }

    // Listens on the first free port. For the IPv6 wildcard address, the socket also accepts IPv4.
    private static Socket Listen(IPAddress address, int[] ports)
    {
        var socket = address.Equals(IPAddress.IPv6Any)
            ? new Socket(SocketType.Stream, ProtocolType.Tcp)
            : new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(address, ports[0]));
            socket.Listen();
            return socket;
        }
        catch (SocketException error)
        {
            socket.Dispose();
            return ports.Length > 1
                ? Listen(address, ports[1..])
                : throw new RefusalException(
                    $"Can't listen on {new IPEndPoint(address, ports[0])}: {error.Message}",
                    "Choose another --port or --address. With --port 0, the system chooses a port."
                );
        }
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var current = _period;
        var run = await current.Started.Task.WaitAsync(http.RequestAborted);
        http.Response.Headers["x-strongroom-mode"] = "development";
        var isControlPath = ControlPaths.IsControlPath(http.Request);
        await (isControlPath ? new ControlPaths(run, ResetAsync).AnswerAsync(http) : run.AnswerAsync(http));

        // Asks for the next period, and waits until it has started. Requests that arrive together share one reset.
        async Task ResetAsync()
        {
            current.Next.TrySetResult(new Period());
            var next = await current.Next.Task;
            await next.Started.Task.WaitAsync(http.RequestAborted);
        }
    }

    // The time between two resets.
    private sealed class Period
    {
        public TaskCompletionSource<DevelopmentRun> Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<Period> Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
