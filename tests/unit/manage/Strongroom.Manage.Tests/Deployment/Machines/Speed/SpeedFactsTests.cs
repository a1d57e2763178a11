using System.Globalization;
using Strongroom.Deployment.Machines.Speed;

namespace Strongroom.Manage.Tests.Deployment.Machines.Speed;

public sealed class SpeedFactsTests
{
    [Theory]
    [InlineData("900 10 20 30 99", "was slow. It must stay quick for about half a minute")]
    [InlineData("900 10 20 100 200", "needs 100 ms for each sync")]
    [InlineData("1000", "needs at least 1,000 ms for each sync")]
    public void Slow_disk_is_described_by_the_median_of_its_last_syncs(string syncs, string text)
    {
        var disk = new DiskHistory();
        Array.ForEach(syncs.Split(' '), sync => disk.Add(TimeSpan.FromMilliseconds(int.Parse(sync, CultureInfo.InvariantCulture))));

        Assert.Equal($"this machine's disk {text}", Assert.Single(new SpeedFacts(disk.Sync, true, []).Diagnose()).Text);
    }

    [Fact]
    public void Slow_network_names_the_trouble_of_each_link()
    {
        var facts = new SpeedFacts(TimeSpan.Zero, false, [new("b", null, "b is far"), new("c", null, "c is lossy")]) { HasSilentMachine = true };

        Assert.Equal("this machine's network is slow: b is far, and c is lossy", Assert.Single(facts.Diagnose()).Text);
        Assert.False((facts with { Links = [] }).Speed.IsSlow);
    }

    [Fact]
    public void Machine_with_slow_links_leaves_the_calls_to_the_fastest_other_even_if_its_own_disk_is_faster()
    {
        var facts = new SpeedFacts(TimeSpan.FromMilliseconds(1), false, [new("b", null, "far"), new("c", null, "far")]);
        facts = facts with { Others = [ReportOf("b", 50), ReportOf("c", 5)] };

        Assert.Equal("c b", string.Join(' ', facts.FasterMachines.Select(other => other.Machine)));
        Assert.EndsWith("leaves the calls to c", facts.Diagnose().Last().Text, StringComparison.Ordinal);
        Assert.Empty((facts with { Links = [] }).FasterMachines);

        // A faster machine shows that the only link is not to blame.
        var withOneLink = facts with { Links = facts.Links[..1], HasSilentMachine = true };
        Assert.Equal("link-slow", withOneLink.Diagnose().First().Kind.Code);

        static SpeedFacts.Report ReportOf(string name, int sync)
        {
            var state = ScriptedCluster.Serving with { Speed = new(TimeSpan.FromMilliseconds(sync), IsSlow: false) };
            return new(name, state, TimeSpan.Zero);
        }
    }
}
