using Strongroom.Client;

namespace Strongroom.HsmHost.Membership;

[SystemTest(Needs.Processes)]
public sealed class PeerProvidersTests
{
    [Fact]
    public async Task Requirement_is_refused_while_another_hsm_lacks_a_provider_or_is_silent()
    {
        await using var cluster = await TestCluster.StartAsync(2, mode: "FIPS");
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        var other = cluster.Nodes[1];

        Assert.StartsWith($"{other.Hsm} has no FIPS provider", await RequireAsync(), StringComparison.Ordinal);
        await cluster.StopAsync(other);
        Assert.StartsWith($"{other.Hsm} does not answer", await RequireAsync(), StringComparison.Ordinal);

        async Task<string> RequireAsync() =>
            (
                await Assert.ThrowsAsync<HsmRefusedException>(() =>
                    admin.ChangeSettingsAsync([new("require-fips-provider", "on")], TestContext.Current.CancellationToken)
                )
            ).Cause;
    }
}
