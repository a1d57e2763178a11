using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Metrics;

/// <summary>
/// Serves GET /metrics on the HSM's address, port 9223, in the text format of Prometheus (version 0.0.4). It serves from the HSM's start
/// on, even while the HSM is sealed. Everybody who can reach the port can read the metrics, so they contain no names of users or keys.
/// </summary>
internal sealed class MetricsListener : IAsyncDisposable
{
    private readonly WebApplication _application;

    private MetricsListener(WebApplication application) => _application = application;

    /// <summary>Starts to serve.</summary>
    /// <param name="read">Returns the text, see <see cref="Strongroom.Metrics.MetricsText"/>.</param>
    /// <param name="loggers">Creates the logs of the web server.</param>
    /// <exception cref="IOException">The HSM can't listen on the address.</exception>
    public static async Task<MetricsListener> StartAsync(IPEndPoint endPoint, Func<CancellationToken, Task<string>> read, ILoggerFactory loggers)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(options =>
            {
                options.AddServerHeader = false;
                options.Limits.MaxRequestBodySize = 0;
                options.Limits.MaxConcurrentConnections = 32;
                options.Limits.MaxRequestHeadersTotalSize = 8192;
                options.Listen(endPoint, listen => listen.Protocols = HttpProtocols.Http1);
            });
        var application = builder.Build();
        application.Run(context => AnswerAsync(context, read));
        await application.StartAsync();
        return new MetricsListener(application);
    }

    public async ValueTask DisposeAsync()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _application.StopAsync(deadline.Token);
        await _application.DisposeAsync();
    }

    private static async Task AnswerAsync(HttpContext context, Func<CancellationToken, Task<string>> read)
    {
        if (context.Request.Path != "/metrics" || !HttpMethods.IsGet(context.Request.Method))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        await context.Response.WriteAsync(await read(context.RequestAborted));
    }
}
