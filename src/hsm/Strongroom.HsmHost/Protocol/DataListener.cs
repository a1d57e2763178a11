using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Port 2223. It uses Kestrel's raw connections with TLS 1.3, and the certificate that the customer's CA signed.</summary>
internal sealed class DataListener : IAsyncDisposable
{
    private readonly WebApplication _application;
    private readonly CancellationTokenSource _stopping;
    private readonly PresentedCertificate _presented;
    private readonly ClientTrust _clients;
    private readonly ConnectionLimits _limits;

    private DataListener(
        WebApplication application,
        CancellationTokenSource stopping,
        PresentedCertificate presented,
        ClientTrust clients,
        ConnectionLimits limits
    )
    {
        _application = application;
        _stopping = stopping;
        _presented = presented;
        _clients = clients;
        _limits = limits;
    }

    /// <summary>Starts to serve.</summary>
    /// <param name="endPoint">The HSM's own address.</param>
    /// <param name="certificate">The cluster's certificate, with its private key in libcrypto.</param>
    /// <param name="chain">The intermediate certificates of the customer's CA, if there are any.</param>
    /// <param name="clock">The clock for time limits.</param>
    /// <exception cref="IOException">The HSM can't listen on the address.</exception>
    public static async Task<DataListener> StartAsync(
        IPEndPoint endPoint,
        X509Certificate2 certificate,
        X509Certificate2Collection chain,
        ServingHsm hsm,
        ILoggerFactory loggers,
        TimeProvider clock
    )
    {
        var logger = loggers.CreateLogger("Strongroom.Data");
        var stopping = new CancellationTokenSource();
        var limits = hsm.Limits;
        var admission = new Admission(limits, hsm.Counters, logger);
        var presented = new PresentedCertificate { Tls = Tls(certificate, chain) };

        var clients = new ClientTrust(hsm.Module, clock);
        var handshakes = new TlsConnections(() => presented.Tls, clients, limits.HandshakeWithin, logger);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder.WebHost.UseKestrelCore();
        builder.Services.Configure<SocketTransportOptions>(options =>
        {
            // Serve requests on the thread that read them. This avoids a switch to the thread pool for each request.
            options.UnsafePreferInlineScheduling = true;
            options.NoDelay = true;

            // Disable Kestrel's zero-byte reads, which would cost a system call for each batch. In return, each idle connection needs a
            // block of 4 KiB.
            options.WaitForDataBeforeAllocatingBuffer = false;
            options.Backlog = 1024;

            // Limit how much Kestrel reads ahead. The default is 1 MiB for each connection.
            options.MaxReadBufferSize = limits.SmallFrame;
            options.CreateBoundListenSocket = address => Bind(address, limits);
        });
        builder.WebHost.ConfigureKestrel(options =>
        {
            options.AddServerHeader = false;
            options.Listen(endPoint, listen =>
            {
                listen.Protocols = HttpProtocols.None;
                listen.Use(next => connection => admission.AdmitAsync(connection, next));
                listen.Use(next => connection => handshakes.ServeAsync(connection, next));
                listen.Run(async connection =>
                {
                    connection.Features.Get<Admission.Place>()?.Opened();
                    await using var served = new DataConnection(connection, hsm, clock, logger, stopping.Token);
                    clients.Add(served);
                    try
                    {
                        await served.RunAsync();
                    }
                    finally
                    {
                        clients.Remove(served);
                    }
                });
            });
        });

        var application = builder.Build();
        await application.StartAsync();
        Log.Listening(
            logger,
            endPoint.ToString(),
            certificate.Subject,
            Convert.ToHexStringLower(SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo()))
        );
        return new DataListener(application, stopping, presented, clients, limits);
    }

    /// <summary>Presents a new certificate to new connections. Open connections are not affected.</summary>
    public void Present(X509Certificate2 certificate, X509Certificate2Collection chain) => _presented.Tls = Tls(certificate, chain);

    /// <summary>Stops listening. Accepts no new connections or requests, and waits for the running requests, up to the time limit.</summary>
    public ValueTask DisposeAsync() => StopAsync(extraTime: default);

    /// <summary>Disposes the listener, and gives the running requests more time than usual.</summary>
    public async ValueTask StopAsync(TimeSpan extraTime)
    {
        _clients.Dispose();
        await _stopping.CancelAsync();
        using var deadline = new CancellationTokenSource(_limits.StopWithin + extraTime);
        await _application.StopAsync(deadline.Token);
        await _application.DisposeAsync();
        _stopping.Dispose();
    }

    private static SslServerAuthenticationOptions Tls(X509Certificate2 certificate, X509Certificate2Collection chain) =>
        new()
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, chain, offline: true),
            ApplicationProtocols = [new SslApplicationProtocol(ProtocolLimits.Alpn)],
            ClientCertificateRequired = false,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        };

    // Accepted sockets inherit these options (Linux).
    private static Socket Bind(EndPoint endPoint, ConnectionLimits limits)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, (int)limits.KeepAliveAfter.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, (int)limits.KeepAliveInterval.TotalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 4);
        socket.Bind(endPoint);
        return socket;
    }

    // Each handshake reads it. It is replaced when the cluster's certificate is renewed.
    private sealed class PresentedCertificate
    {
        private volatile SslServerAuthenticationOptions? _tls;

        public SslServerAuthenticationOptions Tls
        {
            get => _tls!;
            set => _tls = value;
        }
    }
}
