using System.Diagnostics;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Tests.Tls;

public sealed class FailedHandshakeTests
{
    private const string IsStrictHost = "STRONGROOM_TEST_STRICT_HOST";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_failure_is_counted_and_the_reason_is_logged_once_a_second()
    {
        const int Attempts = 20;
        await using var server = await HttpsServer.StartAsync(false, _ => Task.CompletedTask);
        var began = Stopwatch.GetTimestamp();
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            await using var network = await server.ConnectWithoutTlsAsync();
            CipherSuitesPolicy old = new([TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA]);
            await Assert.ThrowsAsync<AuthenticationException>(() => server.HandshakeAsync(network, SslProtocols.None, old));
        }

        // A load balancer's check of the port is not a failure.
        await (await server.ConnectWithoutTlsAsync()).DisposeAsync();
        await Waiting.UntilAsync(() => server.EndedConnections == Attempts + 1);

        Assert.Contains(new("strongroom_handshakes_failed_total{server=\"test\"}", Attempts), server.Load.Read());
        var lines = server.Lines.Count(line => line.EndsWith("TLS handshake failed: no shared cipher", StringComparison.Ordinal));
        Assert.InRange(lines, 1, 2 + Stopwatch.GetElapsedTime(began).TotalSeconds);
    }

    [Fact]
    public async Task Log_says_why_a_client_certificate_is_refused()
    {
        await using var server = await HttpsServer.StartAsync(certificate => new TlsServer(certificate, _ => "it is unknown"), _ => Task.CompletedTask);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=b", key, HashAlgorithmName.SHA256).CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        await using var client = new SslStream(await server.ConnectWithoutTlsAsync(), false, (_, shown, _, _) => shown is not null);

        _ = await Record.ExceptionAsync(() => client.AuthenticateAsClientAsync(new() { TargetHost = "a", ClientCertificates = [own] }, Cancel));

        await Waiting.UntilAsync(() => server.Lines.Any(line => line.EndsWith("TLS handshake failed: it is unknown", StringComparison.Ordinal)));
    }

    // libssl reads its configuration once, so this test runs itself in a second process.
    [Fact]
    [SystemTest(Needs.Processes)]
    public async Task Server_keeps_the_minimum_version_of_the_host()
    {
        if (Environment.GetEnvironmentVariable(IsStrictHost) is not null)
        {
            await using var server = await HttpsServer.StartAsync(false, _ => Task.CompletedTask);
            await using var network = await server.ConnectWithoutTlsAsync();

            // A ClientHello of TLS 1.2 with one cipher and no extensions. A client in this process would obey the host too.
            await network.WriteAsync(Convert.FromHexString($"160301002D010000290303{new string('0', 64)}000002C02B0100"), Cancel);
            await Waiting.UntilAsync(() => server.Lines.Any(line => line.Contains("TLS handshake failed", StringComparison.Ordinal)));
            Assert.Contains(server.Lines, line => line.EndsWith("unsupported protocol", StringComparison.Ordinal));
            return;
        }

        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(folder["strict.cnf"], "openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\nMinProtocol=TLSv1.3\n", Cancel);
        var program = Path.Combine(AppContext.BaseDirectory, GetType().Assembly.GetName().Name!);
        using var child = Process.Start(
            new ProcessStartInfo(program, ["-method", $"*.{nameof(Server_keeps_the_minimum_version_of_the_host)}"])
            {
                Environment = { ["OPENSSL_CONF"] = folder["strict.cnf"], [IsStrictHost] = "1" },
                RedirectStandardOutput = true,
            }
        )!;
        Assert.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", await child.StandardOutput.ReadToEndAsync(Cancel), StringComparison.Ordinal);
    }
}
