using Strongroom.Client;

namespace Strongroom.HsmHost.Client;

[SystemTest(Needs.Processes)]
public sealed class RenewedTrustTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_follows_a_new_cluster_key_only_if_its_trust_is_renewed()
    {
        var former = hsm.Options;
        var fromFile = HsmClientOptions.FromFile(WriteConfiguration());
        await hsm.ExchangeKeyAsync();
        await using var renewed = new HsmClient(former with { Trust = former.Trust.RenewedBy(_ => Task.FromResult(hsm.Options.Trust)) });
        await Waiting.UntilAsync(async () => await Record.ExceptionAsync(() => ListAsync(former.Trust)) is HsmNotTrustedException);
        Assert.NotEmpty(await renewed.ListUsersAsync(Cancel));
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => ListAsync(former.Trust.RenewedBy(_ => Task.FromResult(former.Trust))));
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => ListAsync(former.Trust.RenewedBy(_ => throw new IOException("no answer"))));
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => ListAsync(fromFile.Trust));
        WriteConfiguration();
        await ListAsync(fromFile.Trust);

        string WriteConfiguration()
        {
            var (path, ca) = (Path.Combine(hsm.Folder, "client.json"), Path.Combine(hsm.Folder, "client-ca.crt"));
            File.WriteAllText(ca, hsm.Customer.Pem);
            File.WriteAllText(path, $$"""{"clusters": [{"ca_file": "{{ca}}", "cluster_key_sha256": "{{hsm.KeySha256}}", "hsms": []}]}""");
            return path;
        }

        async Task ListAsync(ClusterTrust trust)
        {
            await using var client = new HsmClient(former with { Trust = trust });
            await client.ListUsersAsync(Cancel);
        }
    }
}
