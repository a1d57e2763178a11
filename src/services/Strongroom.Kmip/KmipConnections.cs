using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Tls;

namespace Strongroom.Kmip;

/// <summary>Serves connections. The handshake fails for a certificate that no client has, so strangers never reach the parser.</summary>
internal sealed class KmipConnections(ServedCertificate certificate, IKmipService service, KmipMessages messages, CallCounters calls, ILogger log)
{
    /// <summary>Leaves room for handshakes when the maximum number of clients is connected.</summary>
    public const int MaxSockets = MaxConnections + 1024;

    private const int MaxConnections = 4096;
    private const int MaxFromOneAddress = 1024;
    private const int MaxSocketsOfOneAddress = MaxFromOneAddress + 256;
    private const long MillisecondsBetweenLogs = 1000;

    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10),
        TransferWithin = TimeSpan.FromSeconds(30),
        Linger = TimeSpan.FromSeconds(1);

    // A connection is added only after its handshake, so strangers can't make the server close the connections of clients.
    private readonly OpenConnections _authenticated = new(MaxConnections, MaxFromOneAddress);

    // The open sockets of each address. Guarded by itself.
    private readonly Dictionary<string, int> _open = [];
    private long _nextLog;

    /// <summary>Null if no peer can be a load balancer.</summary>
    public ListedProxies? Proxies { get; init; }

    public async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        // The thread that accepts connections must not serve one.
        await Task.Yield();
        if (await FindClientAsync(socket) is not { } address)
        {
            return;
        }

        try
        {
            if (Count(address, +1) > MaxSocketsOfOneAddress)
            {
                Refuse(address, $"it has {MaxSocketsOfOneAddress} connections already");
                return;
            }

            // Databases keep idle connections for days, so only TCP ends those of dead clients.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 60);
            socket.NoDelay = true;
            await service.RequireServingAsync(stop);
            await ServeAsync(socket, address, stop);
        }
        catch (AwsException unavailable)
        {
            Refuse(address, unavailable.Message);
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException)
        {
            // The client has disconnected or is too slow.
        }
        finally
        {
            Count(address, -1);
        }
    }

    private async Task<string?> FindClientAsync(Socket socket)
    {
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: false);
            var peer = (IPEndPoint)socket.RemoteEndPoint!;
            return (Proxies is null ? peer : await Proxies.FindClientAsync(peer, stream))?.Address.ToString();
        }
        catch (Exception ended) when (ended is IOException or SocketException)
        {
            return null;
        }
    }

    private async Task ServeAsync(Socket socket, string address, CancellationToken stop)
    {
        string? cause = null;
        var served = certificate.Current;
        using var context = new TlsContext(
            served.TargetCertificate,
            served.IntermediateCertificates,
            new() { AllowsTls12 = true, AcceptsClient = sent => (cause = service.RefuseCertificate(KmipPeer.FingerprintOf(sent[0]))) is null }
        );
        using var connection = new TlsConnection(socket, context);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        KmipPeer? peer = null;
        try
        {
            deadline.CancelAfter(HandshakeWithin);
            peer = new KmipPeer(KmipPeer.FingerprintOf(await connection.AcceptAsync(deadline.Token)), address);
            using var admitted = _authenticated.Admit(() => EndReading(socket), address);
            if (admitted is null)
            {
                Refuse(address, "the limit of connections is reached, and none is idle");
            }

            while (admitted is not null && await AnswerAsync(connection, admitted, peer, deadline) && !peer.IsRefused) { }
        }
        catch (IOException) when (connection.HasReceived)
        {
            if (peer is null)
            {
                Refuse(address, cause ?? "TLS failed. The client needs TLS 1.2 or 1.3, its own certificate, and the endpoint's CA");
            }
        }
        finally
        {
            peer?.Dispose();
        }

        deadline.CancelAfter(Linger);
        await connection.CloseAsync(deadline.Token);
    }

    // The connection's pending read returns, and it then closes as if the client had left.
    private static void EndReading(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Receive);
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // The connection has already ended.
        }
    }

    // Returns false if the connection was replaced, or if the end of the message is unknown. No further message can be read then.
    private async Task<bool> AnswerAsync(TlsConnection connection, OpenConnections.Connection admitted, KmipPeer peer, CancellationTokenSource deadline)
    {
        var head = new byte[TtlvCodec.HeadSize];
        deadline.CancelAfter(Timeout.Infinite);
        await connection.FillAsync(head.AsMemory(0, 1), deadline.Token);
        if (!admitted.BeginRequest())
        {
            return false;
        }

        deadline.CancelAfter(TransferWithin);
        await connection.FillAsync(head.AsMemory(1), deadline.Token);
        var size = SizeOf(head);
        using var buffers = new KmipBatch();
        var request = buffers.NewSecret(size ?? head.Length);
        head.CopyTo(request, 0);
        await connection.FillAsync(request.AsMemory(head.Length), deadline.Token);
        deadline.CancelAfter(Timeout.Infinite);
        var response = buffers.Own(await messages.AnswerAsync(request, peer, deadline.Token));
        deadline.CancelAfter(TransferWithin);
        await connection.WriteAsync(response, deadline.Token);
        admitted.EndRequest();
        return size is not null;
    }

    private static int? SizeOf(byte[] head)
    {
        try
        {
            return TtlvCodec.SizeOfRequest(head);
        }
        catch (AwsException)
        {
            return null;
        }
    }

    private int Count(string address, int change)
    {
        lock (_open)
        {
            _open.Remove(address, out var count);
            return count + change == 0 ? 0 : _open[address] = count + change;
        }
    }

    /// <summary>Gets refused connections. The KMS logs all requests.</summary>
    public Aws.Logging.CallLog? Calls { get; init; }

    // Strangers must not fill the disk, so the metrics have every refusal, but the log has only one a second.
    private void Refuse(string address, string cause)
    {
        var call = new ServedCall("kmip")
        {
            Error = nameof(Reason.AuthenticationNotSuccessful),
            Message = cause,
            Origin = new(address, IsSecure: true, ""),
        };
        calls.Count(call, isOwnFault: false);
        _ = Calls?.WriteAsync(call); // It throws nothing for a refused call.
        if (Environment.TickCount64 >= Volatile.Read(ref _nextLog))
        {
            Volatile.Write(ref _nextLog, Environment.TickCount64 + MillisecondsBetweenLogs);
            log.Refused(address, cause);
        }
    }
}
