using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Serving;

/// <summary>
/// One listener for all AWS-style APIs. The headers select the protocol: Smithy-Protocol for CBOR, X-Amz-Target for JSON, and neither for
/// STS's query protocol.
/// The web server starts when the first client connects. Starting takes half a second of processor time and 25 MB of memory, which
/// deployments without AWS clients do not need.
/// </summary>
public sealed class ApiServer : IAsyncDisposable
{
    private readonly LazyWebServer _server;
    private readonly AccessKeyUses _uses;

    private ApiServer(LazyWebServer server, AccessKeyUses uses, string scheme) =>
        (_server, _uses, Url) = (server, uses, new Uri($"{scheme}://{server.EndPoint}"));

    /// <summary>The address for clients.</summary>
    public Uri Url { get; }

    /// <summary>Starts to accept connections.</summary>
    /// <param name="certificate">Includes the private key. Null: plain HTTP, which is allowed only on a loopback address.</param>
    /// <param name="identities">The principals that may call the APIs.</param>
    /// <param name="apis">The APIs to serve in addition to STS.</param>
    /// <param name="time">The clock for signatures and sessions.</param>
    /// <param name="calls">Counts the calls. Null if nobody reads the counters.</param>
    /// <param name="origins">Returns the origins of the web pages that may call the APIs, see <see cref="WebOrigins"/>. Null if there are none.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The address is not available.</exception>
    public static ApiServer Start(
        IPEndPoint endPoint,
        X509Certificate2? certificate,
        IdentityStore identities,
        IReadOnlyList<IAwsApi> apis,
        ILoggerFactory loggers,
        TimeProvider time,
        CallCounters? calls = null,
        Func<IReadOnlyList<string>>? origins = null
    )
    {
        if (certificate is null && !IPAddress.IsLoopback(endPoint.Address))
        {
            throw new ArgumentException($"{endPoint} is not a loopback address, so it needs a certificate.", nameof(certificate));
        }

        var uses = new AccessKeyUses(identities.Folder, time);
        var (authentication, services) = (new Authentication(identities, uses, time), new ServedServices(apis));
        var (json, sts, log) = (
            new JsonProtocol(apis, services, authentication, time),
            new StsProtocol(services, authentication, time),
            loggers.CreateLogger("api")
        );
        var cbor = new CborProtocol(apis, sts, services, authentication, time);
        var watched = new WatchedServer(
            ServedCall.Unknown,
            calls ?? new CallCounters(),
            WatchedServer.Check(cancel => FindTroubleAsync(identities, apis, cancel), time),
            (http, call) => AnswerAsync(http, call, json, cbor, sts, log)
        );
        var answer = new WebOrigins(origins ?? (() => []), watched.AnswerAsync);
        return new ApiServer(LazyWebServer.Start(endPoint, certificate, answer.AnswerAsync, loggers), uses, certificate is null ? "http" : "https");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _uses.Dispose();
    }

    private static async Task<Trouble?> FindTroubleAsync(IdentityStore identities, IReadOnlyList<IAwsApi> apis, CancellationToken cancel)
    {
        try
        {
            identities.Read();
        }
        catch (Exception failed) when (failed is IdentityException or IOException or UnauthorizedAccessException)
        {
            return new Trouble("users and access keys can't be read", failed.Message);
        }

        foreach (var api in apis)
        {
            if (await api.FindTroubleAsync(cancel) is { } trouble && trouble != Trouble.Absent)
            {
                return trouble;
            }
        }

        return null;
    }

    private static async Task AnswerAsync(HttpContext http, ServedCall call, JsonProtocol json, CborProtocol cbor, StsProtocol sts, ILogger log)
    {
        var requestId = RequestId.Next();
        http.Response.Headers["x-amzn-RequestId"] = requestId;
        var isCbor = CborProtocol.IsMeant(http.Request);
        try
        {
            await (
                isCbor ? cbor.AnswerAsync(http, call, requestId)
                : http.Request.Headers.ContainsKey(JsonProtocol.TargetHeader) ? json.AnswerAsync(http, call, requestId)
                : sts.AnswerAsync(http, call, requestId)
            );
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, so no response is needed.
        }
#pragma warning disable CA1031 // For every failure, the client gets one of AWS's errors, and the log gets the cause.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            log.RequestFailed(failure, requestId);
            call.Error = JsonProtocol.Failure;
            if (!http.Response.HasStarted)
            {
                await (isCbor ? cbor.WriteFailureAsync(http) : json.WriteFailureAsync(http));
            }
        }
    }
}
