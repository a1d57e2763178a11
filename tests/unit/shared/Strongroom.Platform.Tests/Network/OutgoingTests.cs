namespace Strongroom.Platform.Tests.Network;

public sealed class OutgoingTests
{
    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(1, 0.1, 1)]
    [InlineData(1, 1, 2)]
    [InlineData(1, 1.5, 3)]
    [InlineData(1, 60, 4)]
    [InlineData(10, 10, 10)]
    public void Short_limit_for_a_handshake_follows_the_time_of_the_last_one(double usual, double last, double limit) =>
        Assert.Equal(TimeSpan.FromSeconds(limit), Outgoing.HandshakeLimit(TimeSpan.FromSeconds(usual), TimeSpan.FromSeconds(last)));
}
