using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Serving;

/// <summary>A web server that starts with its first connection. An unused one saves 0.5 s of CPU and 25 MB.</summary>
public sealed class LazyWebServer : IAsyncDisposable
{
    private static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(5);
    private readonly FirstConnection _first;
    private readonly Task<WebApplication?> _application;

    private LazyWebServer(IPEndPoint endPoint, TlsServer? tls, RequestDelegate answer, ILoggerFactory loggers, ListedProxies? proxies, ListenerLoad? load)
    {
        _first = new FirstConnection(endPoint);
        _application = ServeAsync(tls, answer, loggers, proxies, load);
    }

    /// <summary>With the port that the system chose, if it was asked to.</summary>
    public IPEndPoint EndPoint => _first.EndPoint;

    /// <summary>Listens from now on. The web server is created when the first client connects.</summary>
    /// <param name="tls">Null: plain HTTP.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The address can't be bound.</exception>
    public static LazyWebServer Start(
        IPEndPoint endPoint,
        TlsServer? tls,
        RequestDelegate answer,
        ILoggerFactory loggers,
        ListedProxies? proxies = null,
        ListenerLoad? load = null
    ) => new(endPoint, tls, answer, loggers, proxies, load);

    public async ValueTask DisposeAsync()
    {
        _first.Dispose();
        if (await _application is { } application)
        {
            using var deadline = new CancellationTokenSource(StopWithin);
            await application.StopAsync(deadline.Token);
            await application.DisposeAsync();
        }
    }

    // Null if the server was stopped before anyone connected, or could not be created.
    private async Task<WebApplication?> ServeAsync(TlsServer? tls, RequestDelegate answer, ILoggerFactory loggers, ListedProxies? proxies, ListenerLoad? load)
    {
        if (await _first.WaitAsync() is not { } socket)
        {
            return null;
        }

        WebApplication? application = null;
        try
        {
            application = WebServer.Create(_first.EndPoint, tls, answer, loggers, socket, proxies is null ? null : proxies.ServeAsync, load);
            await application.StartAsync();
        }
        catch (Exception failure)
        {
            // Nothing awaits this task until the server stops, so the failure is logged here.
            loggers.CreateLogger("api").StartFailed(failure);
            socket.Dispose();
        }

        return application;
    }
}
