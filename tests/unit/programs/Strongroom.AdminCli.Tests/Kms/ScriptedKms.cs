using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Tests.Kms;

/// <summary>A deployment whose endpoint gives prepared answers, and remembers the requests.</summary>
internal sealed class ScriptedKms : IAsyncDisposable
{
    /// <summary>The answer that refuses a request because of the rate limit.</summary>
    public const string Throttled = """{"__type": "ThrottlingException"}""";

    private readonly TemporaryDirectory _folder = new();
    private readonly ConcurrentQueue<string> _answers = [];
    private readonly ConcurrentQueue<string> _requests = [];
    private ScriptedServer? _server;

    public string Folder => _folder.Path;

    /// <summary>The operation and the input of each request of the last command, one in each line.</summary>
    public string Requests => string.Join('\n', _requests);

    /// <summary>The region for which the last request was signed.</summary>
    public string Region { get; private set; } = "";

    public async Task<Printed> RunAsync(string line, params string[] answers)
    {
        if (_server is null)
        {
            _server = await ScriptedServer.StartAsync(AnswerAsync);
            new EndpointSetup(new Layout(Folder), TimeProvider.System).CreateIfMissing(IPAddress.Loopback, _server.Url.Port, plainHttp: true);
        }

        _requests.Clear();
        _answers.Clear();
        Array.ForEach(answers, _answers.Enqueue);
        return await Printed.RunAsync(Folder, line);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var input = await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted);
        _requests.Enqueue($"{context.Request.Headers["X-Amz-Target"].ToString().Split('.')[^1]} {input!.ToJsonString()}");
        Region = context.Request.Headers.Authorization.ToString().Split('/')[2];
        var answer = _answers.TryDequeue(out var prepared) ? prepared : "{}";
        context.Response.StatusCode = answer == Throttled ? StatusCodes.Status400BadRequest : StatusCodes.Status200OK;
        await context.Response.WriteAsync(answer, context.RequestAborted);
    }
}
