using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Strongroom.Faults;
using Strongroom.HsmHost.Membership;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>Reads the frames between one client and an HSM, and breaks the connection at the first attempt of each request.</summary>
internal sealed class CuttingRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _closed = new();
    private readonly ConcurrentDictionary<(Function Function, ulong Id), bool> _cuts = new();
    private readonly IPEndPoint[] _hsms;
    private readonly Cut _cut;
    private readonly Function? _only;
    private readonly Task _accepting;
    private volatile int _hsm;

    /// <param name="only">If given, only the first request of this function is cut.</param>
    public CuttingRelay(TestCluster cluster, Cut cut, Function? only)
    {
        (_hsms, _cut, _only) = (cluster.Nodes.Select(node => node.EndPoint).ToArray(), cut, only);
        Tls = new TlsInspection(cluster.KeySha256);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public TlsInspection Tls { get; }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    public IEnumerable<Function> CutFunctions => _cuts.Keys.Select(cut => cut.Function);

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _closed.Dispose();
        Tls.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_closed.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient accepted)
    {
        using var client = accepted;
        using var server = new TcpClient(new IPEndPoint(TestHsm.RandomLoopback(), 0));
        var hsm = _hsm;
        try
        {
            client.NoDelay = server.NoDelay = true;
            await server.ConnectAsync(_hsms[hsm], _closed.Token);
            var (near, far) = await Tls.OpenAsync(client.GetStream(), server.GetStream(), _closed.Token);
            await using (near)
            await using (far)
            {
                while (await PassAsync(near, far, hsm)) { }
            }
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException or AuthenticationException) { }
    }

    // Passes one request and its reply. Returns false to break the connection.
    private async Task<bool> PassAsync(Stream client, Stream server, int hsm)
    {
        var request = await ReadAsync(client);
        var head = new FrameReader().Request(request.AsMemory(Frames.PrefixSize));
        if (head.Function is Function.ListHsms or Function.ConnectLocalSocket)
        {
            var refusal = new FrameBuffer();
            new FrameWriter().Refusal(refusal, head.Id, Ckr.FunctionNotSupported, 0, 0, "the client must not bypass the relay");
            await client.WriteAsync(refusal.Written, _closed.Token);
            return true;
        }

        var cut = IsCut(head) ? _cut : Cut.Never;
        if (cut == Cut.BeforeRequest || hsm != _hsm)
        {
            return false;
        }

        await server.WriteAsync(request, _closed.Token);
        if (cut == Cut.AfterRequest)
        {
            return false;
        }

        var reply = await ReadAsync(server);
        if (cut == Cut.WithHsm)
        {
            _hsm = 1;
        }
        else if (cut == Cut.Never)
        {
            await client.WriteAsync(reply, _closed.Token);
        }

        return cut == Cut.Never;
    }

    private bool IsCut(RequestHead head)
    {
        // Each new connection can begin with these, under new ids.
        var isOnce = _only is not null || head.Function is Function.Hello or Function.Attach or Function.Echo or Function.CloseAllSessions;
        return (_only is null || _only == head.Function) && _cuts.TryAdd((head.Function, isOnce ? 0 : head.Id), true);
    }

    private async Task<byte[]> ReadAsync(Stream from)
    {
        var frame = new byte[Frames.PrefixSize];
        await from.ReadExactlyAsync(frame, _closed.Token);
        Array.Resize(ref frame, Frames.PrefixSize + BinaryPrimitives.ReadInt32BigEndian(frame));
        await from.ReadExactlyAsync(frame.AsMemory(Frames.PrefixSize), _closed.Token);
        return frame;
    }
}
