using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Tests.Tls;

/// <summary>The web server with TLS on loopback. It is its own logger.</summary>
internal sealed class HttpsServer : IAsyncDisposable, ILoggerFactory, ILogger
{
    private readonly X509Certificate2 _certificate;
    private readonly WebApplication _application;
    private int _ended;

    private HttpsServer(Func<Func<SslStreamCertificateContext>, TlsServer> createTls, RequestDelegate answer, int maxConnections)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _certificate = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        var chain = SslStreamCertificateContext.Create(_certificate, null, offline: true);
        var tls = createTls(() => chain);
        Load = new("test", maxConnections);
        _application = WebServer.Create(new IPEndPoint(IPAddress.Loopback, 0), tls, answer, this, null, CountAsync, Load);
    }

    public int Port => new Uri(_application.Urls.Single()).Port;

    public int EndedConnections => Volatile.Read(ref _ended);

    public ListenerLoad Load { get; }

    public string CertificatePem => _certificate.ExportCertificatePem();

    public ConcurrentQueue<string> Errors { get; } = [];

    public ConcurrentQueue<string> Lines { get; } = [];

    /// <param name="isBusy">Whether the server acts as if other work always waited for a thread.</param>
    public static Task<HttpsServer> StartAsync(bool isBusy, RequestDelegate answer) =>
        StartAsync(certificate => new TlsServer(certificate) { ShouldYield = () => isBusy }, answer);

    public static async Task<HttpsServer> StartAsync(
        Func<Func<SslStreamCertificateContext>, TlsServer> createTls,
        RequestDelegate answer,
        int maxConnections = RequestLimits.Connections
    )
    {
        var server = new HttpsServer(createTls, answer, maxConnections);
        await server._application.StartAsync();
        return server;
    }

    public async Task<NetworkStream> ConnectWithoutTlsAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, Port);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public async Task<SslStream> ConnectAsync(SslProtocols version = SslProtocols.None) => await HandshakeAsync(await ConnectWithoutTlsAsync(), version);

    public async Task<SslStream> HandshakeAsync(Stream network, SslProtocols version, CipherSuitesPolicy? ciphers = null)
    {
        var client = new SslStream(network, leaveInnerStreamOpen: false, (_, certificate, _, _) => _certificate.Equals(certificate));
        await client.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "a",
                EnabledSslProtocols = version,
                CipherSuitesPolicy = ciphers,
            }
        );
        return client;
    }

    public Task StopAsync() => _application.StopAsync();

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        _certificate.Dispose();
    }

    void IDisposable.Dispose() { }

    void ILoggerFactory.AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    ILogger ILoggerFactory.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    // Warnings without an exception are about a slow machine.
    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        Lines.Enqueue(formatter(state, exception));
        if (logLevel >= (exception is null ? LogLevel.Error : LogLevel.Warning))
        {
            Errors.Enqueue($"{formatter(state, exception)} {exception}");
        }
    }

    private async Task CountAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        await next(connection);
        Interlocked.Increment(ref _ended);
    }
}
