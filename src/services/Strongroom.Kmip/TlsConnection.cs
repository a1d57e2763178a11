using System.Buffers;
using System.Net.Sockets;
using Strongroom.Tls;

namespace Strongroom.Kmip;

/// <summary>TLS on a socket, through libssl, which clears its copy of the plaintext. Only one call can run at a time.</summary>
internal sealed class TlsConnection(Socket socket, TlsContext context) : IDisposable
{
    private const int MaxRecord = 16 * 1024;

    private readonly TlsSession _session = new(context);
    private readonly byte[] _received = new byte[4096];
    private readonly ArrayBufferWriter<byte> _unsent = new();

    /// <summary>False for a load balancer that only checks the port.</summary>
    public bool HasReceived { get; private set; }

    /// <returns>The client's certificate in DER.</returns>
    /// <exception cref="IOException">The handshake has failed.</exception>
    public async Task<byte[]> AcceptAsync(CancellationToken cancel)
    {
        while (!_session.Accept())
        {
            await SendThenReceiveAsync(cancel);
        }

        return _session.UncheckedClientCertificates()[0];
    }

    /// <exception cref="IOException">The connection ends first.</exception>
    public async Task FillAsync(Memory<byte> buffer, CancellationToken cancel)
    {
        while (!buffer.IsEmpty)
        {
            if (_session.Read(buffer.Span) is { } length)
            {
                buffer = length > 0 ? buffer[length..] : throw new EndOfStreamException();
            }
            else
            {
                await SendThenReceiveAsync(cancel);
            }
        }
    }

    public async Task WriteAsync(ReadOnlyMemory<byte> data, CancellationToken cancel)
    {
        for (var at = 0; at < data.Length; at += MaxRecord)
        {
            _session.Write(data.Span[at..Math.Min(data.Length, at + MaxRecord)]);
            await FlushAsync(cancel);
        }
    }

    /// <summary>Sends the last alert, and reads until the client closes. Closing with unread data would reset the connection and lose the alert.</summary>
    public async Task CloseAsync(CancellationToken cancel)
    {
        _session.Close();
        await FlushAsync(cancel);
        socket.Shutdown(SocketShutdown.Send);
        while (await socket.ReceiveAsync(_received, cancel) > 0) { }
    }

    public void Dispose() => _session.Dispose();

    private async Task SendThenReceiveAsync(CancellationToken cancel)
    {
        await FlushAsync(cancel);
        var length = await socket.ReceiveAsync(_received, cancel);
        if (length == 0)
        {
            throw new EndOfStreamException();
        }

        _session.Receive(new ReadOnlySequence<byte>(_received, 0, length));
        HasReceived = true;
    }

    private async Task FlushAsync(CancellationToken cancel)
    {
        _unsent.ResetWrittenCount();
        _session.Send(_unsent);
        var rest = _unsent.WrittenMemory;
        while (!rest.IsEmpty)
        {
            rest = rest[await socket.SendAsync(rest, cancel)..];
        }
    }
}
