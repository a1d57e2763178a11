using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <summary>The connection breaks after the HSM has executed a request that can't be sent again.</summary>
[SystemTest(Needs.Processes)]
public sealed class LostReplyTests(TwoHsms hsms) : IClassFixture<TwoHsms>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private TestCluster.Node First => hsms.Cluster.Nodes[0];

    [Fact]
    public async Task Caller_gets_the_first_answer_when_it_was_lost()
    {
        await using var path = new NetworkPath(First.EndPoint);
        await using var admin = await hsms.Cluster.AdminAsync(new TestCluster.Node(First.Hsm, First.State, path.EndPoint, []));
        await using var witness = hsms.Cluster.Client(First);

        await LoseAsync(() => admin.CreateUserAsync("unheard", Role.CryptoUser, TestCluster.UserPassword, Cancel), exists: true);
        await LoseAsync(() => admin.DeleteUserAsync("unheard", Role.CryptoUser, Cancel), exists: false);

        async Task LoseAsync(Func<Task> change, bool exists)
        {
            await admin.EchoAsync(default, Cancel);
            path.LoseAnswers(alsoOnNewConnections: false);
            var asked = change();
            await Waiting.UntilAsync(async () => (await witness.ListUsersAsync(Cancel)).Any(user => user.Name == "unheard") == exists);
            path.Cut();
            await asked;
        }
    }

    [Fact]
    public async Task Instance_gets_only_its_own_newest_replies()
    {
        await using var owner = hsms.Cluster.Client(First);
        await using var other = hsms.Cluster.Client(First);
        for (var request = 0; request < 9; request++)
        {
            await Assert.ThrowsAsync<HsmRefusedException>(() => owner.DeleteUserAsync("nobody", Role.CryptoUser, Cancel));
        }

        var last = owner.NextCreationNumber();
        Assert.Equal((8, 0), (await CountAsync(owner), await CountAsync(other)));

        async Task<int> CountAsync(HsmClient client)
        {
            var calls = Enumerable.Range(0, (int)last).Select(id => client.CallAsync<GetLostReplyRequest, GetLostReplyReply>(new((ulong)id), Cancel));
            return (await Task.WhenAll(calls)).Count(reply => !reply.Frame.IsEmpty);
        }
    }
}
