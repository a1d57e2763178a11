using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

public sealed class WebConnectionsTests
{
    [Theory]
    [InlineData(200, false)]
    [InlineData(400, false)]
    [InlineData(429, false)]
    [InlineData(500, true)]
    [InlineData(503, true)]
    public async Task Server_closes_the_connection_only_after_its_own_failure(int status, bool closes)
    {
        await using var server = LazyWebServer.Start(
            new IPEndPoint(IPAddress.Loopback, 0),
            tls: null,
            http =>
            {
                http.Response.StatusCode = status;
                return Task.CompletedTask;
            },
            NullLoggerFactory.Instance
        );
        using var client = new HttpClient();
        using var response = await client.GetAsync(new Uri($"http://{server.EndPoint}/"), TestContext.Current.CancellationToken);
        Assert.Equal((status, closes), ((int)response.StatusCode, response.Headers.ConnectionClose == true));
    }
}
