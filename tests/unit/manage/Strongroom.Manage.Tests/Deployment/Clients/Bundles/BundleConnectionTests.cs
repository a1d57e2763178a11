using System.Net;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Clusters.Settings;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clients.Bundles;

[Collection(nameof(TwoMachines))]
public sealed class BundleConnectionTests(TestHsm hsm)
{
    private static readonly string OtherKey = new('a', 64);

    private static Bundle Given => new(1, TestHsm.Cluster, "old", "CA\nnext CA", ["192.0.2.1:2223"]) { Endpoint = "https://192.0.2.1:2226" };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Client_follows_the_announced_key_only_when_the_cluster_has_it(bool isExchanged)
    {
        var (key, next) = isExchanged ? (OtherKey, hsm.KeySha256) : (hsm.KeySha256, OtherKey);
        var bundle = new Bundle(1, TestHsm.Cluster, key, hsm.Customer.Pem, [$"{hsm.EndPoint}"]) { NextClusterKey = next };
        var uses = 0;

        var present = await new BundleConnection(null, null, null).UseAsync(bundle, _ => Task.FromResult(++uses), TestContext.Current.CancellationToken);

        Assert.Equal(hsm.KeySha256, present.ClusterKey, ignoreCase: true);
        Assert.Null(present.NextClusterKey);
        Assert.Equal(1, uses);
    }

    [Theory]
    [InlineData(true, "Name a valid certificate with --client-cert")]
    [InlineData(false, "If the bundle is stale")]
    public async Task Refused_handshake_names_the_next_step(bool hasClusterKey, string remedy)
    {
        await using var port = new MtlsRefuser();
        var key = hasClusterKey ? ClusterTrust.KeySha256(MtlsRefuser.Context.TargetCertificate) : OtherKey;
        var bundle = new Bundle(1, MachineFolder.ClusterName, key, "CA", [$"{port.EndPoint}"]);
        var connection = new BundleConnection(null, null, null);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            connection.UseAsync(bundle, _ => Task.CompletedTask, TestContext.Current.CancellationToken)
        );

        Assert.StartsWith(remedy, refusal.Remedy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Missing_or_damaged_client_certificate_is_refused(bool exists)
    {
        using var folder = new TemporaryDirectory();
        if (exists)
        {
            File.WriteAllText(folder["client.crt"], "damaged");
            File.WriteAllText(folder["client.key"], "damaged");
        }

        var bundle = new Bundle(1, TestHsm.Cluster, hsm.KeySha256, hsm.Customer.Pem, [$"{hsm.EndPoint}"]);
        var connection = new BundleConnection(null, folder["client.crt"], folder["client.key"]);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            connection.UseAsync(bundle, _ => Task.CompletedTask, TestContext.Current.CancellationToken)
        );

        Assert.Contains("Cannot read the certificate", refusal.Message);
        Assert.Contains($"{folder["client.crt"]} with the key {folder["client.key"]}:", refusal.Message);
    }

    [Theory]
    [InlineData(null, "192.0.2.5", "192.0.2.5:2223", "192.0.2.1")]
    [InlineData(null, "127.0.0.2 192.0.2.5", "192.0.2.5:2223", "192.0.2.1")]
    [InlineData(null, "127.0.0.2", "127.0.0.2:2223", "192.0.2.1")]
    [InlineData("192.0.2.5", "192.0.2.5", "192.0.2.5:2223", "192.0.2.5")]
    [InlineData("192.0.2.5", "192.0.2.1 192.0.2.5", "192.0.2.1:2223 192.0.2.5:2223", "192.0.2.1")]
    public void Bundle_gets_the_reachable_hsms_and_the_endpoint_of_a_restored_copy(string? only, string listed, string hsms, string endpoint)
    {
        WireHsmPlace[] places = [.. listed.Split(' ').Select(address => new WireHsmPlace("hsm", address, 2223, "a"))];

        var present = new BundleConnection(only is null ? null : IPAddress.Parse(only), null, null).Apply(Given, new("key", "", "CA", places));

        Assert.Equal(hsms, string.Join(' ', present.Hsms));
        Assert.Equal($"https://{endpoint}:2226", present.Endpoint);
    }

    [Theory]
    [InlineData("CA\n", "CA\nnext CA")]
    [InlineData("next CA", "next CA")]
    public void Bundle_gets_both_keys_and_keeps_an_added_ca_until_the_cluster_changes_its_own(string anchor, string kept)
    {
        var present = new BundleConnection(null, null, null).Apply(Given, new("key", "next", anchor, []));

        Assert.Equal(("key", kept), (present.ClusterKey, present.ClusterCa));
        Assert.Equal("next", present.NextClusterKey);
    }

    [Fact]
    public async Task Answer_gives_the_HSMs_and_is_refused_for_another_key()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        site.Hsm.On(
            (GetClusterTrustRequest _) =>
                new GetClusterTrustReply(ScriptedServingHsm.Key, OtherKey, "CA", [new(site.Hsm.Name, $"{site.EndPoint.Address}", 2223, "a")])
        );
        var bundle = new Bundle(1, MachineFolder.ClusterName, ScriptedServingHsm.Key, "CA", []) { NextClusterKey = OtherKey };
        var connection = new BundleConnection(site.EndPoint.Address, null, null);

        var present = await connection.UseAsync(bundle, _ => Task.CompletedTask, cancel);
        site.Hsm.On((GetClusterTrustRequest _) => new GetClusterTrustReply(OtherKey, "", "CA", []));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            connection.UseAsync(bundle with { NextClusterKey = null }, _ => Task.CompletedTask, cancel)
        );

        Assert.True(present.IsSame(bundle with { Hsms = [$"{site.EndPoint}"] }));
        Assert.Contains("is just replacing its TLS key", refusal.Message);

        var upperCase = ScriptedServingHsm.Key.ToUpperInvariant();
        site.Hsm.On((GetClusterTrustRequest _) => new GetClusterTrustReply(upperCase, "", "CA", []));
        Assert.Equal(upperCase, (await connection.UseAsync(bundle, _ => Task.CompletedTask, cancel)).ClusterKey);
    }
}
