using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// supervisor.sock, and servers.sock of <c>strongroom serve</c>. Each connection carries one request. Only the user who runs Strongroom can connect.
/// </summary>
public sealed class SupervisorSocket(string path, Func<SupervisorVerb, CancellationToken, Task<ChildReport[]>> answer, ILogger log) : IDisposable
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    // `strongroom status` must answer within five seconds.
    private static readonly TimeSpan ReportWithin = TimeSpan.FromSeconds(3.5);
    private readonly string _startId = ResourceName.Generate();

    // No other process serves this path: there is only one supervisor, and it starts only one process for the servers.
    private readonly UnixSocketServer _server = new(path, backlog: 16);

    public Task ServeAsync(CancellationToken stop) => _server.ServeAsync(AnswerAsync, maxConnections: 16, error => log.RequestFailed(error.Message), stop);

    /// <summary>Sends a request to the supervisor of a DIR. Null if none answers.</summary>
    public static Task<ChildReport[]?> AskAsync(Layout layout, SupervisorVerb verb, CancellationToken cancel) =>
        AskAsync(layout.SupervisorSocket, verb, cancel);

    /// <summary>Sends a request to the process that listens on a socket. Null if none answers.</summary>
    public static async Task<ChildReport[]?> AskAsync(string path, SupervisorVerb verb, CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(verb == SupervisorVerb.Report ? ReportWithin : AnswerWithin, cancel);
        try
        {
            var json = await UnixSocketClient.AskAsync(path, [(byte)verb], deadline.Token);
            return JsonSerializer.Deserialize(json, ChildJson.Default.ChildReportArray);
        }
        catch (Exception error) when (error is SocketException or IOException or JsonException)
        {
            return null;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null; // The deadline has passed.
        }
    }

    public void Dispose() => _server.Dispose();

    private async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        using var deadline = new AnswerDeadline(AnswerWithin, stop);
        var verb = new byte[1];
        if (await connection.ReceiveAsync(verb, deadline.Token) == 1)
        {
            var version = InstalledPrograms.Version;
            ChildReport WithSender(ChildReport child) => child with { SenderVersion = version, SenderStart = _startId };
            var reports = Array.ConvertAll(await answer((SupervisorVerb)verb[0], deadline.Token), WithSender);
            await connection.SendAsync(JsonSerializer.SerializeToUtf8Bytes(reports, ChildJson.Default.ChildReportArray), deadline.Token);
        }
    }
}
