using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Speed;

namespace Strongroom.Manage.Tests.Deployment.Machines.Speed;

public sealed class LinkHistoryTests
{
    [Theory]
    [InlineData(2, "a round trip to b takes 200 ms")]
    [InlineData(3, "3 of 9 connections to b have lost a packet")]
    public void Description_names_the_losses_only_when_they_recur(int rounds, string text)
    {
        var link = new LinkHistory();
        for (var round = 0; round < rounds; round++)
        {
            link.Add([new(null), new(TimeSpan.FromMilliseconds(300)), new(TimeSpan.FromMilliseconds(200)), null]);
        }

        Assert.Equal(text, link.Describe("b"));
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(21, false)]
    public void Link_is_lossy_from_five_percent(int handshakes, bool isSlow)
    {
        var link = new LinkHistory();
        for (var round = 0; round < 3; round++)
        {
            link.Add([new(null), .. Enumerable.Repeat(new RoundTrip(TimeSpan.Zero), handshakes - 1)]);
        }

        Assert.Equal(isSlow, link.IsSlow);
    }

    [Fact]
    public void Link_that_has_just_become_long_is_described_by_its_last_trips()
    {
        var link = new LinkHistory();
        link.Add([new(TimeSpan.FromMilliseconds(1))]);
        for (var round = 0; round < 4; round++)
        {
            link.Add([new(TimeSpan.FromMilliseconds(300 - round))]);
        }

        Assert.True(link.IsNewlySlow);
        Assert.Equal("a round trip to b takes 297 ms", link.Describe("b"));
    }

    // Each link first has four rounds of the first time.
    [Theory]
    [InlineData(149, 149, 1, false)]
    [InlineData(150, 119, 13, true)]
    [InlineData(150, 119, 14, false)]
    [InlineData(150, 120, 20, true)]
    public void Long_link_recovers_only_after_many_clearly_shorter_trips(int first, int later, int rounds, bool isSlow)
    {
        var link = new LinkHistory();
        foreach (var milliseconds in Enumerable.Repeat(first, 4).Concat(Enumerable.Repeat(later, rounds)))
        {
            link.Add([new(TimeSpan.FromMilliseconds(milliseconds))]);
        }

        Assert.Equal(isSlow, link.IsSlow);
    }
}
