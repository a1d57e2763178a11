using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;
using Strongroom.Files;
using Strongroom.Tls;

namespace Strongroom.Kmip;

/// <summary>Serves connections. The handshake fails for a certificate that no client has, so strangers never reach the parser.</summary>
internal sealed class KmipConnections(
    ServedCertificate certificate,
    ServedCertificate rsa,
    IKmipService service,
    KmipMessages messages,
    CallCounters calls,
    ILogger log
)
{
    /// <summary>Leaves room for connections that were replaced, but have not ended yet.</summary>
    public const int MaxSockets = MaxConnections + MaxHandshakes + 256;

    private const int MaxConnections = 4096;
    private const int MaxHandshakes = 2048;
    private const int MaxFromOneAddress = 1024;

    private static readonly TimeSpan HandshakeWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TransferWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    // Handshakes have their own limit, so strangers can't make the server close the connections of clients.
    private readonly ListenerLoad _load = calls.AddListener(
        new("kmip", MaxConnections, MaxFromOneAddress) { Handshakes = new(MaxHandshakes, MaxFromOneAddress) }
    );
    private readonly ServedContext _context = new(
        () => certificate.Current,
        new() { AllowsTls12 = true, RefuseClient = sent => service.FindCertificateRefusal(KmipPeer.FingerprintOf(sent[0])) },
        rsa.Find
    );
    private readonly LogThrottle _refusalLogLimit = new();

    /// <summary>Null if no peer can be a load balancer.</summary>
    public ListedProxies? Proxies { get; init; }

    /// <summary>Gets refused connections. The KMS logs all requests.</summary>
    public Aws.Logging.CallLog? Calls { get; init; }

    public async Task ServeAsync(Socket socket, CancellationToken stop)
    {
        // The thread that accepts connections must not serve one.
        await Task.Yield();
        if (await FindClientAsync(socket) is not { } address)
        {
            return;
        }

        // Never null: at the limit, Admit closes an older unfinished handshake, because those count as idle.
        using var handshake = _load.Handshakes!.Admit(OpenConnections.EndReading(socket), address)!;
        try
        {
            // There is no idle timeout, because databases stay idle for days. TCP keep-alive detects dead clients.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 60);
            socket.NoDelay = true;
            await service.RequireServingAsync(stop);
            await ServeAsync(socket, address, handshake, stop);
        }
        catch (AwsException unavailable)
        {
            ReportRefusal(address, unavailable.Message);
        }
        catch (Exception ended) when (ended is IOException or SocketException or OperationCanceledException)
        {
            // The client has disconnected or is too slow.
        }
    }

    // Returns the client's address, also behind a load balancer. Null if the connection must be closed.
    private async Task<string?> FindClientAsync(Socket socket)
    {
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: false);
            var peer = (IPEndPoint)socket.RemoteEndPoint!;
            var client = Proxies is null ? peer : await Proxies.FindClientAsync(peer, stream);
            return client?.Address.ToString();
        }
        catch (Exception ended) when (ended is IOException or SocketException)
        {
            return null;
        }
    }

    private async Task ServeAsync(Socket socket, string address, OpenConnections.Connection handshake, CancellationToken stop)
    {
        using var connection = new TlsConnection(socket, _context.Current);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        KmipPeer? peer = null;
        try
        {
            deadline.CancelAfter(HandshakeWithin);
            peer = new KmipPeer(KmipPeer.FingerprintOf(await connection.AcceptAsync(deadline.Token)), address);
            handshake.Dispose();
            using var admitted = _load.Connections.Admit(OpenConnections.EndReading(socket), address);
            if (admitted is null)
            {
                ReportRefusal(address, "the limit of connections is reached, and none is idle");
            }
            else
            {
                bool isOpen;
                do
                {
                    isOpen = await AnswerAsync(connection, admitted, peer, deadline);
                } while (isOpen && !peer.IsRefused);
            }
        }
        catch (IOException failed) when (connection.HasReceived) // Not for a load balancer's port check.
        {
            if (peer is null) // After the handshake, an IOException only means that the connection has ended.
            {
                _load.CountFailedHandshake();
                var cause = failed is TlsException ? failed.Message : "the client has disconnected. It may lack the endpoint's CA";
                ReportRefusal(address, $"TLS handshake failed: {cause}");
            }
        }
        finally
        {
            peer?.Dispose();
        }

        deadline.CancelAfter(Linger);
        await connection.CloseAsync(deadline.Token);
    }

    // Reads and answers one message. The wait for its first byte has no time limit.
    // Returns false if the connection must end: a newer one has displaced it, or the message's size is invalid.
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
        var size = SizeIfValid(head);
        using var buffers = new KmipBatch();
        var request = buffers.NewSecret(size ?? head.Length);
        head.CopyTo(request, 0);
        await connection.FillAsync(request.AsMemory(head.Length), deadline.Token);
        deadline.CancelAfter(Timeout.Infinite);
        var response = buffers.ClearAfterResponse(await messages.AnswerAsync(request, peer, deadline.Token));
        deadline.CancelAfter(TransferWithin);
        await connection.WriteAsync(response, deadline.Token);
        admitted.EndRequest();
        return size is not null;
    }

    private static int? SizeIfValid(byte[] head)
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

    // The metrics count every refusal. The log gets only one a second, so that strangers can't fill the disk.
    private void ReportRefusal(string address, string cause)
    {
        var call = new ServedCall("kmip")
        {
            Error = nameof(Reason.AuthenticationNotSuccessful),
            Message = cause,
            Origin = new(address, IsSecure: true, Region: ""),
        };
        calls.Count(call, isOwnFault: false);
        _ = Calls?.WriteAsync(call); // Not awaited. For a refused call, it never throws.
        if (_refusalLogLimit.TryPass())
        {
            log.Refused(address, cause);
        }
    }
}
