using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Records;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.CustomKeyStores;

/// <summary>Custom key stores in a cluster that requires client certificates.</summary>
[SystemTest(Needs.Processes)]
public sealed class MtlsStoreTests(TestHsm customer) : IClassFixture<TestHsm>
{
    private const string Password = "kmspassword";

    [Fact]
    public async Task Store_fails_without_retries_until_the_KMS_has_a_valid_client_certificate()
    {
        var cancel = TestContext.Current.CancellationToken;
        using TestAuthority clients = new("clients"),
            stranger = new("stranger");
        using var folder = new TestFolder();
        var accepted = customer.Options with { ClientCertificate = Issue(clients) };
        await using var admin = new HsmClient(accepted);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), cancel);
        await admin.CreateUserAsync(ClusterKeyStore.User, Role.CryptoUser, "kmspassword"u8.ToArray(), cancel);
        await admin.RegisterTrustAnchorAsync(clients.Pem, cancel);

        // The cluster asks for certificates, but does not require them yet.
        await using var connected = Open(customer.Options);
        Assert.Equal(8, (await connected.GenerateRandomAsync(8, cancel)).Length);
        await admin.SetMtlsEnforcementAsync(true, cancel);
        await Waiting.UntilAsync(async () =>
            await Record.ExceptionAsync(() => connected.GenerateRandomAsync(8, cancel)) is AwsException { Code: "KMSInvalidStateException" }
        );
        Assert.True(connected.IsLost);

        var settings = new ClusterStoreSettings(TestHsm.Cluster, "", "", Password);
        foreach (var refused in (HsmClientOptions[])[customer.Options, customer.Options with { ClientCertificate = Issue(stranger) }])
        {
            // Retries would take an hour.
            await using var client = new HsmClient(KmsUserLogin.AdaptOptions(refused) with { ReachWithin = TimeSpan.FromHours(1) });
            var refusal = await Assert.ThrowsAsync<HsmUnreachableException>(() => client.EchoAsync(new byte[1], cancel).WaitAsync(Waiting.Limit, cancel));
            Assert.True(refusal.IsCertificateRefused);

            var failure = await Assert.ThrowsAsync<KeyStoreFailure>(() => ConnectAsync(refused));
            Assert.Equal("NETWORK_ERRORS", failure.Code);
            Assert.Contains("cluster_client_certificate", failure.Message, StringComparison.Ordinal);
        }

        Assert.NotEqual(Password, (await ConnectAsync(accepted)).Password);

        Task<ClusterStoreSettings> ConnectAsync(HsmClientOptions hsms) =>
            KmsUserLogin.TakeOverAsync(
                new TestClusters { [TestHsm.Cluster] = new(IsActive: true, ["one"], "", "", hsms) },
                settings,
                _ => Task.CompletedTask,
                cancel
            );

        SslStreamCertificateContext Issue(TestAuthority authority)
        {
            using var certificate = authority.IssueServer(customer.EndPoint.Address);
            using var key = certificate.GetECDsaPrivateKey()!;
            File.WriteAllText(folder.File("client.pem"), $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
            return ClientCertificateFiles.Read(folder.File("client.pem"), key: null);
        }
    }

    private static ClusterKeyStore Open(HsmClientOptions hsms) => new(KmsUserLogin.CreateStandingLogin(hsms, Password), () => Task.FromResult(false));
}
