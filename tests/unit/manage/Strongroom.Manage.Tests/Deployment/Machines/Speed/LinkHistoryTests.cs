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
}
