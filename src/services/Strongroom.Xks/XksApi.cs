using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;

namespace Strongroom.Xks;

/// <summary>Answers requests of AWS KMS, as defined in the external key store proxy API specification.</summary>
/// <param name="log">logs each use of a key with the id that AWS has given to the request</param>
/// <param name="time">to check the time of signatures</param>
internal sealed class XksApi(DeploymentRecords records, string cluster, XksKeys keys, ILogger log, TimeProvider time)
{
    private const string Service = "kms-xks-proxy";

    public async Task AnswerAsync(HttpContext http, ServedCall call)
    {
        try
        {
            await WriteAsync(http, StatusCodes.Status200OK, await AskAsync(http, call));
        }
        catch (XksRefusal refusal)
        {
            log.Refused(http.Request.Path, refusal.Name, refusal.Message);
            (call.Error, call.Message) = (refusal.Name, refusal.Message);
            await WriteAsync(http, refusal.Status, new JsonObject { ["errorName"] = refusal.Name, ["errorMessage"] = Printable(refusal.Message) });
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // AWS KMS waits only 250 ms and then disconnects.
        }
#pragma warning disable CA1031 // The caller gets an error of the specification for every failure, and the cause is only logged.
        catch (Exception failed)
#pragma warning restore CA1031
        {
            log.Failed(failed, http.Request.Path);
            call.Error = "InternalException";
            await WriteAsync(http, StatusCodes.Status500InternalServerError, new JsonObject { ["errorName"] = call.Error });
        }
    }

    private async Task<JsonObject> AskAsync(HttpContext http, ServedCall call)
    {
        var path = http.Request.Path.Value ?? "";
        await FollowAsync(http.RequestAborted);
        XksStore[] stores = [.. records.Read().All(XksStore.Kind).Where(store => path.StartsWith(store.Path + "/", StringComparison.Ordinal))];
        var store = stores.FirstOrDefault() ?? throw XksRefusal.NoPath();
        var route = path[(store.Path.Length + 1)..].Split('/');
        call.Operation = NameOf(route);
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            throw new XksRefusal(StatusCodes.Status405MethodNotAllowed, "UnsupportedOperationException", "Only POST is supported.");
        }

        var body = await ReadAsync(http);
        if (IncomingSignature.Refuse(http.Request, body, Service, SecretOf, time.GetUtcNow()) is { } cause)
        {
            throw new XksRefusal(StatusCodes.Status401Unauthorized, "AuthenticationFailedException", cause);
        }

        return route switch
        {
            ["health"] => await HealthAsync(new XksRequest(body, "kmsRequestId", "kmsOperation"), http.RequestAborted),
            ["keys", var key, "metadata"] => await keys.DescribeAsync(
                Admit(call, store, key, new XksRequest(body, "awsPrincipalArn", "kmsOperation", "kmsRequestId"), "metadata"),
                http.RequestAborted
            ),
            ["keys", var key, "encrypt"] when ReadUse(body) is var request => await keys.EncryptAsync(
                Admit(call, store, key, request, "encrypt"),
                request,
                http.RequestAborted
            ),
            ["keys", var key, "decrypt"] when ReadUse(body) is var request => await keys.DecryptAsync(
                Admit(call, store, key, request, "decrypt"),
                request,
                http.RequestAborted
            ),
            _ => throw XksRefusal.NoPath(),
        };

        // If several key stores have this path, the credential chooses among them.
        string? SecretOf(string id)
        {
            var found = stores
                .Where(one => one.Path == store.Path)
                .SelectMany(one => one.Credentials, (one, credential) => (one, credential))
                .FirstOrDefault(pair => pair.credential.AccessKeyId == id);
            store = found.one ?? store;
            return found.credential?.Secret;
        }
    }

    private async ValueTask FollowAsync(CancellationToken cancel)
    {
        try
        {
            await records.FollowAsync(needsKms: false, cancel);
        }
        catch (AwsException away)
        {
            throw new XksRefusal(StatusCodes.Status503ServiceUnavailable, "DependencyTimeoutException", away.Message);
        }
    }

    // By the specification's names.
    private static string NameOf(string[] route) =>
        route switch
        {
            ["health"] => "GetHealthStatus",
            ["keys", _, "metadata"] => "GetKeyMetadata",
            ["keys", _, "encrypt"] => "Encrypt",
            ["keys", _, "decrypt"] => "Decrypt",
            _ => ServedCall.Unknown,
        };

    private static XksRequest ReadUse(byte[] body) => new(body, "awsPrincipalArn", "kmsOperation", "kmsRequestId", "kmsKeyArn");

    // All uses of keys must be allowed here.
    private string Admit(ServedCall call, XksStore store, string key, XksRequest request, string use)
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

        if (
            store.Principals.Length > 0
            && !Array.Exists(store.Principals, name =>
                name.EndsWith('*') ? request.Principal.StartsWith(name[..^1], StringComparison.Ordinal) : request.Principal == name
            )
        )
        {
            throw new XksRefusal(StatusCodes.Status403Forbidden, "AccessDeniedException", $"{request.Principal} may not use keys of this key store.");
        }

        log.Used(use, key, request.Principal, request.Id);
        return key;
    }

    private async Task<JsonObject> HealthAsync(XksRequest request, CancellationToken cancel)
    {
        var failure = await keys.CheckAsync(cancel);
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

    private static async Task<byte[]> ReadAsync(HttpContext http)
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

    private static async Task WriteAsync(HttpContext http, int status, JsonObject answer)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, "application/json");
        var content = JsonText.Bytes(answer);
        http.Response.ContentLength = content.Length;
        await http.Response.Body.WriteAsync(content, http.RequestAborted);
    }

    // The specification allows fewer than 512 characters, all of them printable ASCII.
    internal static string Printable(string message) => string.Concat(message.Take(511).Select(letter => letter is >= ' ' and <= '~' ? letter : '?'));
}
