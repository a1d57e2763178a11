using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class LostRepliesTests
{
    [Theory]
    [InlineData(0UL, 2UL, true)]
    [InlineData(1UL, 0UL, true)]
    [InlineData(1UL, 2UL, false)]
    public void Key_pair_is_refused_when_a_handle_was_lost(ulong publicKey, ulong privateKey, bool isRefused)
    {
        var failure = Record.Exception(() => LostReplies.RequireBothHandles(new GenerateKeyPairReply(publicKey, privateKey)));
        Assert.Equal(isRefused ? typeof(HsmRefusedException) : null, failure?.GetType());
    }

    [Theory]
    [InlineData(2UL, "", "")]
    [InlineData(3UL, "Update Finish", "DeleteUser")]
    [InlineData(4UL, "Update Finish SetPin InitPin", "DeleteUser")]
    public async Task Version_of_the_HSM_decides_how_a_lost_reply_is_recovered(ulong version, string repeated, string fetched)
    {
        using var cluster = new FakeCluster();
        cluster.Hsms[0].Version = version;
        await using var client = cluster.Client(options => options with { FollowCluster = false });
        await FakeCluster.EchoAsync(client);
        var open = client.Connections.First();
        Function[] common = [Function.Echo, Function.Update, Function.Finish, Function.ZeroizeAsAdmin, Function.DeleteUser];
        Function[] all = [.. common, Function.SetPin, Function.InitPin];

        Assert.Equal(repeated, string.Join(' ', all.Where(function => LostReplies.HsmDetectsRepeat(function, open))));
        Assert.Equal(fetched, string.Join(' ', common.Where(function => LostReplies.MustFetchLostReply(function, open))));
    }
}
