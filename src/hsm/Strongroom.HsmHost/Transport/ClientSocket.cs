using System.Net;
using System.Net.Sockets;
using Strongroom.Tls;

namespace Strongroom.HsmHost.Transport;

/// <summary>An application's TLS connection. libssl reads and writes the socket itself. One read and one write can run at the same time.</summary>
internal sealed class ClientSocket : IDisposable
{
    private const int RecordSize = 16 << 10;
    private const int TcpCork = 3; // tcp(7)

    private readonly Socket _socket;
    private readonly TlsSession _tls;
    private readonly SocketWait _wait;
    private readonly CancellationTokenSource _closed = new();

    public ClientSocket(Socket socket, TlsContext context, bool asksForCertificate)
    {
        socket.Blocking = false;
        var descriptor = (int)socket.SafeHandle.DangerousGetHandle();
        (_socket, Address, Closed) = (socket, (IPEndPoint)socket.RemoteEndPoint!, _closed.Token);
        _tls = new TlsSession(context, descriptor, asksForCertificate);
        _wait = new SocketWait(descriptor);
    }

    public IPEndPoint Address { get; }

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

    /// <summary>Waits until <see cref="Read"/> may find data. Returns false if nothing more is read.</summary>
    public async ValueTask<bool> WaitAsync()
    {
        if (!_tls.HasReadAhead)
        {
            await (_tls.NeedsRoom ? _wait.RoomAsync() : _wait.InputAsync());
        }
        else if (!SocketThreads.MayStayWith(_wait))
        {
            // A client that never stops sending must not keep a thread that others need.
            await Task.Yield();
        }

        return !_wait.IsInputEnded;
    }

    /// <summary>Decrypts what has arrived, until the buffer has <paramref name="limit"/> bytes.</summary>
    public void Read(CleanBuffer buffer, int limit)
    {
        do
        {
            var room = buffer.GetSpan();
            var length = _tls.Read(room[..Math.Min(room.Length, limit - buffer.Length)]);
            buffer.Advance(length ?? 0);
            if (length == 0)
            {
                _wait.EndInput();
                _ = _closed.CancelAsync();
            }
        } while (_tls.HasReadAhead && buffer.Length < limit);
    }

    /// <exception cref="TimeoutException">The client has not made room in time. The connection is aborted.</exception>
    /// <exception cref="IOException">The connection has ended.</exception>
    public async ValueTask WriteAsync(CleanBuffer buffer, TimeSpan within)
    {
        if (TryWrite(buffer))
        {
            return;
        }

        using var deadline = new CancellationTokenSource(within);
        try
        {
            do
            {
                await _wait.RoomAsync().WaitAsync(deadline.Token);
            } while (!TryWrite(buffer));
        }
        catch (OperationCanceledException)
        {
            // Otherwise the kernel would keep the unsent replies after the socket is closed.
            _socket.LingerState = new(enable: true, seconds: 0);
            Abort();
            throw new TimeoutException("it does not read its replies");
        }
    }

    /// <summary>Updates <see cref="Closed"/> while nothing is read.</summary>
    public void LookForClose() => _ = _wait.HasHungUp() ? _closed.CancelAsync() : null;

    /// <summary>Replies can still be written.</summary>
    public void EndInput() => _wait.EndInput();

    /// <summary>Nothing more is read or written.</summary>
    public void Abort()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The client has reset the connection.
        }

        _ = _closed.CancelAsync();
        _wait.EndInput();
    }

    /// <summary>The caller closes the socket afterwards.</summary>
    public void Dispose()
    {
        _wait.Dispose();
        _tls.Dispose();
        _closed.Dispose();

        // Closing a socket with unread data resets the connection, and the client may then lose the last replies.
        _ = _socket.Receive(stackalloc byte[4 * RecordSize], SocketFlags.None, out _);
    }

    // libssl sends each record by itself. The cork joins them, so that the client is woken once.
    private bool TryWrite(CleanBuffer buffer)
    {
        if (buffer.Length <= RecordSize)
        {
            return _tls.Write(buffer.Written.Span);
        }

        _socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpCork, [1, 0, 0, 0]);
        var isDone = _tls.Write(buffer.Written.Span);
        _socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpCork, [0, 0, 0, 0]);
        return isDone;
    }
}
