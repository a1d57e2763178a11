using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Iam;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Sts;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.Aws.Serving;

/// <summary>
/// Answers the requests for all AWS-style APIs. The headers select the protocol: Smithy-Protocol for CBOR, X-Amz-Target for JSON, and neither for
/// the query protocol of STS and IAM.
/// </summary>
public sealed class ApiHandler : IDisposable
{
    private readonly WebOrigins _origins;
    private readonly IamProtocol _iam;
    private readonly JsonProtocol _json;
    private readonly StsProtocol _sts;
    private readonly CborProtocol _cbor;
    private readonly IOwnPath? _ownPath;
    private readonly ILogger _log;

    /// <param name="unknown">Admits callers without a known access key. Null except in development mode.</param>
    /// <param name="own">Answers one more path, which belongs to no AWS API.</param>
    public ApiHandler(
        IdentityStore identities,
        IReadOnlyList<IAwsApi> apis,
        ILoggerFactory loggers,
        TimeProvider time,
        CallCounters? calls,
        Func<IReadOnlyList<string>>? origins,
        UnknownCallers? unknown,
        CallLog? logged = null,
        IssuerKeys? issuers = null,
        IOwnPath? own = null
    )
    {
        Uses = new AccessKeyUses(identities.Records.Folder, time);
        var authentication = new Authentication(identities, Uses, time) { UnknownCallers = unknown };
        _iam = new IamProtocol(identities, authentication, time);
        var services = new ServedServices(apis, () => _iam.IsOn);
        _json = new JsonProtocol(apis, services, authentication, time);
        _sts = new StsProtocol(identities, services, authentication, issuers ?? new(identities, time), time);
        _log = loggers.CreateLogger("api");
        _cbor = new CborProtocol(apis, _sts, services, authentication, time);
        _ownPath = own;
        var health = WatchedServer.CacheHealthCheck(cancel => FindTroubleAsync(identities, apis, cancel), time);
        var watched = new WatchedServer(ServedCall.Unknown, calls ?? new(), health, DispatchAsync) { Log = logged };
        _origins = new WebOrigins(origins ?? (() => []), watched.AnswerAsync);
    }

    public Task AnswerAsync(HttpContext http) => _origins.AnswerAsync(http);

    public AccessKeyUses Uses { get; }

    public void Dispose() => Uses.Dispose();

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

    private async Task DispatchAsync(HttpContext http, ServedCall call)
    {
        var requestId = RequestId.Next();
        call.RequestId = requestId;
        http.Response.Headers["x-amzn-RequestId"] = requestId;
        var isCbor = CborProtocol.IsCborRequest(http.Request);
        try
        {
            if (_ownPath is not null && http.Request.Path == _ownPath.Path)
            {
                await _ownPath.AnswerAsync(http, call);
            }
            else if (isCbor)
            {
                await _cbor.AnswerAsync(http, call, requestId);
            }
            else if (http.Request.Headers.ContainsKey(JsonProtocol.TargetHeader))
            {
                await _json.AnswerAsync(http, call, requestId);
            }
            else if (IamProtocol.IsIamRequest(http.Request))
            {
                await _iam.AnswerAsync(http, call, requestId);
            }
            else
            {
                await _sts.AnswerAsync(http, call, requestId);
            }
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, so no response is needed.
        }
        catch (Exception failure)
        {
            // For every failure, the client gets one of AWS's errors, and the log gets the cause.
            _log.RequestFailed(failure, requestId);
            call.Error = JsonProtocol.Failure;
            if (!http.Response.HasStarted)
            {
                await (isCbor ? _cbor.WriteFailureAsync(http) : _json.WriteFailureAsync(http));
            }
        }
    }
}
