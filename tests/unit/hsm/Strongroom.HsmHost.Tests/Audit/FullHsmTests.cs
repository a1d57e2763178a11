using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.Hsm.Outcomes;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Audit;

[SystemTest(Needs.Root)]
public sealed class FullHsmTests
{
    private static readonly WireMechanism Sha256 = new(0x250, 0);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_fail_only_when_the_disks_of_all_HSMs_are_full(bool hasSessionKey)
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using SmallDisk first = await FillDiskAsync(cluster, cluster.Nodes[0]),
            second = await FillDiskAsync(cluster, cluster.Nodes[1]);
        await using var client = new HsmClient(cluster.Options([.. cluster.Nodes]) with { Patience = TimeSpan.FromSeconds(1) });
        await client.LoginAsync(UserType.User, "app", TestCluster.UserPassword, Cancel);
        var session = await client.OpenSessionAsync(readWrite: true, Cancel);
        if (hasSessionKey)
        {
            await session.GenerateKeyAsync(new(Pkcs11.Ckm.AesKeyGen, 0), [new(Pkcs11.Cka.ValueLen, BitConverter.GetBytes(32UL))], Cancel);
        }

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(async () =>
        {
            while (true)
            {
                await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => DigestAsync()));
            }
        });

        Assert.Equal(((ulong)Rv.DeviceMemory, Refusals.AuditFull.Text), (refusal.Rv, refusal.Cause));
        foreach (var node in cluster.Nodes)
        {
            await using var admin = await cluster.AdminAsync(node);
            Assert.True((await admin.CallAsync<GetHealthRequest, GetHealthReply>(new(), Cancel)).AuditFull);
        }

        var change = await Assert.ThrowsAsync<HsmRefusedException>(() =>
            client.ChangePasswordAsync("app", Wire.Role.CryptoUser, TestCluster.AdminPassword, Cancel)
        );
        Assert.Equal(Refusals.AuditFull.Text, change.Cause);

        // KMS servers ask this before they withdraw a right. The handler answers that this client is not such a server.
        var enrolment = await Assert.ThrowsAsync<HsmRefusedException>(async () =>
            await client.CallAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(0), Cancel)
        );
        Assert.Equal((ulong)Rv.UserNotLoggedIn, enrolment.Rv);

        first.MakeRoom();
        await Waiting.UntilAsync(async () => await Record.ExceptionAsync(DigestAsync) is null);
        await Task.WhenAll(cluster.Nodes.Select(cluster.StopAsync));

        Task DigestAsync() => session.PerformAsync(Use.Digest, Sha256, 0, new byte[1], Cancel);
    }

    // The log keeps the space that it has reserved for its open segment.
    private static async Task<SmallDisk> FillDiskAsync(TestCluster cluster, TestCluster.Node node)
    {
        await cluster.StopAsync(node);
        var path = Path.Combine(node.State, "hsm.json");
        var settings = JsonNode.Parse(await File.ReadAllTextAsync(path, Cancel))!;
        settings["audit"] = new JsonObject { ["segmentMiB"] = 1 };
        await File.WriteAllTextAsync(path, settings.ToJsonString(), Cancel);
        var disk = new SmallDisk(Path.Combine(node.State, "audit"), mebibytes: 4);
        disk.Fill(leaving: 1200 << 10);
        await cluster.StartAsync(node);
        return disk;
    }
}
