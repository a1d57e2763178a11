using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Strongroom.Aws.Tls;

/// <summary>
/// Sends TLS records on the caller's thread, which saves the work of Kestrel's pipe and its loop. If the socket is full or fails, this and all later output
/// goes through the pipe. So the order stays, and Kestrel still handles slow and lost clients.
/// </summary>
/// <param name="pipe">Writes to the same socket. It must not have been used.</param>
internal sealed class DirectSender(Socket socket, PipeWriter pipe) : PipeWriter
{
    private const int BufferSize = 8192;

    // Null after the pipe has taken over.
    private Socket? _socket = socket;

    // Rented only while records wait for a flush.
    private byte[]? _records;
    private int _length;

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_records is not null && _records.Length - _length < Math.Max(sizeHint, 1))
        {
            Send();
        }

        if (_socket is null)
        {
            return pipe.GetMemory(sizeHint); // The pipe has taken over from the socket.
        }

        _records ??= ArrayPool<byte>.Shared.Rent(Math.Max(sizeHint, BufferSize));
        return _records.AsMemory(_length);
    }

    public override void Advance(int bytes)
    {
        if (_socket is null)
        {
            pipe.Advance(bytes);
            return;
        }

        _length += bytes;
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        Send(); // Sets _socket to null if the pipe must send the rest.
        return _socket is null ? pipe.FlushAsync(cancellationToken) : default;
    }

    public override void CancelPendingFlush() => pipe.CancelPendingFlush();

    public override void Complete(Exception? exception = null)
    {
        Send();
        pipe.Complete(exception);
    }

    // Returns how many bytes the socket has taken without waiting.
    private static int TrySend(Socket socket, ReadOnlySpan<byte> records)
    {
        try
        {
            if (socket.Blocking)
            {
                socket.Blocking = false;
            }

            return socket.Send(records, SocketFlags.None, out _);
        }
        catch (ObjectDisposedException)
        {
            return 0;
        }
    }

    // Sends the buffer. If the socket does not take all of it, _socket becomes null and the pipe takes over for good.
    private void Send()
    {
        if (_records is not { } records)
        {
            return;
        }

        var waiting = records.AsSpan(0, _length);
        _records = null;
        _length = 0;
        var sent = TrySend(_socket!, waiting);
        if (sent < waiting.Length)
        {
            _socket = null;
            pipe.Write(waiting[sent..]);
        }

        ArrayPool<byte>.Shared.Return(records);
    }
}
