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
/// Syslog has no acknowledgements. If a connection breaks, messages that were already sent may be lost, so the last batches are sent again.
/// The receiver can detect missing and repeated events by the events' numbers.
/// </summary>
internal sealed class SyslogReceiver(DnsEndPoint to, string? caFile) : IReceiver
{
    private const int Facility = 13;

    // More than the buffers of a TCP connection hold by default.
    private const int MaxRecentBytes = 16 << 20;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RefusalWindow = TimeSpan.FromSeconds(1);

    // A record counts as read if its connection stays open for this long.
    private static readonly TimeSpan ConfirmationDelay = TimeSpan.FromSeconds(8);

    // The batches that don't count as read yet, oldest first.
    private readonly Queue<(long Written, byte[] Bytes)> _unconfirmed = new();

    private SslStream? _stream;

    // The result is the timestamp at which the connection has ended.
    private Task<long>? _connectionEnd;

    public bool MustRepeat => _unconfirmed.Count > 0 && (_connectionEnd is null || _connectionEnd.IsCompleted);

    public async Task<Rejection?> SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel)
    {
        var bytes = new MemoryStream();
        foreach (var item in items)
        {
            var message = Encoding.UTF8.GetBytes(FormatRfc5424(item.Shorten()));
            bytes.Write(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{message.Length} "))); // Octet counting, RFC 5425 section 4.3.
            bytes.Write(message);
        }

        await CloseOnFailureAsync(DeliverAsync(bytes.ToArray(), cancel), cancel);
        return null;
    }

    public Task ProbeAsync(CancellationToken cancel) => CloseOnFailureAsync(ConnectAsync(cancel), cancel);

    private async Task CloseOnFailureAsync(Task exchange, CancellationToken cancel)
    {
        try
        {
            await exchange;
        }
        catch (Exception e)
            when (e is IOException or SocketException or AuthenticationException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            await DisposeAsync();
            var cause = ConnectionFault.Describe(e);
            throw new IOException(e is OperationCanceledException ? $"no answer within {MaxWait.TotalSeconds:f0} s" : cause, e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stream is { } stream)
        {
            _stream = null;
            _connectionEnd = null;
            await stream.DisposeAsync();
        }
    }

    // The fields are <PRIORITY>VERSION TIMESTAMP HOSTNAME APP-NAME PROCID MSGID STRUCTURED-DATA MSG.
    private static string FormatRfc5424(ForwardedMessage item) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"<{(Facility * 8) + (int)item.Severity}>1 {item.Time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.ffffffZ} {item.Source} strongroom {item.Reboot} {item.Operation} - {item.Json}"
        );

    // Returns the timestamp at which the connection ended. Syslog receivers send no data.
    private static async Task<long> ReadToEndAsync(Stream stream)
    {
        await stream.CopyToAsync(Stream.Null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return TimeProvider.System.GetTimestamp();
    }

    private async Task DeliverAsync(byte[] bytes, CancellationToken cancel)
    {
        if (_connectionEnd is { IsCompleted: true })
        {
            var closedAt = await _connectionEnd;
            DropConfirmed(closedAt);
            await DisposeAsync();
            if (MustRepeat)
            {
                throw new IOException("it closed the connection, and may not have read the last records");
            }
        }

        if (MustRepeat) // An earlier call lost the connection.
        {
            await RepeatUnconfirmedAsync(cancel);
        }

        if (bytes.Length == 0)
        {
            return;
        }

        if (_stream is null)
        {
            await ConnectAsync(cancel);
        }

        await WriteAsync(bytes, cancel);
        var now = TimeProvider.System.GetTimestamp();
        _unconfirmed.Enqueue((now, bytes));
        DropConfirmed(now);
    }

    // Forgets batches older than ConfirmationDelay, which count as read. Also forgets the oldest if the queue is full.
    private void DropConfirmed(long now)
    {
        var size = _unconfirmed.Sum(batch => batch.Bytes.Length);
        bool CountsAsRead(long writtenAt) => TimeProvider.System.GetElapsedTime(writtenAt, now) > ConfirmationDelay;
        while (_unconfirmed.TryPeek(out var oldest) && (size > MaxRecentBytes || CountsAsRead(oldest.Written)))
        {
            size -= _unconfirmed.Dequeue().Bytes.Length;
        }
    }

    private async Task WriteAsync(byte[] bytes, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(MaxWait);
        await _stream!.WriteAsync(bytes, deadline.Token);
        await _stream.FlushAsync(deadline.Token);
    }

    private async Task RepeatUnconfirmedAsync(CancellationToken cancel)
    {
        await ConnectAsync(cancel);
        foreach (var (_, batch) in _unconfirmed)
        {
            await WriteAsync(batch, cancel);
        }

        // Syslog has no acknowledgements. A batch counts as read if the connection then stays open long enough.
        await RequireOpenAsync(ConfirmationDelay, cancel);
        _unconfirmed.Clear();
    }

    private async Task ConnectAsync(CancellationToken cancel)
    {
        _stream = await new Outgoing { ReadTls = () => ReceiverTrust.Options(caFile) }.ConnectTlsAsync(to, cancel);
        _connectionEnd = ReadToEndAsync(_stream);
        await RequireOpenAsync(RefusalWindow, cancel);
    }

    // Throws if the connection closes within the period. With TLS 1.3 or a proxy, a refusal arrives only after the
    // handshake. Writes before the refusal seem to succeed, but are lost.
    private async Task RequireOpenAsync(TimeSpan period, CancellationToken cancel)
    {
        Task ended = _connectionEnd!;
        await ended.WaitAsync(period, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        if (ended.IsCompleted)
        {
            throw new IOException(
                "it closed the connection after the TLS handshake. Check that it does not require a client certificate, that any proxy reaches its backend, and that it keeps idle connections for 10 s"
            );
        }
    }
}
