using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.HsmHost.Protocol;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Identity;

/// <summary>Renewals over the control socket, which need no TLS connection.</summary>
[SystemTest(Needs.Processes)]
public sealed class ControlRenewalTests
{
    private static readonly WireAdminWord[] Admin = [new("admin", TestCluster.AdminPassword, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hardware_certificates_are_renewed_only_for_the_same_key_name_and_roots()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var node = cluster.Nodes[0];
        using var foreign = new TestAuthority("owner root");
        var (request, ofOther) = (Read(node, "identity.csr"), Read(cluster.Nodes[1], "identity.csr"));
        var (before, end) = (Read(node, "owner-hardware.crt"), DateTimeOffset.UtcNow.AddYears(3));
        (string Why, Func<Task> Renew)[] refused =
        [
            ("is not the one that certified this HSM", () => RenewAsync(foreign, foreign.Pem, request)),
            ("is not valid under the owner's root", () => RenewAsync(foreign, cluster.Owner.Pem, request)),
            ("is for another key", () => RenewAsync(cluster.Owner, cluster.Owner.Pem, ofOther)),
            ("has another name", () => RenewAsync(cluster.Owner, cluster.Owner.Pem, request, $"CN=HSM:{cluster.Nodes[1].Hsm}")),
        ];
        foreach (var (why, renew) in refused)
        {
            Assert.Contains(why, (await Assert.ThrowsAsync<HsmRefusedException>(renew)).Cause, StringComparison.Ordinal);
            Assert.Equal(before, Read(node, "owner-hardware.crt"));
        }

        await RenewAsync(cluster.Owner, cluster.Owner.Pem, request);

        Assert.All(["owner-hardware.crt", "manufacturer-hardware.crt", "hsm.crt", "audit/hsm.crt"], file => Assert.Equal(end.UtcDateTime.Date, EndOf(file)));
        await cluster.StopAsync(node);
        await cluster.StartAsync(node);
        await cluster.JoinAsync(await cluster.MakeAsync());

        DateTime EndOf(string file) => X509Certificate2.CreateFromPem(Read(node, file)).NotAfter.ToUniversalTime().Date;

        async Task RenewAsync(TestAuthority signer, string shownRoot, string csr, string? subject = null)
        {
            await using var control = node.Control();
            await control.RenewIdentityAsync(
                signer.Sign(csr, authority: true, to: end, subject: subject),
                cluster.Manufacturer.Sign(csr, authority: true, to: end, subject: subject),
                shownRoot,
                cluster.Manufacturer.Pem,
                Cancel
            );
        }
    }

    [Fact]
    public async Task Renewal_of_hardware_certificates_is_completed_at_the_next_start_when_it_was_interrupted()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        var request = Read(node, "identity.csr");
        var (owner, manufacturer) = (cluster.Owner.Sign(request, authority: true), cluster.Manufacturer.Sign(request, authority: true));
        var obstacle = Directory.CreateDirectory(Path.Combine(node.State, "manufacturer-hardware.crt.new"));
        await using (var control = node.Control())
        {
            await Assert.ThrowsAsync<HsmRefusedException>(() =>
                control.RenewIdentityAsync(owner, manufacturer, cluster.Owner.Pem, cluster.Manufacturer.Pem, Cancel)
            );
        }

        Assert.Equal(owner, Read(node, "owner-hardware.crt"));
        await cluster.StopAsync(node);
        obstacle.Delete();
        await cluster.StartAsync(node);

        Assert.Equal(manufacturer, Read(node, "manufacturer-hardware.crt"));
    }

    [Fact]
    public async Task Admins_replace_a_trust_anchor_when_no_client_can_connect()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var old = new ClientAuthority("old clients");
        using var next = new ClientAuthority("next clients");
        await using var control = cluster.Nodes[0].Control();
        Assert.Equal(1UL, await control.RenewTrustAnchorAsync(old.Pem, 0, Admin, Cancel));
        cluster.ClientCertificate = old.Issue();
        await using (var admin = await cluster.AdminAsync(cluster.Nodes[0]))
        {
            await admin.SetMtlsEnforcementAsync(true, Cancel);
        }

        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RenewTrustAnchorAsync(next.Pem, 1, [], Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RenewTrustAnchorAsync(next.Pem, 2, Admin, Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.RenewTrustAnchorAsync("no certificate", 1, Admin, Cancel));
        Assert.Equal(1UL, await control.RenewTrustAnchorAsync(next.Pem, 1, Admin, Cancel));

        cluster.ClientCertificate = next.Issue();
        await using var again = await cluster.AdminAsync(cluster.Nodes[0]);
        Assert.Equal(next.Pem, Assert.Single(await again.ListTrustAnchorsAsync(Cancel)).Certificates.Trim());
        Assert.True(await again.GetMtlsEnforcementAsync(Cancel));
    }

    private static string Read(TestCluster.Node node, string file) => File.ReadAllText(Path.Combine(node.State, file));
}
