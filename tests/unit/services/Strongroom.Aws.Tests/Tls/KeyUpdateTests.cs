using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using TlsContext = Strongroom.Tls.TlsContext;
using TlsSession = Strongroom.Tls.TlsSession;

namespace Strongroom.Aws.Tests.Tls;

public sealed class KeyUpdateTests
{
    // A record of TLS 1.3 adds 22 bytes, and a KeyUpdate has 5.
    private const int OneByte = 23,
        KeyUpdate = 27;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Long_connection_continues_and_renews_the_keys_of_both_directions_in_TLS_13(SslProtocols version)
    {
        const int Rounds = 35;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        using var context = new TlsContext(own, [], new() { AllowsTls12 = true, RecordsPerKey = 20 });
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(listener.LocalEndpoint, Cancel);
        var serving = Task.Factory.StartNew(() => Echo(listener, context), Cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await using var network = new CountingStream(socket);
        await using var client = new SslStream(network, false, (_, shown, _, _) => own.Equals(shown));
        await client.AuthenticateAsClientAsync(new() { TargetHost = "a", EnabledSslProtocols = version }, Cancel);
        network.Counts = default;

        var echo = new byte[1];
        for (byte round = 0; round < Rounds; round++)
        {
            await client.WriteAsync(new[] { round }, Cancel);
            await client.ReadExactlyAsync(echo, Cancel);
            Assert.Equal(round, echo[0]);
        }

        socket.Shutdown(SocketShutdown.Send);
        await serving;
        const int Expected = (Rounds * OneByte) + (3 * KeyUpdate);
        Assert.True(version == SslProtocols.Tls12 || network.Counts == (Expected, Expected), $"{network.Counts}");
    }

    // The socket blocks, so each call finishes.
    private static void Echo(TcpListener listener, TlsContext context)
    {
        using var socket = listener.AcceptSocket();
        socket.NoDelay = true;
        using var session = new TlsSession(context, (int)socket.Handle, asksForCertificate: false);
        Assert.True(session.Accept());
        for (var data = new byte[1]; session.Read(data) == 1; )
        {
            Assert.True(session.Write(data));
        }
    }

    private sealed class CountingStream(Socket socket) : NetworkStream(socket)
    {
        public (int Read, int Written) Counts { get; set; }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var length = await base.ReadAsync(buffer, cancellationToken);
            Counts = (Counts.Read + length, Counts.Written);
            return length;
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Counts = (Counts.Read, Counts.Written + buffer.Length);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
