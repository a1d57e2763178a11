using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.HsmHost.Metrics;

/// <summary>
/// Serves GET /metrics on the HSM's address, port 9223, in the text format of Prometheus (version 0.0.4). It serves from the HSM's start
/// on, even while the HSM is sealed. Everybody who can reach the port can read the metrics, so they contain no names of users or keys.
/// It reads only the request line and answers once for each connection, so the process with the keys needs no web server.
/// </summary>
internal sealed class MetricsListener : IAsyncDisposable
{
    private const int MaxRequestLength = 8192;
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RequestWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(1);

    private readonly Func<CancellationToken, Task<string>> _read;
    private readonly OpenConnections _open;
    private readonly Socket _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _serving;

    /// <param name="open">Limits the connections. A connection is idle until its request has arrived.</param>
    /// <param name="read">Returns the text, see <see cref="Strongroom.Metrics.MetricsText"/>.</param>
    /// <exception cref="IOException">The HSM can't listen on the address.</exception>
    public MetricsListener(IPEndPoint endPoint, OpenConnections open, Func<CancellationToken, Task<string>> read, ILogger logger)
    {
        _open = open;
        _read = read;
        var acceptsIPv4Too = endPoint.Address.Equals(IPAddress.IPv6Any);
        _listener = TcpPort.Listen(endPoint, acceptsIPv4Too ? socket => socket.DualMode = true : null);
        _serving = Task.Run(() => AcceptLoop.ServeAsync(_listener.AcceptAsync, AnswerAsync, int.MaxValue, LogFailure, _stopping.Token));

        // Slow clients and those that disconnect are not worth a line in the log.
        void LogFailure(Exception failure)
        {
            if (failure is not (OperationCanceledException or IOException { InnerException: SocketException }))
            {
                Log.ConnectionClosed(logger, endPoint.ToString(), failure.Message);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving.WaitAsync(StopWithin).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stopping.Dispose();
    }

    // Reads an HTTP request's headers, and returns its first line. Returns "" if they are incomplete or too long.
    private static async Task<string> ReadRequestLineAsync(Stream stream, CancellationToken cancel)
    {
        var request = new byte[MaxRequestLength];
        var length = 0;
        while (length < request.Length)
        {
            var received = await stream.ReadAsync(request.AsMemory(length), cancel);
            if (received == 0)
            {
                break;
            }

            length += received;
            if (request.IndexOf("\n\r\n"u8) >= 0 || request.IndexOf("\n\n"u8) >= 0)
            {
                return Encoding.Latin1.GetString(request, 0, request.AsSpan().IndexOfAny("\r\n"u8));
            }
        }

        return "";
    }

    private async Task AnswerAsync(Socket connection, CancellationToken stopping)
    {
        using var admitted = _open.Admit(OpenConnections.EndReading(connection));
        if (admitted is null)
        {
            return;
        }

        await using var stream = new NetworkStream(connection);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        deadline.CancelAfter(RequestWithin);
        var line = await ReadRequestLineAsync(stream, deadline.Token);
        if (!admitted.BeginRequest())
        {
            return;
        }

        deadline.CancelAfter(AnswerWithin);
        var (status, body) = line.Split(' ') switch
        {
            ["GET", var target, "HTTP/1.0" or "HTTP/1.1"] when target.Split('?')[0] == "/metrics" => ("200 OK", await _read(deadline.Token)),
            [_, _, "HTTP/1.0" or "HTTP/1.1"] => ("404 Not Found", ""),
            _ => ("400 Bad Request", ""),
        };
        var headers = $"Content-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\nConnection: close";
        await stream.WriteAsync(Encoding.UTF8.GetBytes($"HTTP/1.1 {status}\r\n{headers}\r\n\r\n{body}"), deadline.Token);
    }
}
