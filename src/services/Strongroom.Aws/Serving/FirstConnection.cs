using System.Net;
using System.Net.Sockets;

namespace Strongroom.Aws.Serving;

/// <summary>A listening socket that waits for its first connection, but leaves it in the kernel's queue.</summary>
internal sealed class FirstConnection : IDisposable
{
    private const int Backlog = 512;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private readonly Socket _socket;

    // Written once by Dispose, read by the waiting thread.
    private volatile bool _isStopped;

    // Written once by the waiting thread. After that, the web server must close the socket.
    private volatile bool _isTaken;

    /// <exception cref="SocketException">The address is not available.</exception>
    public FirstConnection(IPEndPoint endPoint)
    {
        _socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _socket.Bind(endPoint);
            _socket.Listen(Backlog);
            EndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <summary>The address with the actual port, also if the system chose it.</summary>
    public IPEndPoint EndPoint { get; }

    /// <summary>Returns the socket when a connection is ready to be accepted. Returns null if this object was disposed before.</summary>
    public Task<Socket?> WaitAsync() => Task.Factory.StartNew(Wait, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Ends the wait. A socket that was already returned stays open.</summary>
    public void Dispose()
    {
        _isStopped = true;
        if (!_isTaken)
        {
            _socket.Dispose();
        }
    }

    // .NET can't detect a connection asynchronously without accepting it, so this method needs its own thread.
    private Socket? Wait()
    {
        try
        {
            while (!_isStopped)
            {
                if (_socket.Poll(Interval, SelectMode.SelectRead) && !_isStopped)
                {
                    _isTaken = true;
                    return _socket;
                }
            }
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // Dispose closes the socket to end the wait immediately.
        }

        return null;
    }
}
