using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Serving;

/// <summary>Creates ASP.NET's web server with the limits that apply to all of Strongroom's APIs.</summary>
public static class WebServer
{
    /// <param name="tls">Null: plain HTTP.</param>
    /// <param name="socket">A socket that is already bound to <paramref name="endPoint"/>. Null: the server binds its own.</param>
    /// <param name="connections">Sees each connection before TLS and HTTP do. Null: none.</param>
    /// <param name="load">Limits and counts the connections. Null: the default limit applies, and nobody reads the counters.</param>
    public static WebApplication Create(
        IPEndPoint endPoint,
        TlsServer? tls,
        RequestDelegate answer,
        ILoggerFactory loggers,
        Socket? socket = null,
        Func<ConnectionContext, ConnectionDelegate, Task>? connections = null,
        ListenerLoad? load = null
    )
    {
        load ??= new(endPoint.ToString());
        var webConnections = new WebConnections(load, loggers.CreateLogger("api"));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.Services.Configure<SocketTransportOptions>(options =>
        {
            // Saves thread switches: one thread reads and handles a request, and one creates and sends the response.
            // Both are thread-pool threads, as they are without this option.
            options.UnsafePreferInlineScheduling = true;

            // Saves an empty read before each request. An idle connection then keeps a buffer of 4 KiB.
            options.WaitForDataBeforeAllocatingBuffer = false;
            options.MaxReadBufferSize = RequestLimits.Unread;
            if (socket is not null)
            {
                options.CreateBoundListenSocket = _ => socket;
            }
        });

        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(options =>
            {
                options.AddServerHeader = false;
                options.Limits.MaxRequestBodySize = RequestLimits.ReadBody;
                options.Limits.MaxRequestBufferSize = RequestLimits.Unread;
                options.Limits.MaxRequestHeadersTotalSize = RequestLimits.Headers;
                options.Limits.RequestHeadersTimeout = RequestLimits.HeadersWithin;

                // Leaves room for connections that were replaced, but have not ended yet.
                options.Limits.MaxConcurrentConnections = load.Max + Math.Max(64, load.Max / 10);
                options.Listen(endPoint, listen =>
                {
                    listen.Protocols = HttpProtocols.Http1;
                    if (connections is not null)
                    {
                        listen.Use(next => connection => connections(connection, next));
                    }

                    listen.Use(next => connection => webConnections.ServeAsync(connection, next));
                    if (tls is not null)
                    {
                        listen.Use(next => connection => tls.ServeAsync(connection, next, webConnections.NoteFailedHandshake));
                    }
                });
            });
        var application = builder.Build();
        application.Run(http => WebConnections.AnswerAsync(http, answer));
        return application;
    }
}
