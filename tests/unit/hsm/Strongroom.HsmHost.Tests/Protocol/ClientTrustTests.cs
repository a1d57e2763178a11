using Strongroom.Client;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Which HSMs the .NET client trusts. These are quick tests, because a run may leave out any class of system tests.</summary>
public sealed class ClientTrustTests(TestHsm hsm) : IClassFixture<TestHsm>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task CA_of_another_customer_is_not_trusted()
    {
        using var other = new TestAuthority("somebody else");
        await using var client = new HsmClient(hsm.Options with { Trust = TestHsm.Trust(other, null) });
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => client.GetClusterInfoAsync(Cancel));
    }

    [Fact]
    public async Task Another_key_under_the_right_ca_is_not_trusted()
    {
        await using var client = new HsmClient(hsm.Options with { Trust = TestHsm.Trust(hsm.Customer, new string('0', 64)) });
        var refused = await Assert.ThrowsAsync<HsmNotTrustedException>(() => client.GetClusterInfoAsync(Cancel));
        Assert.Contains("belongs to another server or cluster", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task HSM_of_another_cluster_is_not_trusted()
    {
        await using var client = new HsmClient(hsm.Options with { ClusterId = "cluster-bbbbbbbbbbb" });
        await Assert.ThrowsAsync<HsmNotTrustedException>(() => client.GetClusterInfoAsync(Cancel));
    }
}
