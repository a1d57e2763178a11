using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>An HTTPS server that gives the same answer to each request.</summary>
internal sealed class ScriptedPort : IAsyncDisposable
{
    private const string LengthHeader = "Content-Length: ";

    private readonly CancellationTokenSource _stop = new();
    private readonly X509Certificate2 _identity;
    private readonly TcpListener _listener;
    private readonly Task _serving;

    public ScriptedPort(IPAddress address, int port, string certificate, string key)
    {
        _identity = X509Certificate2.CreateFromPem(certificate, key);
        _listener = new(address, port);
        _listener.Start();
        _serving = Task.Run(ServeAsync, CancellationToken.None);
    }

    public (int Status, string Body) Answer { get; set; } = (200, "");

    public ConcurrentQueue<(string? Path, string Body)> Requests { get; } = new();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _identity.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            using var caller = await _listener.AcceptTcpClientAsync(_stop.Token);
            try
            {
                await AnswerAsync(caller, _stop.Token);
            }
            catch (Exception failed) when (failed is IOException or AuthenticationException or InvalidOperationException)
            {
                // The caller has only checked that the port is open.
            }
        }
    }

    private async Task AnswerAsync(TcpClient caller, CancellationToken cancel)
    {
        await using var tls = new SslStream(caller.GetStream());
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = _identity }, cancel);
        using var reader = new StreamReader(tls, leaveOpen: true);
        var path = (await reader.ReadLineAsync(cancel))?.Split(' ')[1];
        var length = 0;
        while (await reader.ReadLineAsync(cancel) is { Length: > 0 } line)
        {
            if (line.StartsWith(LengthHeader, StringComparison.Ordinal))
            {
                length = int.Parse(line.AsSpan(LengthHeader.Length), CultureInfo.InvariantCulture);
            }
        }

        var content = new char[length];
        if (length > 0)
        {
            await reader.ReadBlockAsync(content.AsMemory(), cancel);
        }

        Requests.Enqueue((path, new string(content)));
        var (status, body) = Answer;
        var reply = $"HTTP/1.1 {status} Scripted\r\nConnection: close\r\n{LengthHeader}{body.Length}\r\n\r\n{body}";
        await tls.WriteAsync(Encoding.ASCII.GetBytes(reply).AsMemory(), cancel);
    }
}
