using System.Diagnostics;
using System.Security.Authentication;
using Strongroom.EndToEnd.Tests.Durability;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.WebServers;

/// <summary>Web servers serve TLS with keys of the HSM. No handshake fails during a reload, or when the HSM is killed.</summary>
[Collection(typeof(SharedDeployment))]
[Trait("Suite", "other-programs")]
public sealed class HandshakeTests(QuickstartDeployment deployment)
{
    private const int Rounds = 25;

    [Fact]
    public async Task Every_handshake_succeeds_across_a_reload_and_costs_exactly_one_signature()
    {
        using var keys = new Pkcs11EngineKeys(deployment);
        using var nginx = new NginxServer(keys);
        var clients = Clients(nginx, keys);
        var before = deployment.Signatures();

        await Task.WhenAll(clients.Select(client => client.RunAsync(Rounds)));
        var duringReload = Task.WhenAll(clients.Select(client => Task.Run(() => client.RunAsync(Rounds))));
        nginx.Reload();
        await duringReload;
        await Task.WhenAll(clients.Select(client => client.RunAsync(Rounds)));

        AssertSucceeded(clients, 3 * Rounds, nginx);
        Assert.Equal(before + clients.Sum(client => client.Succeeded), deployment.Signatures());
    }

    [Fact]
    public async Task No_handshake_fails_when_the_HSM_is_killed_meanwhile()
    {
        using var keys = new Pkcs11EngineKeys(deployment);
        await KillHsmAsync(keys, keys.Environment["STRONGROOM_PKCS11_CONFIG"], "nginx");
    }

    [Theory]
    [InlineData("nginx")]
    [InlineData("event")]
    [InlineData("HAProxy")]
    public async Task No_handshake_through_the_cloudhsm_provider_fails_when_the_HSM_is_killed_meanwhile(string server)
    {
        using var keys = new CloudHsmProviderKeys(deployment);
        await KillHsmAsync(keys, keys.OwnSettings(), server);
    }

    private async Task KillHsmAsync(ServerKeys keys, string settings, string kind)
    {
        // On a busy machine the HSM may need longer to come back than the default ten seconds.
        SavedDeployment.Change(settings, configuration => configuration["retry_seconds"] = 40);
        using var server = WebServer.Start(kind, keys);
        var clients = Clients(server, keys);
        var killed = deployment.HsmPid();

        var underWay = Task.WhenAll(clients.Select(client => Task.Run(() => client.RunAsync(2 * Rounds))));
        Waiting.Until(() => clients.All(client => client.Succeeded > 2), "every client has had answers");
        Process.GetProcessById(killed).Kill();
        await underWay;

        // All these connections may have ended before the HSM was killed, so each client makes one more.
        await Task.WhenAll(clients.Select(client => Task.Run(() => client.RunAsync(1))));
        AssertSucceeded(clients, (2 * Rounds) + 1, server);
        Assert.NotEqual(killed, deployment.HsmPid());
        Assert.True(deployment.Signatures() > 0, "the HSM that came back has signed nothing");

        // Other tests use the KMS of this deployment.
        deployment.WaitForKms();
    }

    private static HandshakeClient[] Clients(WebServer server, ServerKeys keys) =>
        [
            .. from version in new[] { SslProtocols.Tls12, SslProtocols.Tls13 }
            from site in new[] { (Port: server.EcPort, Label: ServerKeys.Ec), (Port: server.RsaPort, Label: ServerKeys.Rsa) }
            select new HandshakeClient(site.Port, version, keys.CertificateOf(site.Label), site.Label),
        ];

    private static void AssertSucceeded(HandshakeClient[] clients, int each, WebServer server)
    {
        Assert.True(
            clients.All(client => client.Failures.Count == 0),
            string.Join('\n', clients.SelectMany(client => client.Failures)) + "\n" + server.ErrorLog
        );
        Assert.Equal(Enumerable.Repeat(each, clients.Length), clients.Select(client => client.Succeeded));
    }
}
