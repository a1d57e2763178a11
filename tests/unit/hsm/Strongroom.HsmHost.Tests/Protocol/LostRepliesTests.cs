using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class LostRepliesTests
{
    [Theory]
    [InlineData(Function.Echo, true, false)]
    [InlineData(Function.Update, true, false)]
    [InlineData(Function.Finish, true, false)]
    [InlineData(Function.SetPin, true, false)]
    [InlineData(Function.InitPin, true, false)]
    [InlineData(Function.DeleteUser, false, true)]
    [InlineData(Function.ZeroizeAsAdmin, false, false)]
    public void Function_decides_how_a_lost_reply_is_recovered(Function function, bool isRepeated, bool isFetched) =>
        Assert.Equal((isRepeated, isFetched), (LostReplies.MayRepeat(function), LostReplies.MustFetchLostReply(function)));
}
