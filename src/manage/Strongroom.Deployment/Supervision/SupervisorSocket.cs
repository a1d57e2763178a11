using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment.Supervision;

/// <summary>
/// supervisor.sock, and servers.sock of <c>strongroom serve</c>. Each connection carries one request. Only the user who runs Strongroom can connect.
/// </summary>
internal sealed class SupervisorSocket : IDisposable
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Func<SupervisorVerb, CancellationToken, Task<ChildReport[]>> _answer;
    private readonly ILogger _log;
    private readonly string _path;

    public SupervisorSocket(string path, Func<SupervisorVerb, CancellationToken, Task<ChildReport[]>> answer, ILogger log)
    {
        (_path, _answer, _log) = (path, answer, log);
        // A killed process has left this socket. No other process uses it, because there is only one supervisor, which starts only one process for the servers.
        File.Delete(path);
        _listener.Bind(new UnixDomainSocketEndPoint(path));
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        _listener.Listen(16);
    }

    public async Task ServeAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                using var connection = await _listener.AcceptAsync(stop);
                using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
                deadline.CancelAfter(AnswerWithin);
                var verb = new byte[1];
                if (await connection.ReceiveAsync(verb, deadline.Token) == 1)
                {
                    var answer = await _answer((SupervisorVerb)verb[0], deadline.Token);
                    await connection.SendAsync(JsonSerializer.SerializeToUtf8Bytes(answer, DeploymentJson.Default.ChildReportArray), deadline.Token);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // Whatever goes wrong with one request, the next one is answered.
            catch (Exception error)
#pragma warning restore CA1031
            {
                _log.RequestFailed(error.Message);

                // If no connection can be accepted, for example because too many files are open, the loop must pause before it tries again.
                await Task.Delay(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Sends a request to the supervisor of a DIR. Null if none answers.</summary>
    public static Task<ChildReport[]?> AskAsync(Layout layout, SupervisorVerb verb, CancellationToken cancel) =>
        AskAsync(layout.SupervisorSocket, verb, cancel);

    /// <summary>Sends a request to the process that listens on a socket. Null if none answers.</summary>
    public static async Task<ChildReport[]?> AskAsync(string path, SupervisorVerb verb, CancellationToken cancel)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), deadline.Token);
            await socket.SendAsync(new[] { (byte)verb }, deadline.Token);
            using var stream = new NetworkStream(socket);
            return await JsonSerializer.DeserializeAsync(stream, DeploymentJson.Default.ChildReportArray, deadline.Token);
        }
        catch (Exception error)
            when (error is SocketException or IOException or JsonException || (error is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return null;
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        File.Delete(_path);
    }
}
