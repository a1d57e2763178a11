using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Identity;

/// <summary>A new certificate for the cluster's key, and the warnings before a certificate expires.</summary>
[SystemTest(Needs.Processes)]
public sealed class RenewalTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(91, 0)]
    [InlineData(89.9, 90)]
    [InlineData(60.1, 90)]
    [InlineData(59.9, 60)]
    [InlineData(30.1, 60)]
    [InlineData(29.9, 30)]
    [InlineData(7.1, 30)]
    [InlineData(6.9, 7)]
    [InlineData(-1, 7)]
    public void Warning_is_given_90_60_30_and_7_days_before_expiry(double daysLeft, int warning)
    {
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        Assert.Equal(warning, new CertificateExpiry("cluster", "CN=x", now.AddDays(daysLeft)).GetWarningDays(now));
    }

    // Whenever the process dies, certificate, CA and key are either all the old ones or all the new ones. An HSM with a mixture would not start.
    [Fact]
    public async Task Crash_during_a_renewal_leaves_either_the_old_or_the_new_certificate()
    {
        using var next = new TestAuthority("the next CA");
        TestAuthority[] authorities = [hsm.Customer, next];
        int[] milliseconds = [0, 0, 4, 4, 12, 12];
        for (var round = 0; round < milliseconds.Length; round++)
        {
            var authority = authorities[(round + 1) % 2];
            var both = hsm.Options with
            {
                Trust = new ClusterTrust([X509Certificate2.CreateFromPem(hsm.Customer.Pem), X509Certificate2.CreateFromPem(next.Pem)], null),
            };
            await using (var client = new HsmClient(both))
            {
                await client.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
                var isForNextKey = round % 2 == 1;
                var request = isForNextKey
                    ? (await client.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), Cancel)).Csr
                    : File.ReadAllText(Path.Combine(hsm.State, "cluster.csr"));
                var installing = client.CallAsync<InstallCertificateRequest, InstallCertificateReply>(new(authority.Sign(request), authority.Pem), Cancel);
                await RealTime.PassAsync(milliseconds[round]);
                await hsm.RestartAsync();
                await installing.ContinueWith(_ => { }, TaskScheduler.Default);
            }

            await using var after = new HsmClient(both);
            var lives = (await after.CallAsync<GetHealthRequest, GetHealthReply>(new(), Cancel)).Certificates;
            var anchor = lives.Single(life => life.Name == "customer-ca").Subject;
            using var presented = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(hsm.State, "cluster.crt")));
            Assert.Equal(presented.Issuer, anchor);
            Assert.False(File.Exists(Path.Combine(hsm.State, "cluster-renewal.sealed")));
        }
    }
}
