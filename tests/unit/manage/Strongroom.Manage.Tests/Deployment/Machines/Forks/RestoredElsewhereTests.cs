using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class RestoredElsewhereTests
{
    // Each backup is its HSM and its epoch. This machine knows a and b.
    [Theory]
    [InlineData("", "")]
    [InlineData("a1 b2", "")]
    [InlineData("a1 x2", "x2 x")]
    [InlineData("b1 x2 y3 z3", "y3 y z")]
    [InlineData("a1 x2 b2", "")]
    [InlineData("x1 a2", "")]
    [InlineData("x1", "")]
    public void Only_strangers_in_the_newest_epoch_count(string backups, string found)
    {
        (string, string, ulong)[] listed =
        [
            .. backups.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => (text, text[..1], (ulong)(text[1] - '0'))),
        ];

        Assert.Equal(found, string.Join(' ', RestoredElsewhere.FindStrangers(listed, ["a", "b"])));
    }
}
