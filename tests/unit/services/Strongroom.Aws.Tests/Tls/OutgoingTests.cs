using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Strongroom.Files;

namespace Strongroom.Aws.Tests.Tls;

public sealed class OutgoingTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_new_connection_reads_the_certificates_again()
    {
        await using var server = await HttpsServer.StartAsync(false, _ => Task.CompletedTask);
        var trusted = "";
        var outgoing = new Outgoing
        {
            ConnectWithin = Waiting.Limit,
            ReadTls = () => new() { CertificateChainPolicy = PrivateCa.Policy(trusted) },
            Redirect = _ => new("localhost", server.Port),
        };
        using var http = new HttpClient(outgoing.CreateHandler()) { DefaultRequestHeaders = { ConnectionClose = true } };
        foreach (var isTrusted in new[] { false, true, false })
        {
            trusted = isTrusted ? server.CertificatePem : "";
            var failed = await Record.ExceptionAsync(() => http.GetStringAsync(new Uri("https://a/"), Cancel));
            Assert.True(isTrusted ? failed is null : failed?.InnerException is AuthenticationException, failed?.ToString());
        }
    }

    [Fact]
    public async Task Silent_server_ends_the_handshake_at_the_time_limit()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var place = new DnsEndPoint("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port);

        var failed = await Assert.ThrowsAsync<SocketException>(() => new Outgoing { ConnectWithin = TimeSpan.FromSeconds(0.1) }.ConnectTlsAsync(place, Cancel));

        Assert.Equal(SocketError.TimedOut, failed.SocketErrorCode);
    }
}
