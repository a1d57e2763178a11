using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Tls;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.Aws.Serving;

/// <summary>One listener for all AWS-style APIs, served by a <see cref="LazyWebServer"/>.</summary>
public sealed class ApiServer : IAsyncDisposable
{
    private readonly LazyWebServer _server;
    private readonly ApiHandler _handler;

    public AccessKeyUses Uses => _handler.Uses;

    private ApiServer(LazyWebServer server, ApiHandler handler, string scheme)
    {
        _server = server;
        _handler = handler;
        Url = new Uri($"{scheme}://{server.EndPoint}");
    }

    public Uri Url { get; }

    /// <param name="certificate">Null: plain HTTP, which is allowed only on a loopback address.</param>
    /// <param name="apis">The APIs to serve in addition to STS.</param>
    /// <param name="calls">Counts the calls. Null if nobody reads the counters.</param>
    /// <param name="origins">Returns the origins of the web pages that may call the APIs, see <see cref="WebOrigins"/>. Null if there are none.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The address is not available.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The certificate or its key can't be used.</exception>
    public static ApiServer Start(
        IPEndPoint endPoint,
        ServedCertificate? certificate,
        IdentityStore identities,
        IReadOnlyList<IAwsApi> apis,
        ILoggerFactory loggers,
        TimeProvider time,
        CallCounters? calls = null,
        Func<IReadOnlyList<string>>? origins = null,
        Logging.CallLog? logged = null,
        IssuerKeys? issuers = null,
        IOwnPath? own = null
    )
    {
        if (certificate is null && !IPAddress.IsLoopback(endPoint.Address))
        {
            throw new ArgumentException($"{endPoint} is not a loopback address, so it needs a certificate.", nameof(certificate));
        }

        var tls = certificate is null ? null : new TlsServer(() => certificate.Current);
        var handler = new ApiHandler(identities, apis, loggers, time, calls, origins, unknown: null, logged, issuers, own);
        var proxies = new ListedProxies(identities.Records, loggers.CreateLogger("api"));
        try
        {
            var server = LazyWebServer.Start(endPoint, tls, handler.AnswerAsync, loggers, proxies, calls?.AddListener(new("endpoint")));
            return new ApiServer(server, handler, certificate is null ? "http" : "https");
        }
        catch
        {
            handler.Dispose(); // It has a timer, and the caller tries again while the port is in use.
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _handler.Dispose();
    }
}
