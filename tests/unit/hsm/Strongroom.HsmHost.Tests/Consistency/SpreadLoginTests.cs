using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Consistency;

/// <summary>The login of a .NET client that spreads its calls over real HSMs.</summary>
[SystemTest(Needs.Processes)]
public sealed class SpreadLoginTests(ThreeHsms hsms) : IClassFixture<ThreeHsms>
{
    private static readonly byte[] True = [1];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_HSM_signs_under_the_old_login_after_a_logout_or_another_login()
    {
        await using (var admin = await hsms.Cluster.AdminAsync(hsms.Cluster.Nodes[0]))
        {
            await admin.CreateUserAsync("other", Role.CryptoUser, TestCluster.UserPassword, Cancel);
        }

        await using var client = new HsmClient(hsms.Cluster.Options(hsms.Cluster.Nodes[0]) with { FollowCluster = true });
        await client.LoginAsync(UserType.User, "app", TestCluster.UserPassword, Cancel);
        var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        var first = await SignEverywhereAsync(session);

        await client.LogoutAsync(Cancel);
        await RefusedEverywhereAsync(session, first);

        await client.LoginAsync(UserType.User, "other", TestCluster.UserPassword, Cancel);
        await SignEverywhereAsync(session);
        await RefusedEverywhereAsync(session, first);
    }

    private static Task<ReadOnlyMemory<byte>> SignAsync(HsmSession session, ulong key) =>
        session.SignAsync(new WireMechanism(Ckm.Sha256RsaPkcs, 0), key, new byte[1], Cancel);

    // Creates a key, and signs with it until each HSM has signed.
    private async Task<ulong> SignEverywhereAsync(HsmSession session)
    {
        var pair = await session.GenerateKeyPairAsync(
            new WireMechanism(Ckm.RsaPkcsKeyPairGen, 0),
            [new(Cka.ModulusBits, BitConverter.GetBytes(2048UL)), new(Cka.PublicExponent, new byte[] { 1, 0, 1 }), new(Cka.Token, True)],
            [new(Cka.Sign, True), new(Cka.Token, True)],
            Cancel
        );
        var before = await CountSignaturesAsync();
        await Waiting.UntilAsync(async () =>
        {
            await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => SignAsync(session, pair.PrivateHandle)));
            return (await CountSignaturesAsync()).Zip(before).All(counts => counts.First != counts.Second);
        });
        return pair.PrivateHandle;
    }

    private async Task RefusedEverywhereAsync(HsmSession session, ulong key)
    {
        await Task.WhenAll(Enumerable.Range(0, 64).Select(_ => Assert.ThrowsAsync<HsmRefusedException>(() => SignAsync(session, key))));
        foreach (var node in hsms.Cluster.Nodes)
        {
            await using var single = session.Client.At(node.EndPoint, Waiting.Limit);
            var there = await single.OpenSessionAsync(readWrite: true, Cancel);
            await Assert.ThrowsAsync<HsmRefusedException>(() => SignAsync(there, key));
        }
    }

    private async Task<string[]> CountSignaturesAsync()
    {
        using var http = new HttpClient();
        var pages = await Task.WhenAll(hsms.Cluster.Nodes.Select(node => http.GetStringAsync(new Uri($"http://{node.EndPoint.Address}:9223/metrics"), Cancel)));
        return [.. pages.Select(page => page.Split('\n').Single(line => line.StartsWith("strongroom_signatures_total ", StringComparison.Ordinal)))];
    }
}
