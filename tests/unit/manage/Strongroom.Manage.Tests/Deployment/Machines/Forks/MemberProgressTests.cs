using System.Globalization;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class MemberProgressTests
{
    // The result is the second in which c stops. A database of 20 MiB gives it ten more seconds for a copy.
    [Theory]
    [InlineData("crashing", 0, 8)]
    [InlineData("behind", 0, 8)]
    [InlineData("behind", 20, 18)]
    [InlineData("silent", 0, 30)]
    [InlineData("silent", 20, 40)]
    public void Member_stops_only_after_its_grace(string state, long mebibytes, int expected)
    {
        var clock = new TestClock();
        var progress = new MemberProgress(clock);
        var second = 0u;
        for (; second < 60; second++)
        {
            var answers = new Dictionary<string, MemberStatus>
            {
                ["a"] = StatusOf(1, "sound", second) with { Bytes = mebibytes << 20 },
                ["b"] = StatusOf(2, "sound", second),
            };
            if (state == "behind")
            {
                answers["c"] = StatusOf(3, state, second);
            }

            if (progress.IsUnfit(new("voter:2379", [], answers), "c", 3, state == "crashing"))
            {
                break;
            }

            clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(expected, (int)second);
    }

    [Fact]
    public void Leader_stops_when_no_read_has_succeeded_for_a_minute_although_all_numbers_agree()
    {
        var clock = new TestClock();
        var progress = new MemberProgress(clock);
        var view = new MemberView(null, [], "abc".ToDictionary(name => $"{name}", name => StatusOf((ulong)(name - 'a' + 1), "sound", 0)));
        List<bool> verdicts = [];

        foreach (var seconds in new[] { 0, 59, 1, 7, 1 })
        {
            clock.Advance(TimeSpan.FromSeconds(seconds));
            verdicts.Add(progress.IsUnfit(view, "a", 3, isCrashing: false));
        }

        Assert.Equal("False False False False True", string.Join(' ', verdicts));
    }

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

    // Each phase has its seconds and the states of a, b, c and d. In an unread phase, no voter reaches a majority.
    // The result is the second in which the member stops. Three of the members vote.
    [Theory]
    [InlineData("20 sound sound sound, 60 sound sound crashing", "c", 28)]
    [InlineData("20 sound sound sound, 60 crashing sound sound unread", "a", 50)]
    [InlineData("20 sound sound silent, 1 sound silent silent, 60 sound sound silent", "c", 51)]
    [InlineData("50 idle idle idle unread, 1 idle idle idle, 50 idle idle idle unread", "a", null)]
    [InlineData("60 sound learner silent", "c", null)]
    [InlineData("60 sound alone silent", "c", null)]
    [InlineData("60 sound sound alone", "c", null)]
    [InlineData("60 sound sound silent sound", "c", null)]
    [InlineData("60 large behind behind", "a", 18)]
    public void Member_stops_only_after_a_lasting_fault_that_working_voters_show(string phases, string own, int? stop)
    {
        var clock = new TestClock();
        var progress = new MemberProgress(clock);
        var seconds = phases
            .Split(", ")
            .Select(phase => phase.Split(' '))
            .SelectMany(words => Enumerable.Repeat(words[1..], int.Parse(words[0], CultureInfo.InvariantCulture)));
        int? stopped = null;
        foreach (var (second, states) in seconds.Index())
        {
            var answers = states
                .Index()
                .Where(one => one.Item is not ("silent" or "crashing" or "unread"))
                .ToDictionary(one => "abcd".Substring(one.Index, 1), one => StatusOf((ulong)one.Index + 1, one.Item, (uint)second));
            var view = new MemberView(states[^1] == "unread" ? null : "voter:2379", [], answers);
            if (progress.IsUnfit(view, own, 3, states[own[0] - 'a'] == "crashing"))
            {
                stopped = second;
                break;
            }

            clock.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(stop, stopped);
    }

    private static MemberStatus StatusOf(ulong id, string state, uint second)
    {
        var applied = state switch
        {
            "slow" => 50 + second,
            "behind" or "idle" or "alone" => 50u,
            "ahead" => 500u,
            _ => 100 + second,
        };
        return new(id, Leader: state == "alone" ? 0UL : 1UL, IsLearner: state == "learner", applied, 0, 0)
        {
            Revision = state == "different" ? 7 : applied,
            Bytes = state == "large" ? 20L << 20 : 0,
        };
    }
}
