using System.Net;
using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Which HSM the .NET client chooses: by its options, by the cluster's list, and by what was lost.</summary>
public sealed class KnownHsmsTests
{
    private readonly TestClock _clock = new();

    [Fact]
    public void List_adds_new_HSMs_and_removes_old_ones()
    {
        var hsms = Known([At(1)]);
        hsms.List([Place("a", 1), Place("b", 2)]);
        Assert.Equal(2, hsms.All.Length);
        hsms.List([Place("c", 3)]);
        Assert.Equal(At(3), Home(hsms).Location.Last);
        Assert.Equal(2, hsms.All.Length); // the options still name the first
        hsms.List([]);
        Assert.Equal(2, hsms.All.Length); // no cluster is without HSMs
    }

    [Fact]
    public void Address_at_which_an_HSM_answers_is_kept()
    {
        var hsms = Known([At(1)]);
        hsms.Reached(Home(hsms), "a");
        hsms.List([Place("a", 77)]); // behind NAT it does not know by which address it is reached
        Assert.Equal(1, hsms.All.Length);
        Assert.Equal(At(1), Home(hsms).Location.Last);
        hsms.Lose(Home(hsms));
        hsms.List([Place("a", 77)]); // it may have moved: now both are tried
        Assert.Equal(2, hsms.All.Length);
    }

    [Fact]
    public void Home_HSM_is_in_the_preferred_zone()
    {
        for (var i = 0; i < 50; i++)
        {
            var hsms = Known([At(1), At(2), At(3)], zone: "y");
            hsms.List([Place("a", 1, "x"), Place("b", 2, "y"), Place("c", 3, "x")]);
            Assert.Equal("b", Home(hsms).Id);
            hsms.Lose(Home(hsms));
            Assert.NotEqual("b", Home(hsms).Id);
        }
    }

    [Fact]
    public void Lost_HSM_is_avoided_for_longer_each_time()
    {
        var hsms = Known([At(1), At(2)]);
        var lost = Home(hsms);
        hsms.Lose(lost);
        var home = Home(hsms);
        Assert.NotEqual(lost, home);
        Assert.True(hsms.IsLost(lost));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(hsms.IsLost(lost));
        hsms.Lose(lost);
        _clock.Advance(TimeSpan.FromSeconds(1.9));
        Assert.True(hsms.IsLost(lost));
        for (var i = 0; i < 20; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(30));
            Assert.False(hsms.IsLost(lost));
            hsms.Lose(lost);
        }

        hsms.Reached(lost, "a");
        Assert.False(hsms.IsLost(lost));
    }

    [Fact]
    public void Best_HSM_is_offered_again_when_it_is_no_longer_avoided()
    {
        var hsms = Known([At(1), At(2), At(3)]);
        var best = Home(hsms);
        hsms.Lose(best);
        hsms.MoveTo(Home(hsms));
        Assert.Null(hsms.Better());
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Same(best, hsms.Better());
    }

    [Theory]
    [InlineData(0.05, 16, null)]
    [InlineData(10, 0, null)]
    [InlineData(10, 16, "b")]
    public void Only_slow_work_leaves_the_zone(double milliseconds, int inFlight, string? scouted)
    {
        var hsms = Known([At(1)], zone: "y");
        hsms.List([Place("a", 1, "y"), Place("b", 2, "x")]);
        var home = Home(hsms);
        home.Pace.Note(TimeSpan.FromMilliseconds(milliseconds), 1);
        Assert.Equal(scouted, Spreading.Choose(hsms, home, isHomeAway: false, hsm => hsm == home ? inFlight : 0).Unconnected?.Id);
    }

    [Fact]
    public void Without_spreading_the_HSMs_are_tried_in_their_order()
    {
        var hsms = new KnownHsms([At(5), At(6), At(7)], "", isSpread: false, _clock);
        var tried = new List<KnownHsm>();
        while (hsms.Next(tried) is { } next)
        {
            tried.Add(next);
        }

        Assert.Equal([At(5), At(6), At(7)], tried.Select(hsm => hsm.Location.Last));
    }

    private static IPEndPoint At(byte last) => new(new IPAddress([10, 0, 0, last]), 2223);

    private static WireHsmPlace Place(string id, byte last, string zone = "x") => new(id, At(last).Address.ToString(), 2223, zone);

    private static KnownHsm Home(KnownHsms hsms) => hsms.Next([])!;

    private KnownHsms Known(IPEndPoint[] configured, string zone = "") => new(configured, zone, isSpread: true, _clock);
}
