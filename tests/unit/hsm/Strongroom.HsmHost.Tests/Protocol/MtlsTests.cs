using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Client certificates at the real listener: trust anchors, enforcement, and what a change does to open connections.</summary>
[SystemTest(Needs.Processes)]
public sealed class MtlsTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Enforcement_admits_only_clients_of_registered_anchors_and_disconnects_others()
    {
        using var customers = new ClientAuthority("customer");
        using var partners = new ClientAuthority("partner");
        using var strangers = new ClientAuthority("stranger");
        await using var plain = Client(null);
        await using var customer = Client(customers.Issue());
        await using var partner = Client(partners.Issue());
        await LoginAsync(plain);

        // While there is no trust anchor, no client is asked for a certificate, and nobody can switch on the enforcement.
        Assert.Empty(await plain.ListTrustAnchorsAsync(Cancel));
        Assert.Contains(
            "must be mtls",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => plain.SetMtlsEnforcementAsync(true, Cancel))).Cause,
            StringComparison.Ordinal
        );
        await Assert.ThrowsAsync<HsmRefusedException>(() => plain.RegisterTrustAnchorAsync("no certificate", Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => plain.RegisterTrustAnchorAsync(customers.Issue().TargetCertificate.ExportCertificatePem(), Cancel));
        Assert.Equal(1UL, await plain.RegisterTrustAnchorAsync(customers.Pem, Cancel));
        Assert.Equal(2UL, await plain.RegisterTrustAnchorAsync(partners.Pem, Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => plain.RegisterTrustAnchorAsync(strangers.Pem, Cancel));
        Assert.False(await plain.GetMtlsEnforcementAsync(Cancel));

        await LoginAsync(customer);
        await partner.EchoAsync(new byte[1], Cancel);
        await Assert.ThrowsAsync<HsmRefusedException>(() => plain.SetMtlsEnforcementAsync(true, Cancel));
        await customer.SetMtlsEnforcementAsync(true, Cancel);

        // Connections with a certificate continue. The open one without a certificate is closed, and no new one is accepted.
        Assert.True(await customer.GetMtlsEnforcementAsync(Cancel));
        await partner.EchoAsync(new byte[1], Cancel);
        await DisconnectedAsync(plain);
        await using (var stranger = Client(strangers.Issue()))
        {
            await RefusedAsync(stranger, "the client certificate CN=client is not from a trusted CA");
        }

        await using (var expired = Client(customers.Issue(valid: false)))
        {
            await RefusedAsync(expired, "the client certificate CN=client has expired at");
        }

        await using (var server = Client(customers.Issue(usage: "1.3.6.1.5.5.7.3.1")))
        {
            await RefusedAsync(server, "the client certificate CN=client is not for clients");
        }

        // Removing an anchor closes the connections that rely on it. The last anchor can't be removed while certificates are enforced.
        await customer.DeregisterTrustAnchorAsync(2, Cancel);
        await DisconnectedAsync(partner);
        Assert.Contains(
            "the only trust anchor",
            (await Assert.ThrowsAsync<HsmRefusedException>(() => customer.DeregisterTrustAnchorAsync(1, Cancel))).Cause,
            StringComparison.Ordinal
        );
        await customer.SetMtlsEnforcementAsync(false, Cancel);
        await using var again = Client(null);
        await again.EchoAsync(new byte[1], Cancel);
        await customer.DeregisterTrustAnchorAsync(1, Cancel);
        Assert.Empty(await again.ListTrustAnchorsAsync(Cancel));
    }

    [Fact]
    public async Task Clients_that_connected_before_the_first_anchor_are_identified_by_their_certificates_afterwards()
    {
        using var customers = new ClientAuthority("customer");
        await using var admin = Client(customers.Issue());
        await using var application = Client(customers.Issue());
        await LoginAsync(admin);
        await application.EchoAsync(new byte[1], Cancel);
        var anchor = await admin.RegisterTrustAnchorAsync(customers.Pem, Cancel);
        for (var i = 0; i < 2; i++)
        {
            await admin.SetMtlsEnforcementAsync(true, Cancel);
            await application.EchoAsync(new byte[1], Cancel);
            await using (var without = Client(null))
            {
                await RefusedAsync(without);
            }

            await admin.SetMtlsEnforcementAsync(false, Cancel);
            await application.EchoAsync(new byte[1], Cancel);
        }

        await admin.DeregisterTrustAnchorAsync(anchor, Cancel);
    }

    [Fact]
    public async Task New_connections_read_renewed_certificate_files_and_keep_the_last_usable_ones()
    {
        using var folder = new TestFolder();
        using var customers = new ClientAuthority("customer");
        using var former = new TestAuthority("former CA");
        var (ca, certificate, key) = (folder.File("ca.crt"), folder.File("client.crt"), folder.File("client.key"));
        await using var admin = Client(customers.Issue());
        await LoginAsync(admin);
        var anchor = await admin.RegisterTrustAnchorAsync(customers.Pem, Cancel);
        await admin.SetMtlsEnforcementAsync(true, Cancel);

        File.WriteAllText(ca, former.Pem);
        Save(customers.Issue(valid: false).TargetCertificate);
        await using var client = new HsmClient(
            hsm.Options with
            {
                Trust = ClusterTrust.FromFile(ca, null),
                ClientCertificate = ClientCertificateFile.Read(certificate, key),
                TriesAgain = false,
            }
        );
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => client.GetClusterInfoAsync(Cancel));
        File.WriteAllText(ca, hsm.Customer.Pem);
        var expired = await Assert.ThrowsAsync<HsmUnreachableException>(() => client.GetClusterInfoAsync(Cancel));
        Assert.Contains("CN=client expired on", expired.Message, StringComparison.Ordinal);
        Save(customers.Issue().TargetCertificate);
        await client.GetClusterInfoAsync(Cancel);

        // In the middle of the next renewal, the CA's file is empty and the certificate does not match the key.
        File.WriteAllText(ca, "");
        File.WriteAllText(certificate, customers.Issue().TargetCertificate.ExportCertificatePem());
        client.Connections.Single().GiveUp("the test needs a new connection");
        await client.GetClusterInfoAsync(Cancel);

        await admin.SetMtlsEnforcementAsync(false, Cancel);
        await admin.DeregisterTrustAnchorAsync(anchor, Cancel);

        void Save(X509Certificate2 issued)
        {
            using var pair = issued.GetECDsaPrivateKey()!;
            File.WriteAllText(certificate, issued.ExportCertificatePem());
            File.WriteAllText(key, pair.ExportPkcs8PrivateKeyPem());
        }
    }

    private HsmClient Client(SslStreamCertificateContext? certificate) => new(hsm.Options with { ClientCertificate = certificate });

    private static Task LoginAsync(HsmClient client) => client.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);

    // The HSM ends open connections in the background, so a few calls may still succeed.
    private static async Task DisconnectedAsync(HsmClient client)
    {
        for (var tries = 0; await Record.ExceptionAsync(() => RefusedAsync(client)) is not null; tries++)
        {
            Assert.True(tries < 500, "the HSM still serves the client");
            await RealTime.PassAsync(20);
        }
    }

    // A client that is refused goes on trying until it is told to stop.
    // The log has at most one line a second, so the client tries until its own line appears.
    private async Task RefusedAsync(HsmClient client, string cause)
    {
        await Waiting.UntilAsync(
            async () =>
            {
                await RefusedAsync(client);
                return hsm.Process.Log.Contains($"TLS handshake failed: {cause}", StringComparison.Ordinal);
            },
            cause
        );
        Assert.NotEqual(0, await hsm.MetricAsync("strongroom_handshakes_failed_total"));
    }

    private static async Task RefusedAsync(HsmClient client)
    {
        using var enough = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.EchoAsync(new byte[1], enough.Token));
    }
}
