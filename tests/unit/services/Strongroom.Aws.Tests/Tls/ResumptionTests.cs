using System.Diagnostics;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Tests.Tls;

public sealed class ResumptionTests
{
    // Connects twice, and prints "New" or "Reused" for each handshake.
    private const string Client = """
        cd "$(mktemp -d)" && trap 'rm -r "$PWD"' EXIT || exit
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=client -keyout key -out certificate 2>/dev/null
        for connection in first second; do
            printf 'GET / HTTP/1.0\r\n\r\n' |
                openssl s_client "$@" -ign_eof -cert certificate -key key -sess_out "$connection" $([ -s first ] && echo -sess_in first) 2>&1 |
                grep -aoE '^(New|Reused)|200 OK' | sort
        done
        """;

    [Theory]
    [InlineData("-tls1_2", 1, false, "Reused")]
    [InlineData("-tls1_3", 1, false, "Reused")]
    [InlineData("-tls1_2", 0, false, "New")]
    [InlineData("-tls1_3", 0, false, "New")]
    [InlineData("-tls1_2", 1, true, "New")]
    [InlineData("-tls1_3", 1, true, "New")]
    public async Task Session_resumes_unless_its_ticket_key_is_old_or_clients_need_certificates(string version, int keyHours, bool checksClients, string second)
    {
        await using var server = await HttpsServer.StartAsync(
            certificate => new TlsServer(certificate, checksClients ? _ => null : null) { ContextLifetime = TimeSpan.FromHours(keyHours) },
            _ => Task.CompletedTask
        );
        using var client = Process.Start(
            new ProcessStartInfo("sh", ["-c", Client, "sh", "-connect", $"127.0.0.1:{server.Port}", version]) { RedirectStandardOutput = true }
        )!;

        Assert.Equal($"200 OK\nNew\n200 OK\n{second}\n", await client.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken));
    }
}
