using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class SeenPositionTests
{
    [Theory]
    [InlineData(2UL, 6UL, true)]
    [InlineData(3UL, 1UL, true)]
    [InlineData(2UL, 4UL, false)]
    [InlineData(1UL, 9UL, false)]
    public void Position_never_goes_back(ulong epoch, ulong sequence, bool isNewer)
    {
        var seen = new SeenPosition();
        seen.Advance(2, 5);

        seen.Advance(epoch, sequence);

        Assert.Equal(isNewer ? (epoch, sequence) : (2UL, 5UL), seen.Newest);
        Assert.Equal(seen.Newest.Epoch, seen.Epoch);
    }
}
