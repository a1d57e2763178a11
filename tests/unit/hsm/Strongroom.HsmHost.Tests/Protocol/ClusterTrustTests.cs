using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class ClusterTrustTests
{
    private const string Renewal = ". On an HSM's machine, `strongroom certificate list` shows how to renew it";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void Certificate_needs_a_whole_chain_and_a_configured_key()
    {
        using var root = new TestAuthority("root");
        using var issuing = new TestAuthority("issuing", issuer: root);
        using var server = issuing.IssueServer(IPAddress.Loopback);
        X509Certificate2Collection chain = [X509Certificate2.CreateFromPem(issuing.Pem), X509Certificate2.CreateFromPem(root.Pem)];
        var key = Convert.ToHexStringLower(SHA256.HashData(server.PublicKey.ExportSubjectPublicKeyInfo()));

        Assert.Null(new ClusterTrust(chain, null).FindRefusal(server));
        Assert.Null(new ClusterTrust(chain, key.ToUpperInvariant()).FindRefusal(server));
        Assert.Null(new ClusterTrust(chain, "a", key.ToUpperInvariant()).IgnoringDates().FindRefusal(server));
        Assert.EndsWith($"key SHA-256 {key}, configured a", new ClusterTrust(chain, "a").IgnoringDates().FindRefusal(server), StringComparison.Ordinal);
        Assert.EndsWith($"key SHA-256 {key}, configured a and b", new ClusterTrust(chain, "a", "b").FindRefusal(server), StringComparison.Ordinal);
        Assert.Equal("the server presented no certificate", new ClusterTrust(chain, null).FindRefusal(null));
        var rootless = TestHsm.Trust(issuing, key).IgnoringDates().FindRefusal(server);
        Assert.StartsWith("its certificate (CN=server) is not valid under the customer CA: ", rootless, StringComparison.Ordinal);
        Assert.DoesNotContain(Renewal, rootless, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => new ClusterTrust([], key));
        Assert.Throws<ArgumentException>(() => ClusterTrust.FromKeys("", key));
    }

    [Fact]
    public void Expired_certificate_is_accepted_only_on_request_and_with_the_key()
    {
        using var folder = new TemporaryDirectory();
        using var customer = new TestAuthority("customer");
        using var former = new TestAuthority("former");
        using var expired = customer.IssueServer(IPAddress.Loopback, DateTimeOffset.UtcNow.AddMinutes(-30));
        File.WriteAllText(folder["ca"], former.Pem);
        var trust = ClusterTrust.FromFile(folder["ca"], "a", ClusterTrust.KeySha256(expired));
        Assert.NotNull(trust.IgnoringDates().ReadAgain().FindRefusal(expired));

        File.WriteAllText(folder["ca"], customer.Pem);
        Assert.Null(trust.IgnoringDates().ReadAgain().FindRefusal(expired));
        Assert.EndsWith(Renewal, trust.ReadAgain().FindRefusal(expired), StringComparison.Ordinal);
        Assert.NotNull(ClusterTrust.FromFile(folder["ca"], null).IgnoringDates().FindRefusal(expired));
        Assert.NotNull(ClusterTrust.FromFile(folder["ca"], "a").IgnoringDates().ReadAgain().FindRefusal(expired));

        File.WriteAllText(folder["ca"], "");
        Assert.Null(trust.IgnoringDates().ReadAgain().FindRefusal(expired));
    }

    [Theory]
    [InlineData(-1, 1, null)]
    [InlineData(-2, -1, "its certificate has expired" + Renewal)]
    [InlineData(1, 2, "its certificate is not valid yet. Check this machine's clock")]
    public void Trust_without_a_CA_checks_the_key_and_the_dates(int firstDay, int lastDay, string? refusal)
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=server", pair, HashAlgorithmName.SHA256);
        using var server = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(firstDay), DateTimeOffset.UtcNow.AddDays(lastDay));
        var key = ClusterTrust.KeySha256(server);

        Assert.Equal(refusal, ClusterTrust.FromKeys(key, null).FindRefusal(server));
        Assert.Null(ClusterTrust.FromKeys("a", key).IgnoringDates().FindRefusal(server));
        Assert.Equal($"its key has the SHA-256 {key}. {ClusterTrust.StaleBundleHint}", ClusterTrust.FromKeys("a", "b").IgnoringDates().FindRefusal(server));
    }

    [Fact]
    public async Task Connections_that_fail_together_share_one_renewal()
    {
        var (answer, renewals) = (new TaskCompletionSource<ClusterTrust>(), 0);
        var stale = ClusterTrust
            .FromKeys("a", null)
            .RenewedBy(_ =>
            {
                Interlocked.Increment(ref renewals);
                return answer.Task;
            });
        var (trust, renewed) = (new CurrentTrust(stale), ClusterTrust.FromKeys("b", null));

        Task<bool>[] failed = [trust.TryRenewAsync(stale, Cancel), trust.TryRenewAsync(stale, Cancel)];
        answer.SetResult(renewed);

        Assert.DoesNotContain(false, await Task.WhenAll(failed));
        Assert.True(await trust.TryRenewAsync(stale, Cancel));
        Assert.Equal((renewed, 1), (trust.Value, renewals));
        Assert.False(await new CurrentTrust(renewed).TryRenewAsync(renewed, Cancel));
        var failing = renewed.RenewedBy(_ => throw new IOException());
        Assert.False(await new CurrentTrust(failing).TryRenewAsync(failing, Cancel));
    }
}
