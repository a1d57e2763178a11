using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;

namespace Strongroom.Vault;

/// <summary>Answers Vault's clients. It calls the KMS as the token's user, and the KMS authorises each call.</summary>
internal sealed class VaultApi(DeploymentRecords records, string region, UserCalls kms, IKeyVersions versions, CachedCheck<Trouble?> health, ILogger log)
{
    // Ceph sends this header twice, and a proxy may combine both in one line. A token contains no comma.
    private const string TokenHeader = "X-Vault-Token";
    private const string Bearer = "Bearer ";
    private const string NoDeletion = "unsupported operation: DELETE. To delete a key, run aws kms schedule-key-deletion";

    // Refused, because the client would rely on their effect, such as a one-use answer or separate keys.
    private static readonly string[] UnsupportedHeaders = ["X-Vault-Wrap-TTL", "X-Vault-Namespace", "X-Vault-MFA"];

    public required Action<VaultToken, string> NoteUse { get; init; }

    public async Task AnswerAsync(HttpContext http, ServedCall call)
    {
        try
        {
            using var body = new VaultBody(http);
            var answer = await RouteAsync(http, body, call);
            await WriteAsync(http, answer.Status, answer.Data);
        }
        catch (VaultRefusal refusal)
        {
            await RefuseAsync(http, call, refusal);
        }
        catch (AwsException refusal)
        {
            await RefuseAsync(http, call, VaultRefusal.Of(refusal));
        }
        catch (TooManyBodiesException busy)
        {
            await RefuseAsync(http, call, new VaultRefusal(StatusCodes.Status429TooManyRequests, busy.Message));
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or FormatException or BadHttpRequestException)
        {
            await RefuseAsync(http, call, new VaultRefusal(StatusCodes.Status400BadRequest, "error parsing JSON, or a member of a wrong type"));
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected, so nobody reads an answer.
        }
        catch (Exception failed)
        {
            // The client gets an error for every failure, and the cause is only logged.
            log.Failed(failed, http.Request.Path);
            await RefuseAsync(http, call, new VaultRefusal(StatusCodes.Status500InternalServerError, "internal error"));
        }
    }

    private async Task<VaultAnswer> RouteAsync(HttpContext http, VaultBody body, ServedCall call)
    {
        // A slash at the end has no meaning. In the name of a key, a slash may be written as %2F.
        var segments = (http.Request.Path.Value ?? "").Trim('/').Split('/');
        var route = Array.ConvertAll(segments, part => part.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase));
        var isReading = HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method) || http.Request.Method == "LIST";
        if (!isReading && !HttpMethods.IsPost(http.Request.Method) && !HttpMethods.IsPut(http.Request.Method))
        {
            throw new VaultRefusal(StatusCodes.Status405MethodNotAllowed, HttpMethods.IsDelete(http.Request.Method) ? NoDeletion : "unsupported operation");
        }

        if (route is ["v1", "sys", "health"])
        {
            call.Operation = "sys/health";
            return DescribeHealth(http.Request.Query, isSealed: await health.GetResultAsync() is not null);
        }

        call.Operation = OperationNameOf(route);
        bool HasDefaultValue(string name) => http.Request.Headers[name].ToString().Trim('/') is "" or "0" or "0s" or "root";
        if (Array.Find(UnsupportedHeaders, name => !HasDefaultValue(name)) is { } header)
        {
            throw Parameters.Invalid($"{header} is not supported here");
        }

        await kms.FollowAsync(http.RequestAborted);
        var allRecords = records.Read();
        var token = Authenticate(allRecords, TokenOf(http.Request.Headers));
        NoteUse(token, region);
        var origin = CallOrigin.Of(http, region);
        call.Origin = origin;
        call.Caller = kms.FindCaller(token.UserId);
        call.Parameters = new()
        {
            ["method"] = http.Request.Method,
            ["path"] = LoggedPathOf(route),
            ["tokenName"] = token.Name,
        };
        Task<JsonObject> Ask(string operation, JsonObject input) => kms.AskAsync(token.UserId, operation, Members.Compact(input), origin, http.RequestAborted);

        var transit = new TransitEngine(new TransitKeys(Ask, kms.AccountOf(token.UserId), region, versions));
        var secrets = new SecretEngine(records, token, Ask);
        if (!isReading)
        {
            if (route is not ["v1", "transit", .. var path])
            {
                throw VaultRefusal.NotFound;
            }

            var changed = await transit.ChangeAsync(path, await body.ReadAsync());
            return changed.Data is null ? changed : changed with { Data = ToEnvelope(changed.Data, changed.Warning) };
        }

        var data = route switch
        {
            ["v1", "transit", .. var rest] => ToEnvelope(await transit.ReadAsync(rest)),
            ["v1", "auth", "token", "lookup-self"] => ToEnvelope(DescribeToken(token)),
            ["v1", "sys", "mounts", var mount, "tune"] when HasMount(mount) => ToSysEnvelope(SecretEngine.DescribeMount()),
            ["v1", var mount, "data", var id] when http.Request.Query["version"].ToString() is "" or "0" or "1" => ToEnvelope(
                await secrets.ReadAsync(mount, id)
            ),
            _ => throw VaultRefusal.NotFound,
        };
        return new VaultAnswer(StatusCodes.Status200OK, data);

        bool HasMount(string mount) => allRecords.All(VaultSecret.Kind).Any(secret => secret.Mount == mount);
    }

    private static string LoggedPathOf(string[] route)
    {
        // Some of Vault's older auth routes have a token after the fourth segment. It must not be logged.
        var path = string.Join('/', route is [_, "auth", ..] ? route.Take(4) : route);
        return string.Concat(path.EnumerateRunes().Take(600));
    }

    private static JsonObject DescribeToken(VaultToken token) =>
        new()
        {
            ["display_name"] = token.Name,
            ["entity_id"] = token.UserId,
            ["ttl"] = 0,
            ["renewable"] = false,
            ["type"] = "service",
            ["policies"] = new JsonArray("default"),
        };

    // Answers sys/health. Unusable keys are reported as "sealed", which Vault's clients and load balancers understand.
    private static VaultAnswer DescribeHealth(IQueryCollection query, bool isSealed)
    {
        var status = isSealed ? StatusOf(query["sealedcode"], StatusCodes.Status503ServiceUnavailable) : StatusOf(query["activecode"], StatusCodes.Status200OK);
        var state = new JsonObject
        {
            ["initialized"] = true,
            ["sealed"] = isSealed,
            ["standby"] = false,
            ["version"] = "1.15.0",
        };

        // HTTP allows no body with the status 204.
        return new VaultAnswer(status, status == StatusCodes.Status204NoContent ? null : state);
    }

    // Parses the status code that the client has asked for, if any.
    private static int StatusOf(string? wanted, int defaultStatus)
    {
        if (wanted is null)
        {
            return defaultStatus;
        }

        var isNumber = int.TryParse(wanted, NumberStyles.None, CultureInfo.InvariantCulture, out var status);
        return isNumber && status is >= 200 and < 600 and not StatusCodes.Status304NotModified
            ? status
            : throw Parameters.Invalid("sealedcode and activecode are HTTP status codes");
    }

    // The operation's name for the log: the path as in Vault's policies, without names of keys, secrets and mounts.
    private static string OperationNameOf(string[] route) =>
        route switch
        {
            ["v1", "transit", "encrypt" or "decrypt" or "rewrap" or "sign" or "verify" or "datakey" or "keys" or "export", ..] => $"transit/{route[2]}",
            ["v1", "auth", "token", "lookup-self"] => "auth/token/lookup-self",
            ["v1", "sys", "mounts", ..] => "sys/mounts",
            ["v1", _, "data", _] => "secret/data",
            _ => ServedCall.Unknown,
        };

    private static string TokenOf(IHeaderDictionary headers)
    {
        if (headers[TokenHeader].ToString() is { Length: > 0 } tokens)
        {
            return tokens.Split(',')[0];
        }

        var authorization = headers.Authorization.ToString();
        return authorization.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? authorization[Bearer.Length..] : "";
    }

    // Compares all hashes, so that the response time reveals nothing about them.
    private static VaultToken Authenticate(RecordSet all, string token)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(token));
        VaultToken? found = null;
        foreach (var stored in all.All(VaultToken.Kind))
        {
            found = CryptographicOperations.FixedTimeEquals(hash, Convert.FromHexString(stored.Hash)) ? stored : found;
        }

        return found ?? throw new VaultRefusal(StatusCodes.Status403Forbidden, "permission denied");
    }

    private static JsonObject ToEnvelope(JsonObject data, string? warning = null)
    {
        var answer = new JsonObject
        {
            ["request_id"] = Guid.NewGuid().ToString(),
            ["lease_id"] = "",
            ["renewable"] = false,
            ["lease_duration"] = 0,
            ["data"] = data,
            ["warnings"] = warning is null ? null : new JsonArray(warning),
        };
        return Members.Compact(answer);
    }

    // Answers under /v1/sys have their data twice: under "data", and at the top level, where some clients read it.
    private static JsonObject ToSysEnvelope(JsonObject data)
    {
        var answer = ToEnvelope(data.DeepClone().AsObject());
        foreach (var (name, value) in data)
        {
            answer[name] = value?.DeepClone();
        }

        return answer;
    }

    private static Task RefuseAsync(HttpContext http, ServedCall call, VaultRefusal refusal)
    {
        // Vault's errors have no names, so the log gets the status code.
        call.Error = refusal.Status.ToString(CultureInfo.InvariantCulture);
        return WriteAsync(http, refusal.Status, new JsonObject { ["errors"] = new JsonArray(refusal.Message) });
    }

    private static async Task WriteAsync(HttpContext http, int status, JsonObject? answer)
    {
        http.Response.StatusCode = status;
        if (answer is not null)
        {
            await http.Response.WriteBodyAsync("application/json", JsonText.Bytes(answer), http.RequestAborted);
        }
    }
}
