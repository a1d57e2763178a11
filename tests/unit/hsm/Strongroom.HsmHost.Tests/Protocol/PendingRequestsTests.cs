using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Requests through the protocol, with real HSMs. The module's ApprovalRequestsTests have the rules.</summary>
[SystemTest(Needs.Processes)]
public sealed class PendingRequestsTests
{
    private static readonly WireAdminWord[] Nameless = [new("", default, null)];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_is_opened_at_one_hsm_approved_at_another_and_used_once_in_the_cluster()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        using var key = await RegisterKeyAsync(cluster);
        var identity = HsmClient.PublicKeyOf(new byte[32]);
        var operations = $"{OperationTexts.EnrolKmsServer("kms-a", identity)}\n{OperationTexts.WithdrawKmsServer("kms-a")}";
        await using var first = cluster.Nodes[0].Control();
        await using var second = cluster.Nodes[1].Control();

        Assert.Null(await first.OpenRequestAsync(new(operations, "", (ulong)QuorumService.Cluster, false), Cancel));
        Assert.Equal(1UL, (await first.OpenRequestAsync(new(operations, "", (ulong)QuorumService.Cluster, true), Cancel))?.Missing);
        Assert.Equal(operations, await ApproveAsync(cluster, cluster.Nodes[1], key));

        await first.ChangeKmsServerAsync("kms-a", identity, Nameless, Cancel);
        Assert.NotEqual(0UL, await second.ChangeKmsServerAsync("kms-a", default, Nameless, Cancel));
        await AssertWaitsAsync(() => first.ChangeKmsServerAsync("kms-a", identity, Nameless, Cancel));
    }

    [Fact]
    public async Task Requests_admit_and_remove_an_hsm_and_their_steps_can_be_repeated()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var key = await RegisterKeyAsync(cluster);
        var (member, blank) = (cluster.Nodes[0], await cluster.MakeAsync());

        await AssertWaitsAsync(() => cluster.AdmitAsync(blank, Nameless));
        Assert.StartsWith($"admit {blank.Hsm} ", await ApproveAsync(cluster, member, key), StringComparison.Ordinal);
        await cluster.AdmitAsync(blank, Nameless);
        await cluster.JoinAsync(blank, Nameless);

        await using var control = member.Control();
        await AssertWaitsAsync(() => control.ReleaseHsmAsync(blank.Hsm, Nameless, Cancel));
        Assert.Equal(OperationTexts.WithdrawHsm(blank.Hsm, TestCluster.Id), await ApproveAsync(cluster, member, key));
        await control.ReleaseHsmAsync(blank.Hsm, Nameless, Cancel);
        await control.ReleaseHsmAsync(blank.Hsm, Nameless, Cancel);
        await control.WithdrawHsmAsync(blank.Hsm, null, Nameless, Cancel);
        await control.WithdrawHsmAsync(blank.Hsm, null, Nameless, Cancel);

        // The admission's request has not expired, but it must not bring the removed HSM back.
        await Assert.ThrowsAsync<HsmRefusedException>(() => cluster.AdmitAsync(blank, Nameless));
    }

    [Fact]
    public async Task List_returns_32_requests_with_the_longest_operations_and_questions()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        using var key = await RegisterKeyAsync(cluster);
        await using var control = cluster.Nodes[0].Control();
        await using var client = cluster.Client(cluster.Nodes[0]);
        for (var count = 0; count < 32; count++)
        {
            await control.OpenRequestAsync(new($"{count}".PadRight(4096, 'a'), new string('q', 4096), (ulong)QuorumService.Cluster, true), Cancel);
        }

        Assert.Equal(32, (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), Cancel)).Requests.Length);
    }

    private static async Task AssertWaitsAsync(Func<Task> operation) =>
        Assert.Contains("waits for 1 more admin", (await Assert.ThrowsAsync<HsmRefusedException>(operation)).Cause, StringComparison.Ordinal);

    private static async Task<ECDsa> RegisterKeyAsync(TestCluster cluster)
    {
        await using var admin = await cluster.AdminAsync(cluster.Nodes[0]);
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var challenge = await admin.BeginQuorumRegistrationAsync(Cancel);
        await admin.RegisterQuorumKeyAsync(key.ExportSubjectPublicKeyInfo(), challenge, Sign(key, SHA256.HashData(challenge.Span)), Cancel);
        return key;
    }

    // Approves the only waiting request without a login, and returns its operations.
    private static async Task<string> ApproveAsync(TestCluster cluster, TestCluster.Node at, ECDsa key)
    {
        await using var client = cluster.Client(at);
        var request = Assert.Single((await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), Cancel)).Requests);
        var signature = Sign(key, OperationTexts.Digest(TestCluster.Id, request.Id, (long)request.Expires, request.Acts));
        var approved = (await client.CallAsync<ApproveRequestRequest, ApproveRequestReply>(new(request.Id, "admin", signature, ""), Cancel)).Request;
        Assert.Equal(("admin", 0UL), (approved.Approvers, approved.Missing));
        return approved.Acts;
    }

    private static byte[] Sign(ECDsa key, byte[] digest) => key.SignHash(digest, DSASignatureFormat.Rfc3279DerSequence);
}
