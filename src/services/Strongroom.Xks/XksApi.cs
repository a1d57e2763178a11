using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;
using Strongroom.Files;

namespace Strongroom.Xks;

/// <summary>Answers requests of AWS KMS, as defined in the external key store proxy API specification.</summary>
/// <param name="log">gets refusals and failures; the uses of keys are in the trail</param>
/// <param name="time">to check the time of signatures</param>
internal sealed class XksApi(DeploymentRecords records, string cluster, XksKeys keys, ILogger log, TimeProvider time)
{
    private const string Service = "kms-xks-proxy";

    // Replaced by any request that reads other records.
    private volatile XksRoutes _routes = new(RecordSet.Empty);

    public async Task AnswerAsync(HttpContext http, ServedCall call)
    {
        try
        {
            using var answer = new ClearedBytes(await HandleRequestAsync(http, call));
            await WriteAsync(http, StatusCodes.Status200OK, answer.Bytes);
        }
        catch (XksRefusal refusal)
        {
            log.Refused(http.Request.Path, refusal.Name, refusal.Message);
            call.Error = refusal.Name;
            call.Message = refusal.Message;
            var error = new JsonObject { ["errorName"] = refusal.Name, ["errorMessage"] = Printable(refusal.Message) };
            await WriteAsync(http, refusal.Status, JsonText.Bytes(error));
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // AWS KMS waits only 250 ms and then disconnects.
        }
        catch (Exception failed)
        {
            // The caller gets only the XKS specification's generic error. The cause goes to the log.
            log.Failed(failed, http.Request.Path);
            call.Error = "InternalException";
            await WriteAsync(http, StatusCodes.Status500InternalServerError, JsonText.Bytes(new JsonObject { ["errorName"] = call.Error }));
        }
    }

    private async Task<byte[]> HandleRequestAsync(HttpContext http, ServedCall call)
    {
        var path = http.Request.Path.Value ?? "";
        await RefreshRecordsAsync(http.RequestAborted);
        var routes = ReadRoutes();
        var store = routes.Find(path) ?? throw XksRefusal.NoPath();
        var segments = path[(store.Path.Length + 1)..].Split('/');
        call.Operation = OperationNameOf(segments);
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            throw new XksRefusal(StatusCodes.Status405MethodNotAllowed, "UnsupportedOperationException", "Only POST is supported.");
        }

        var body = await ReadBodyAsync(http);
        using var bodyToClear = new ClearedBytes(body);
        if (IncomingSignature.FindRefusalReason(http.Request, body, Service, SelectStoreAndSecret, time.GetUtcNow()) is { } cause)
        {
            throw new XksRefusal(StatusCodes.Status401Unauthorized, "AuthenticationFailedException", cause);
        }

        if (Stages.ShouldYield)
        {
            await Task.Yield();
        }

        using var request = Parse(call.Operation, body);
        return call.Operation switch
        {
            "Encrypt" => await keys.EncryptAsync(AuthorizeKeyUse(call, store, segments[1], request), request, http.RequestAborted),
            "Decrypt" => await keys.DecryptAsync(AuthorizeKeyUse(call, store, segments[1], request), request, http.RequestAborted),
            "GetKeyMetadata" => JsonText.Bytes(await keys.DescribeAsync(AuthorizeKeyUse(call, store, segments[1], request), http.RequestAborted)),
            _ => JsonText.Bytes(await GetHealthStatusAsync(request, http.RequestAborted)),
        };

        // The signature check calls this. Several key stores can share a path, so the access key id decides the store.
        string? SelectStoreAndSecret(string id)
        {
            var found = routes.FindCredential(store.Path, id);
            store = found?.Store ?? store;
            return found?.Secret;
        }
    }

    private XksRoutes ReadRoutes()
    {
        var routes = _routes;
        var current = records.Read();
        if (routes.Records != current)
        {
            routes = new(current);
            _routes = routes;
        }

        return routes;
    }

    private async ValueTask RefreshRecordsAsync(CancellationToken cancel)
    {
        try
        {
            await records.FollowAsync(needsKms: false, cancel);
        }
        catch (AwsException unavailable)
        {
            throw new XksRefusal(StatusCodes.Status503ServiceUnavailable, "DependencyTimeoutException", unavailable.Message);
        }
    }

    // Returns the operation's name in the specification.
    private static string OperationNameOf(string[] route) =>
        route switch
        {
            ["health"] => "GetHealthStatus",
            ["keys", _, "metadata"] => "GetKeyMetadata",
            ["keys", _, "encrypt"] => "Encrypt",
            ["keys", _, "decrypt"] => "Decrypt",
            _ => ServedCall.Unknown,
        };

    // Each operation lists the members that its requestMetadata must have.
    private static XksRequest Parse(string operation, byte[] body) =>
        operation switch
        {
            "Encrypt" or "Decrypt" => new(body, "awsPrincipalArn", "kmsOperation", "kmsRequestId", "kmsKeyArn"),
            "GetKeyMetadata" => new(body, "awsPrincipalArn", "kmsOperation", "kmsRequestId"),
            "GetHealthStatus" => new(body, "kmsRequestId", "kmsOperation"),
            _ => throw XksRefusal.NoPath(),
        };

    // Authorizes the use of a key, and returns its label. Every use of a key must pass here.
    private static string AuthorizeKeyUse(ServedCall call, XksStore store, string key, XksRequest request)
    {
        call.Principal = request.Principal;
        call.Parameters = new()
        {
            ["keyId"] = Printable(key),
            ["path"] = store.Path,
            ["kmsRequestId"] = Printable(request.Id),
        };
        if (!store.Keys.Contains(key))
        {
            throw XksRefusal.NoKey($"This key store has no key {key}.");
        }

        if (store.Principals.Length > 0 && !Array.Exists(store.Principals, MatchesCaller))
        {
            throw new XksRefusal(StatusCodes.Status403Forbidden, "AccessDeniedException", $"{request.Principal} may not use keys of this key store.");
        }

        return key;

        bool MatchesCaller(string pattern) =>
            pattern.EndsWith('*') ? request.Principal.StartsWith(pattern[..^1], StringComparison.Ordinal) : request.Principal == pattern;
    }

    private async Task<JsonObject> GetHealthStatusAsync(XksRequest request, CancellationToken cancel)
    {
        var failure = await keys.TestEncryptionAsync(cancel);
        if (failure is not null)
        {
            log.NotHealthy(failure, request.Id);
        }

        return new JsonObject
        {
            ["xksProxyFleetSize"] = 1,
            ["xksProxyVendor"] = "Strongroom",
            ["xksProxyModel"] = "Strongroom XKS proxy",
            ["ekmVendor"] = "Strongroom",
            ["ekmFleetDetails"] = new JsonArray(
                new JsonObject
                {
                    ["id"] = cluster,
                    ["model"] = "Strongroom HSM cluster",
                    ["healthStatus"] = failure is null ? "ACTIVE" : "UNAVAILABLE",
                }
            ),
        };
    }

    private static async ValueTask<byte[]> ReadBodyAsync(HttpContext http)
    {
        try
        {
            return await RequestBody.ReadAsync(http.Request)
                ?? throw new XksRefusal(StatusCodes.Status501NotImplemented, "UnsupportedOperationException", "The request is too large.");
        }
        catch (TooManyBodiesException busy)
        {
            throw new XksRefusal(StatusCodes.Status429TooManyRequests, "ThrottlingException", busy.Message);
        }
        catch (BadHttpRequestException)
        {
            throw XksRefusal.Invalid("The request's body ended early.");
        }
    }

    private static ValueTask WriteAsync(HttpContext http, int status, ReadOnlyMemory<byte> content)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        http.Response.ContentLength = content.Length;
        return http.Response.Body.WriteAsync(content, http.RequestAborted);
    }

    // The specification allows fewer than 512 characters, all of them printable ASCII.
    internal static string Printable(string message)
    {
        var text = message[..Math.Min(message.Length, 511)];
        var isPrintable = !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
        return isPrintable ? text : string.Concat(text.Select(letter => letter is >= ' ' and <= '~' ? letter : '?'));
    }
}
