using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class MemberProgressTests
{
    // The states of a, b and c, of which a leads. The result names the members that stop.
    [Theory]
    [InlineData("sound sound sound", "")]
    [InlineData("sound sound slow", "")]
    [InlineData("sound sound paused", "")]
    [InlineData("sound sound silent", "c")]
    [InlineData("sound sound crashing", "c")]
    [InlineData("sound sound behind", "c")]
    [InlineData("sound sound ahead", "c")]
    [InlineData("sound sound different", "c")]
    [InlineData("sound behind behind", "a")]
    [InlineData("sound ahead ahead", "a")]
    [InlineData("sound silent behind", "")]
    [InlineData("sound crashing crashing", "")]
    [InlineData("silent behind behind", "a")]
    [InlineData("silent silent behind", "")]
    public void Only_the_member_that_differs_from_a_majority_stops(string states, string stopping)
    {
        var (clock, stopped) = (new TestClock(), new SortedSet<string>(StringComparer.Ordinal));
        var members = states
            .Split(' ')
            .Select((state, at) => (Name: "abc".Substring(at, 1), Id: (ulong)at + 1, State: state, Progress: new MemberProgress(clock)))
            .ToArray();
        for (var second = 0u; second < 40; second++)
        {
            var answers = members
                .Where(one => one.State is not ("silent" or "crashing") && (one.State != "paused" || second == 0))
                .ToDictionary(one => one.Name, one => StatusOf(one.Id, one.State, second));
            var view = new MemberView(states.Contains("sound", StringComparison.Ordinal) ? "voter:2379" : null, [], answers);
            stopped.UnionWith(members.Where(one => one.Progress.IsUnfit(view, one.Name, 3, one.State == "crashing")).Select(one => one.Name));
            Assert.True(second > 5 || stopped.Count == 0, "a short stall has stopped a member");
            clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(stopping, string.Concat(stopped));
    }

    private static MemberStatus StatusOf(ulong id, string state, uint second)
    {
        var applied = state switch
        {
            "slow" => 50 + second,
            "behind" => 50u,
            "ahead" => 500u,
            _ => 100 + second,
        };
        return new(id, Leader: 1, IsLearner: false, applied, 0, 0) { Revision = state == "different" ? 7 : applied };
    }
}
