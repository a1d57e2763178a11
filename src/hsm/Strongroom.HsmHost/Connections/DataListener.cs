using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Protocol;
using Strongroom.Tls;

namespace Strongroom.HsmHost.Connections;

/// <summary>Port 2223. It uses TLS 1.3 with the certificate that the customer's CA signed.</summary>
internal sealed class DataListener : IAsyncDisposable
{
    private static readonly TimeSpan WaitAfterAbort = TimeSpan.FromSeconds(1);

    private readonly ServingHsm _hsm;
    private readonly ILogger _logger;
    private readonly TimeProvider _clock;
    private readonly Socket _listener;
    private readonly ClientTrust _clients;
    private readonly Admission _admission;
    private readonly LogThrottle _failedHandshakes = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _aborting = new();
    private readonly Task _serving;

    // Replaced after a renewal. The old context is finalized when its last connection has ended.
    private volatile Presented _presented;

    /// <param name="certificate">The cluster's certificate, with its private key in libcrypto.</param>
    /// <param name="chain">The intermediate certificates of the customer's CA, if there are any.</param>
    /// <exception cref="IOException">The HSM can't listen on the address.</exception>
    public DataListener(
        IPEndPoint endPoint,
        X509Certificate2 certificate,
        X509Certificate2Collection chain,
        ServingHsm hsm,
        ILoggerFactory loggers,
        TimeProvider clock
    )
    {
        _hsm = hsm;
        _logger = loggers.CreateLogger("Strongroom.Data");
        _clock = clock;
        _presented = new(certificate, chain, hsm.Module.Mode);
        _listener = TcpPort.Listen(endPoint, EnableKeepAlive);
        _clients = new ClientTrust(hsm.Module, clock);
        _admission = new Admission(hsm.Limits, hsm.Counters, _logger);
        _serving = Task.Run(() =>
            AcceptLoop.ServeAsync(
                _listener.AcceptAsync,
                ServeAsync,
                maxConnections: int.MaxValue, // Admission refuses at once, so that the client can try another HSM.
                failure => Log.ConnectionClosed(_logger, endPoint.ToString(), failure.Message),
                _stopping.Token
            )
        );
        Log.Listening(_logger, endPoint.ToString(), certificate.Subject, Convert.ToHexStringLower(SHA256.HashData(_presented.Key)));
    }

    /// <summary>Presents a new certificate to new connections. Open connections are not affected.</summary>
    public void Present(X509Certificate2 certificate, X509Certificate2Collection chain) => _presented = new(certificate, chain, _hsm.Module.Mode);

    /// <summary>Stops listening. Accepts no new connections or requests, and waits for the running requests, up to the time limit.</summary>
    public ValueTask DisposeAsync() => StopAsync(extraTime: default);

    /// <summary>Like <see cref="DisposeAsync"/>, with extra time. Requests that still run then are aborted.</summary>
    public async ValueTask StopAsync(TimeSpan extraTime)
    {
        _clients.Dispose();
        await _stopping.CancelAsync();
        _listener.Dispose();
        await _serving.WaitAsync(_hsm.Limits.StopWithin + extraTime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _aborting.CancelAsync();
        await _serving.WaitAsync(WaitAfterAbort).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
        _aborting.Dispose();
    }

    private async Task ServeAsync(Socket accepted, CancellationToken stopping)
    {
        using var place = _admission.Admit(accepted);
        if (place is null)
        {
            return;
        }

        var certificate = _presented;
        using var socket = new ClientSocket(accepted, certificate.Tls, _clients.AsksForCertificate);
        place.Socket = socket;
        await using var endInputAtStop = stopping.Register(socket.EndInput);
        await using var atAbort = _aborting.Token.Register(socket.Abort);
        if (await ShakeHandsAsync(socket, certificate) is not { } client)
        {
            return;
        }

        await using var connection = new DataConnection(socket, client, _hsm, _clock, _logger, stopping);
        place.CompleteHandshake(connection);
        _clients.Add(connection);
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            _clients.Remove(connection);
        }
    }

    private async Task<ClientIdentity?> ShakeHandsAsync(ClientSocket socket, Presented presented)
    {
        using var deadline = new CancellationTokenSource(_hsm.Limits.HandshakeWithin);
        await using var atDeadline = deadline.Token.Register(socket.Abort);
        try
        {
            return _clients.Identify(await socket.AcceptAsync(), presented.Key);
        }
        catch (IOException e) when (e is TlsException || deadline.IsCancellationRequested)
        {
            _hsm.Counters.CountFailedHandshake();
            if (_failedHandshakes.TryPass())
            {
                Log.HandshakeFailed(_logger, socket.Address.ToString(), deadline.IsCancellationRequested ? "no handshake within the deadline" : e.Message);
            }
        }
        catch (IOException e)
        {
            // Not counted as a failure, because load balancers check the port by connecting and disconnecting.
            Log.ConnectionEnded(_logger, socket.Address.ToString(), e.Message);
        }

        return null;
    }

    private void EnableKeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)_hsm.Limits.KeepAliveAfter.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, (int)_hsm.Limits.KeepAliveInterval.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 4);
    }

    private sealed class Presented(X509Certificate2 certificate, X509Certificate2Collection chain, ClusterMode mode)
    {
        // Created by the first handshake. If libssl refuses the certificate, the HSM must stay up, so that it can get another one.
        public TlsContext Tls => field ??= new(certificate, chain, new() { Protocol = ProtocolLimits.Alpn, OffersOnlyApproved = mode == ClusterMode.Fips });

        public byte[] Key { get; } = certificate.PublicKey.ExportSubjectPublicKeyInfo();
    }
}
