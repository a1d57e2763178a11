using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Strongroom.Files;

namespace Strongroom.AuditReceivers;

/// <summary>
/// Sends events as syslog messages (RFC 5424) over TLS (RFC 5425). The facility is 13 (log audit), the message's id is the operation, and
/// the text is a JSON object.
/// Syslog has no acknowledgements. If a connection breaks, messages that were already sent may be lost, so the whole batch is sent again.
/// The receiver can detect missing and repeated events by the events' numbers.
/// </summary>
internal sealed class SyslogReceiver(DnsEndPoint to, string? caFile) : IReceiver
{
    private const int Facility = 13;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RefusesWithin = TimeSpan.FromSeconds(1);

    private SslStream? _stream;

    public async Task<Rejection?> SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel)
    {
        var bytes = new MemoryStream();
        foreach (var item in items)
        {
            var message = Encoding.UTF8.GetBytes(Message(item.Shorten()));
            bytes.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{message.Length} "))); // Octet counting, RFC 5425 section 4.3.
            bytes.Write(message);
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            var stream = await ConnectAsync(cancel);
            deadline.CancelAfter(MaxWait);
            await stream.WriteAsync(bytes.GetBuffer().AsMemory(0, (int)bytes.Length), deadline.Token);
            await stream.FlushAsync(deadline.Token);
            return null;
        }
        catch (Exception e)
            when (e is IOException or SocketException or AuthenticationException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            await DisposeAsync();
            throw new IOException(
                e is OperationCanceledException ? $"no answer within {MaxWait.TotalSeconds:f0} s" : e.InnerException?.Message ?? e.Message,
                e
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stream is { } stream)
        {
            _stream = null;
            await stream.DisposeAsync();
        }
    }

    /// <summary>Returns a message without its length.</summary>
    private static string Message(ForwardedMessage item) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"<{(Facility * 8) + (int)item.Severity}>1 {item.Time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.ffffffZ} {item.Source} strongroom {item.Reboot} {item.Operation} - {item.Json}"
        );

    // Syslog receivers never send data. So if a read completes, the connection has ended. This is detected before the next batch is
    // written.
    private async Task<SslStream> ConnectAsync(CancellationToken cancel)
    {
        if (_stream is { } known && _gone is { IsCompleted: false })
        {
            return known;
        }

        await DisposeAsync();
        var stream = _stream = await new Outgoing { ReadTls = () => ReceiverTrust.Options(caFile) }.ConnectTlsAsync(to, cancel);
        _gone = stream.ReadAsync(new byte[1], CancellationToken.None).AsTask();

        // With TLS 1.3 or a proxy, a refusal arrives after the handshake. Until then, writes succeed and are lost.
        await _gone.WaitAsync(RefusesWithin, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        if (_gone.IsCompleted)
        {
            throw new IOException(
                "it closed the connection after the TLS handshake. Check that it does not require a client certificate, and that any proxy reaches its backend"
            );
        }

        return stream;
    }

    private Task? _gone;
}
