using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.ServiceHost.Development;

/// <summary>The paths with which tests control development mode. They also answer under the prefixes of LocalStack, Floci and moto.</summary>
internal sealed class ControlPaths(DevelopmentRun run, Func<Task> reset)
{
    private const int MaxDaysAhead = 36_500;
    private const string InitStages = """{"BOOT": true, "START": true, "READY": true, "SHUTDOWN": false}""";

    private const string Paths = "GET health, POST state/reset, POST clock?days=N, POST users/NAME, GET hsm/ca.crt, GET hsm/config.json?ca=FILE";

    public static bool IsControlPath(HttpRequest request) =>
        request.Path.Value?.Split('/') is [_, "_strongroom" or "_localstack" or "_floci" or "moto-api", ..];

    public async Task AnswerAsync(HttpContext http)
    {
        try
        {
            await RouteAsync(http);
        }
        catch (Exception wrong) when (wrong is IdentityException or RefusalException)
        {
            await RefuseAsync(http, StatusCodes.Status400BadRequest, wrong.Message);
        }
    }

    private Task RouteAsync(HttpContext http)
    {
        var request = http.Request;
        return (request.Method, request.Path.Value!.TrimEnd('/').Split('/')[2..]) switch
        {
            // Any web page can send a form to localhost.
            _ when request.Headers.Origin.Count > 0 => RefuseAsync(http, StatusCodes.Status403Forbidden, "Web pages may not use these paths."),
            ("GET" or "HEAD", ["health"]) => WriteHealthAsync(http),
            ("GET" or "HEAD", ["init", "ready"]) => WriteInitAsync(http, completed: true),
            ("GET" or "HEAD", ["init"]) => WriteInitAsync(http, JsonNode.Parse(InitStages)),
            ("POST", ["state", "reset"] or ["reset"]) => reset(),
            ("POST", ["clock"]) => MoveClockAsync(http),
            ("POST", ["users", var name]) => PutUserAsync(http, name),
            ("GET", ["hsm", "ca.crt"]) => WriteAuthorityAsync(http),
            ("GET", ["hsm", "config.json"]) => WriteAsync(
                http,
                HsmRelay.ConfigurationFor(run.Layout, request.Host, request.Query["ca"].FirstOrDefault() ?? "ca.crt")
            ),
            _ => RefuseAsync(http, StatusCodes.Status404NotFound, $"Unknown path or method. Below /_strongroom/ there are: {Paths}"),
        };
    }

    private static Task WriteInitAsync(HttpContext http, JsonNode? completed) =>
        WriteAsync(http, new JsonObject { ["completed"] = completed, ["scripts"] = new JsonArray() }, isSpaced: true);

    private async Task WriteAuthorityAsync(HttpContext http)
    {
        var file = new CustomerAuthority(run.Layout.Customer).CertificateFile;
        await http.Response.WriteAsync(await File.ReadAllTextAsync(file, http.RequestAborted), http.RequestAborted);
    }

    private static Task RefuseAsync(HttpContext http, int status, string message) => WriteAsync(http, new JsonObject { ["message"] = message }, status);

    private static Task WriteAsync(HttpContext http, JsonObject answer, int status = StatusCodes.Status200OK, bool isSpaced = false)
    {
        var body = isSpaced ? Encoding.UTF8.GetBytes(ToSpacedJson(answer)) : JsonText.Bytes(answer);
        http.Response.StatusCode = status;
        return http.Response.WriteBodyAsync("application/json", body, http.RequestAborted).AsTask();
    }

    // Scripts search LocalStack's answers as text, so the spaces must be those of Python's json.dumps.
    private static string ToSpacedJson(JsonNode node) =>
        node is JsonObject members
            ? "{" + string.Join(", ", members.Select(member => $"\"{member.Key}\": {ToSpacedJson(member.Value!)}")) + "}"
            : node.ToJsonString();

    private async Task WriteHealthAsync(HttpContext http)
    {
        var trouble = await WatchedServer.CacheHealthCheck(run.Kms.FindTroubleAsync, TimeProvider.System).GetResultAsync();
        var state = trouble is null ? "running" : "error";
        var health = new JsonObject
        {
            ["mode"] = "development",
            ["account"] = run.Values.Account,
            ["region"] = run.Values.Region,
            ["time"] = run.Clock.GetUtcNow(),
            ["services"] = new JsonObject
            {
                ["kms"] = state,
                ["cloudhsmv2"] = "running",
                ["sts"] = "running",
                ["iam"] = "running",
            },
            // LocalStack says "available" before a service's first request, and "running" after it. Scripts wait for either text.
            ["features"] = trouble is null ? new JsonObject { ["kms"] = "available", ["initScripts"] = "initialized" } : null,
            ["message"] = trouble?.Text,
        };
        var status = trouble is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        var isLocalStack = http.Request.Path.StartsWithSegments("/_localstack");
        await WriteAsync(http, Members.Compact(health), status, isSpaced: isLocalStack);
    }

    private async Task MoveClockAsync(HttpContext http)
    {
        var query = http.Request.Query;
        var isNumber = double.TryParse(query["days"], NumberStyles.Float, CultureInfo.InvariantCulture, out var days);
        var isInRange = days >= 0 && days + run.Clock.Ahead.TotalDays <= MaxDaysAhead;
        if (query.Count != 1 || !isNumber || !isInRange)
        {
            throw new RefusalException(
                "Give only the parameter days, such as ?days=30 or ?days=0.5. The clock moves only forward, and at most 100 years in total."
            );
        }

        await run.MoveClockAsync(TimeSpan.FromDays(days), http.RequestAborted);
        await WriteAsync(http, new JsonObject { ["time"] = run.Clock.GetUtcNow() });
    }

    // Creates the user if it is missing, and replaces all its permissions by the body. A repeated request returns the same access key.
    private async Task PutUserAsync(HttpContext http, string name)
    {
        if (name.Equals(EndpointFiles.Administrator, StringComparison.OrdinalIgnoreCase))
        {
            throw new RefusalException("Unknown access keys use the user admin, so it keeps its policy. Choose another name.");
        }

        var account = run.Values.Account;
        var now = TimeProvider.System.GetUtcNow();
        var policy = Encoding.UTF8.GetString(await RequestBody.ReadAsync(http.Request) ?? throw new RefusalException("The policy is too long."));
        var identities = new EndpointFiles(run.Layout).Identities;
        var user = identities
            .Change(record =>
            {
                if (!record.Users.Any(other => other.Account == account && other.Name == name))
                {
                    record = record.WithUser(account, name, now);
                }

                if (record.FindUser(account, name) is { Keys: [] } keyless)
                {
                    record = record.WithKey(keyless, UniqueId.NewAccessKey(now));
                }

                // Remove the user, which also takes it out of its groups. Then add it again without policies.
                var old = record.FindUser(account, name);
                record = record.WithoutUser(old);
                record = record with { Users = [.. record.Users, old with { Policies = [], Attached = null }] };
                return policy.Length == 0 ? record : record.WithPolicy(record.FindUser(account, name), new UserPolicy("test", policy));
            })
            .FindUser(account, name);

        var answer = new JsonObject
        {
            ["Arn"] = user.Arn,
            ["AccessKeyId"] = user.Keys[0].Id,
            ["SecretAccessKey"] = user.Keys[0].Secret,
        };
        await WriteAsync(http, answer);
    }
}
