using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Logging;

namespace Strongroom.Aws.Serving;

/// <summary>Wraps a server: counts and logs its calls, and tells load balancers at <see cref="HealthPath"/> whether it works.</summary>
/// <param name="health">null as a result: the server can do its work</param>
/// <param name="answer">all other requests</param>
public sealed class WatchedServer(string api, CallCounters calls, CachedCheck<Trouble?> health, Func<HttpContext, ServedCall, Task> answer)
{
    public const string HealthPath = "/healthz";

    private static readonly TimeSpan HealthCacheLifetime = TimeSpan.FromSeconds(0.5);

    /// <summary>Gets each call before its answer leaves. Null: calls are not logged.</summary>
    public CallLog? Log { get; init; }

    /// <summary>Wraps a health check in a cache, because load balancers call it often.</summary>
    public static CachedCheck<Trouble?> CacheHealthCheck(Func<CancellationToken, Task<Trouble?>> find, TimeProvider time) =>
        new(find, HealthCacheLifetime, new Trouble("the server does not find out in time whether it can do its work"), time);

    public async Task AnswerAsync(HttpContext http)
    {
        if (IsHealthCheck(http.Request))
        {
            await WriteHealthAsync(http, await health.GetResultAsync());
            return;
        }

        var call = new ServedCall(api) { Log = Log };
        try
        {
            if (Log is not null)
            {
                http.Response.OnStarting(() => LogAsync(http, call));
            }

            await answer(http, call);
        }
        finally
        {
            calls.Count(call, http);

            // OnStarting has not logged the call if the client left before the answer began.
            await LogAsync(http, call);
        }
    }

    private Task LogAsync(HttpContext http, ServedCall call)
    {
        var isFinished = call.IsLogged && call.Place is null; // Place is room in the log that is still reserved.
        if (Log is null || isFinished)
        {
            return Task.CompletedTask;
        }

        call.Origin = CallOrigin.Of(http, call.Origin.Region);
        call.AccessKeyId = LoggedCaller.KeyIdIn(http.Request.Headers.Authorization.ToString());
        return Log.WriteAsync(call);
    }

    /// <summary>Answers a health check with 200 or 503. The text is only for people.</summary>
    public static async Task WriteHealthAsync(HttpContext http, Trouble? trouble)
    {
        var text = Encoding.UTF8.GetBytes($"{trouble?.Reason ?? "ok"}\n");
        http.Response.StatusCode = trouble is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.ContentLength = text.Length;
        http.Response.Headers.CacheControl = "no-store";
        if (!HttpMethods.IsHead(http.Request.Method))
        {
            await http.Response.Body.WriteAsync(text, http.RequestAborted);
        }
    }

    // A signed request is not a health check: an S3 client may be asking for a bucket that has this name.
    private static bool IsHealthCheck(HttpRequest request) =>
        request.Path.Value == HealthPath
        && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && request.Headers.Authorization.Count == 0
        && !request.Headers.ContainsKey(JsonProtocol.TargetHeader);
}
