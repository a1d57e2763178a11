using System.Net;
using System.Net.Sockets;
using Strongroom.Tls;

namespace Strongroom.HsmHost.Transport;

/// <summary>
/// An application's connection. It begins with TLS, where libssl reads and writes the socket itself, and can move to a <see cref="LocalSocket"/>.
/// One read and one write can run at the same time.
/// </summary>
internal sealed class ClientSocket : IDisposable
{
    private const int RecordSize = 16 << 10;
    private const int TcpCork = 3; // tcp(7)

    private readonly Socket _tcp;
    private readonly TlsSession _tls;
    private readonly SocketWait _wait;
    private readonly CancellationTokenSource _closed = new();
    private volatile LocalSocket? _local;
    private Carrier _carrier;
    private int _partialRecordLength;
    private long _waitingSince = long.MaxValue;

    public ClientSocket(Socket socket, TlsContext context, bool asksForCertificate)
    {
        socket.Blocking = false;
        var descriptor = (int)socket.SafeHandle.DangerousGetHandle();
        _tcp = socket;
        Address = (IPEndPoint)socket.RemoteEndPoint!;
        Closed = _closed.Token;
        _tls = new TlsSession(context, descriptor, asksForCertificate);
        _wait = new SocketWait(descriptor);
    }

    private enum Carrier
    {
        Tls,
        TlsForOneWrite,
        Local,
    }

    public IPEndPoint Address { get; }

    /// <summary>See <see cref="LocalSocket.PlaceOf"/>. Throws after the move.</summary>
    public string? Place => LocalSocket.PlaceOf(_tcp, Address);

    public bool IsLocal => _carrier == Carrier.Local;

    /// <summary>When the current <see cref="WaitAsync"/> began, as <see cref="Environment.TickCount64"/>. The maximum value if there is none.</summary>
    public long WaitingSince => Volatile.Read(ref _waitingSince);

    /// <summary>Cancelled when the client has closed the connection, or after <see cref="Abort"/>.</summary>
    public CancellationToken Closed { get; }

    /// <summary>Does the handshake. Returns the client's certificates in DER, which the caller must check.</summary>
    /// <exception cref="IOException">The handshake has failed.</exception>
    public async Task<byte[][]> AcceptAsync()
    {
        do
        {
            if (!await WaitAsync())
            {
                throw new IOException("the HSM ended the handshake");
            }
        } while (!_tls.Accept());
        return _tls.UncheckedClientCertificates();
    }

    /// <summary>Connects to the client's Unix socket, but keeps using TLS. Call this at most once.</summary>
    public bool TryConnectLocally(ReadOnlySpan<byte> name, ReadOnlySpan<byte> secret) => (_local = LocalSocket.Connect(name, secret)) is not null;

    /// <summary>Moves to the Unix socket after the next write. Nothing may be read until that write ends.</summary>
    public bool TryMoveAfterWrite()
    {
        if (_local is null || _carrier != Carrier.Tls)
        {
            return false;
        }

        _carrier = Carrier.TlsForOneWrite;
        return true;
    }

    /// <summary>Waits until <see cref="Read"/> may find data. Returns false if the input has ended.</summary>
    /// <inheritdoc cref="SocketWait.WaitForInputAsync" path="/param"/>
    public async ValueTask<bool> WaitAsync(bool mayPoll = false)
    {
        Volatile.Write(ref _waitingSince, Environment.TickCount64);
        if (IsLocal)
        {
            await _wait.WaitForInputAsync(mayPoll);
        }
        else if (!_tls.HasReadAhead)
        {
            await (_tls.NeedsRoom ? _wait.WaitForRoomAsync() : _wait.WaitForInputAsync(mayPoll));
        }
        else if (!SocketThreads.MayStayWith(_wait))
        {
            // A client that never stops sending must not keep a thread that others need.
            await Task.Yield();
        }

        Volatile.Write(ref _waitingSince, long.MaxValue);
        return !_wait.IsInputEnded;
    }

    /// <summary>Reads what has arrived, until the buffer has <paramref name="limit"/> bytes.</summary>
    public void Read(CleanBuffer buffer, int limit)
    {
        bool hasMore;
        do
        {
            var room = buffer.GetSpan();
            room = room[..Math.Min(room.Length, limit - buffer.Length)];
            var length = IsLocal ? _local!.Read(room) : _tls.Read(room);
            hasMore = IsLocal ? length == room.Length : MayHaveMoreRecords(length ?? 0);
            buffer.Advance(length ?? 0);
            if (length == 0) // 0 is the end of the connection. Null means that nothing has arrived.
            {
                _wait.EndInput();
                _ = _closed.CancelAsync();
            }
        } while (hasMore && buffer.Length < limit);
    }

    /// <exception cref="TimeoutException">The client reads too slowly. The connection is aborted.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async ValueTask WriteAsync(CleanBuffer buffer, TimeSpan within)
    {
        var sent = 0;
        if (TryWrite(buffer, ref sent))
        {
            return;
        }

        using var deadline = new CancellationTokenSource(within);
        try
        {
            do
            {
                await _wait.WaitForRoomAsync().WaitAsync(deadline.Token);
            } while (!TryWrite(buffer, ref sent));
        }
        catch (OperationCanceledException)
        {
            if (!IsLocal)
            {
                // Make the kernel drop the unsent replies when the socket closes. Unix sockets have no such option.
                _tcp.LingerState = new(enable: true, seconds: 0);
            }

            Abort();
            throw new TimeoutException("it does not read its replies");
        }
    }

    /// <summary>Cancels <see cref="Closed"/> if the client has hung up. For times when nothing is read.</summary>
    public void CheckForClose()
    {
        if (_wait.HasHungUp())
        {
            _ = _closed.CancelAsync();
        }
    }

    /// <summary>Stops reading requests. Replies can still be written.</summary>
    public void EndInput() => _wait.EndInput();

    /// <summary>Ends the connection in both directions.</summary>
    public void Abort()
    {
        ShutDown(_tcp);
        ShutDown(_local?.Socket);
        _ = _closed.CancelAsync();
        _wait.EndInput();
    }

    /// <summary>Releases everything except the TCP socket, which the caller closes afterwards.</summary>
    public void Dispose()
    {
        _wait.Dispose();
        _tls.Dispose();
        _closed.Dispose();
        _local?.Dispose();
        if (!IsLocal)
        {
            // Discard unread data. Otherwise closing resets the connection, and the client may lose the last replies.
            _ = _tcp.Receive(stackalloc byte[4 * RecordSize], SocketFlags.None, out _);
        }
    }

    private static void ShutDown(Socket? socket)
    {
        try
        {
            socket?.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client has reset the connection, or this TCP socket was closed after the move to the Unix socket.
        }
    }

    // Whether more TLS records are likely to follow a read of this length. libssl often reads only one record at a time.
    // Only the last record of a batch is short, so a full record suggests that the batch continues.
    private bool MayHaveMoreRecords(int length)
    {
        var partialLength = (_partialRecordLength + length) % RecordSize;
        var hasReadAhead = _tls.HasReadAhead;
        _partialRecordLength = hasReadAhead ? partialLength : 0;
        return hasReadAhead || (length > 0 && partialLength == 0);
    }

    // Returns false if the socket is full. After the last write over TLS, switches to the Unix socket.
    private bool TryWrite(CleanBuffer buffer, ref int sent)
    {
        var isDone = IsLocal ? _local!.Write(buffer.Written.Span, ref sent) : TryWriteRecords(buffer);
        if (isDone && _carrier == Carrier.TlsForOneWrite)
        {
            _carrier = Carrier.Local;
            _wait.MoveTo(_local!.Descriptor);
            _tls.Dispose();
            _tcp.Dispose();
        }

        return isDone;
    }

    // libssl sends each record separately. TCP_CORK joins the records, so that the client is woken only once.
    private bool TryWriteRecords(CleanBuffer buffer)
    {
        if (buffer.Length <= RecordSize)
        {
            return _tls.Write(buffer.Written.Span);
        }

        _tcp.SetRawSocketOption((int)ProtocolType.Tcp, TcpCork, [1, 0, 0, 0]);
        var isDone = _tls.Write(buffer.Written.Span);
        _tcp.SetRawSocketOption((int)ProtocolType.Tcp, TcpCork, [0, 0, 0, 0]);
        return isDone;
    }
}
