using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;

namespace Strongroom.Tests;

/// <summary>An HTTP server on a free port of the loopback address, which answers as a test says.</summary>
internal sealed class ScriptedServer(WebApplication application) : IAsyncDisposable
{
    public Uri Url => new(application.Urls.Single());

    public static async Task<ScriptedServer> StartAsync(RequestDelegate answer, TlsServer? tls = null)
    {
        var application = WebServer.Create(new IPEndPoint(IPAddress.Loopback, 0), tls, answer, NullLoggerFactory.Instance);
        await application.StartAsync(TestContext.Current.CancellationToken);
        return new ScriptedServer(application);
    }

    public ValueTask DisposeAsync() => application.DisposeAsync();
}
