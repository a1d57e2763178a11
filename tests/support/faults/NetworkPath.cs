using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Strongroom.Faults;

/// <summary>A TCP path to a server, on which answers are lost and connections end when a test says so.</summary>
internal sealed class NetworkPath : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closed = new();
    private readonly TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<Connection, Task> _connections = new();
    private readonly IPEndPoint _server;
    private readonly IPAddress? _from;
    private readonly TlsInspection? _inspection;
    private readonly Task _accepting;

    // Set by the test, read for each new connection.
    private volatile bool _isSilent;

    /// <param name="server">where the path leads</param>
    /// <param name="from">the address that the server sees; 127.0.0.1 if none is given</param>
    /// <param name="inspection">reads what passes inside of TLS</param>
    public NetworkPath(IPEndPoint server, IPAddress? from = null, TlsInspection? inspection = null)
    {
        (_server, _from, _inspection) = (server, from, inspection);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>Where clients connect to.</summary>
    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>Completes when the first answer was lost.</summary>
    public Task Lost => _lost.Task;

    /// <summary>From now on requests arrive, and answers don't.</summary>
    /// <param name="alsoOnNewConnections">as with a server that has fallen silent; otherwise new connections work, as with one that is only slow</param>
    public void LoseAnswers(bool alsoOnNewConnections)
    {
        _isSilent = alsoOnNewConnections;
        foreach (var connection in _connections.Keys)
        {
            connection.IsSilent = true;
        }
    }

    /// <summary>Ends all connections. New ones work.</summary>
    public void Cut()
    {
        _isSilent = false;
        foreach (var connection in _connections.Keys)
        {
            connection.End.Cancel();
        }
    }

    /// <summary>Ends all connections. There will be no new ones.</summary>
    public async Task CloseAsync()
    {
        _listener.Stop();
        await _closed.CancelAsync();
        await _accepting;
        Cut();
        await Task.WhenAll(_connections.Values);
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _listener.Dispose();
        _closed.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var connection = new Connection(await _listener.AcceptTcpClientAsync(_closed.Token), _isSilent);
                _connections[connection] = ServeAsync(connection);
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or SocketException or ObjectDisposedException or InvalidOperationException) { }
    }

    private async Task ServeAsync(Connection connection)
    {
        using var client = connection.Client;
        using var server = new TcpClient(new IPEndPoint(_from ?? IPAddress.Any, 0)) { NoDelay = true };
        var end = connection.End.Token;
        try
        {
            client.NoDelay = true;
            await server.ConnectAsync(_server, end);
            (Stream near, Stream far) = _inspection is null
                ? (client.GetStream(), server.GetStream())
                : await _inspection.OpenAsync(client.GetStream(), server.GetStream(), end);
            await using (near)
            await using (far)
            {
                await await Task.WhenAny(CopyAsync(near, far, () => false, end), CopyAsync(far, near, () => connection.IsSilent, end));
            }
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException) { }
    }

    private async Task CopyAsync(Stream from, Stream to, Func<bool> isLost, CancellationToken end)
    {
        var buffer = new byte[1 << 16];
        while (await from.ReadAsync(buffer, end) is > 0 and var length)
        {
            if (isLost())
            {
                _lost.TrySetResult();
                continue;
            }

            _inspection?.Record(buffer.AsSpan(0, length));
            await to.WriteAsync(buffer.AsMemory(0, length), end);
        }
    }

    private sealed class Connection(TcpClient client, bool isSilent)
    {
        // Set by the test, read by the task that copies.
        public volatile bool IsSilent = isSilent;

        public TcpClient Client => client;

        public CancellationTokenSource End { get; } = new();
    }
}
