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
        hsms.ApplyList([Place("a", 1), Place("b", 2)]);
        Assert.Equal(2, hsms.All.Length);
        hsms.ApplyList([Place("c", 3)]);
        Assert.Equal(At(3), Home(hsms).Location.Last);
        Assert.Equal(2, hsms.All.Length); // the options still name the first
        hsms.ApplyList([]);
        Assert.Equal(2, hsms.All.Length); // no cluster is without HSMs
    }

    [Fact]
    public void Address_at_which_an_HSM_answers_is_kept()
    {
        var hsms = Known([At(1)]);
        hsms.MarkReached(Home(hsms), "a");
        hsms.ApplyList([Place("a", 77)]); // behind NAT it does not know by which address it is reached
        Assert.Equal(1, hsms.All.Length);
        Assert.Equal(At(1), Home(hsms).Location.Last);
        hsms.MarkLost(Home(hsms));
        hsms.ApplyList([Place("a", 77)]); // it may have moved: now both are tried
        Assert.Equal(2, hsms.All.Length);
    }

    [Fact]
    public void Working_home_stays_listed_when_the_options_also_have_its_reported_address()
    {
        var hsms = Known([At(1), At(77)]);
        var home = hsms.All[0];
        hsms.MarkReached(home, "a");
        hsms.MoveHomeTo(home);

        hsms.ApplyList([Place("a", 77)]);
        Assert.Equal((true, false, false), (home.IsListed, home.IsDown, hsms.All[1].IsListed));

        hsms.MarkLost(home);
        hsms.ApplyList([Place("a", 77)]);
        Assert.Equal((false, true), (home.IsListed, hsms.All[1].IsListed));
    }

    [Fact]
    public void HSM_keeps_its_rank_at_a_new_address()
    {
        var hsms = Known([At(1)]);
        hsms.MarkReached(hsms.All[0], "a");
        hsms.MarkLost(hsms.All[0]);

        hsms.ApplyList([Place("a", 77)]);

        Assert.Equal(hsms.All[0].Rank, hsms.All[1].Rank);
    }

    [Fact]
    public void Working_home_is_tried_first_and_only_a_better_HSM_is_offered()
    {
        var hsms = new KnownHsms([At(1)], "y", isSpread: false, _clock);
        hsms.ApplyList([Place("far", 2), Place("near", 3, "y"), Place("also near", 4, "y")]);

        hsms.MoveHomeTo(hsms.All[1]);
        Assert.Equal("far near", $"{Home(hsms).Id} {hsms.FindBetterThanHome()?.Id}");
        Assert.Equal("near", hsms.PickNext([hsms.All[1]])?.Id);

        hsms.MoveHomeTo(hsms.All[3]);
        Assert.Null(hsms.FindBetterThanHome());
    }

    [Fact]
    public void Home_HSM_is_in_the_preferred_zone()
    {
        for (var i = 0; i < 50; i++)
        {
            var hsms = Known([At(1), At(2), At(3)], zone: "y");
            hsms.ApplyList([Place("a", 1, "x"), Place("b", 2, "y"), Place("c", 3, "x")]);
            Assert.Equal("b", Home(hsms).Id);
            hsms.MarkLost(Home(hsms));
            Assert.NotEqual("b", Home(hsms).Id);
        }
    }

    [Fact]
    public void Lost_HSM_is_avoided_for_longer_each_time()
    {
        var hsms = Known([At(1), At(2)]);
        var lost = Home(hsms);
        hsms.MarkLost(lost);
        var home = Home(hsms);
        Assert.NotEqual(lost, home);
        Assert.True(hsms.IsAvoided(lost));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(hsms.IsAvoided(lost));
        hsms.MarkLost(lost);
        _clock.Advance(TimeSpan.FromSeconds(1.9));
        Assert.True(hsms.IsAvoided(lost));
        for (var i = 0; i < 20; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(30));
            Assert.False(hsms.IsAvoided(lost));
            hsms.MarkLost(lost);
        }

        hsms.MarkReached(lost, "a");
        Assert.False(hsms.IsAvoided(lost));
    }

    [Fact]
    public void Best_HSM_is_offered_again_when_it_is_no_longer_avoided()
    {
        var hsms = Known([At(1), At(2), At(3)]);
        var best = Home(hsms);
        hsms.MarkLost(best);
        hsms.MoveHomeTo(Home(hsms));
        Assert.Null(hsms.FindBetterThanHome());
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Same(best, hsms.FindBetterThanHome());
    }

    [Theory]
    [InlineData(0.05, 16, null)]
    [InlineData(10, 0, null)]
    [InlineData(10, 16, "b")]
    public void Only_slow_work_leaves_the_zone(double milliseconds, int inFlight, string? scouted)
    {
        var hsms = Known([At(1)], zone: "y");
        hsms.ApplyList([Place("a", 1, "y"), Place("b", 2, "x")]);
        var home = Home(hsms);
        home.Pace.Record(TimeSpan.FromMilliseconds(milliseconds), 1);
        Assert.Equal(scouted, Spreading.Choose(hsms, home, isHomeAway: false, hsm => hsm == home ? inFlight : 0).Unconnected?.Id);
    }

    [Fact]
    public void Without_spreading_the_HSMs_are_tried_in_their_order()
    {
        var hsms = new KnownHsms([At(5), At(6), At(7)], "", isSpread: false, _clock);
        var tried = new List<KnownHsm>();
        while (hsms.PickNext(tried) is { } next)
        {
            tried.Add(next);
        }

        Assert.Equal([At(5), At(6), At(7)], tried.Select(hsm => hsm.Location.Last));
    }

    [Fact]
    public void List_ignores_unusable_addresses_and_follows_an_HSM_that_has_moved()
    {
        var hsms = Known([At(1), At(1)]);
        hsms.ApplyList([
            Place("a", 1),
            Place("b", 2),
            Place("c", 3) with
            {
                Port = 0,
            },
            Place("d", 4) with
            {
                Port = 65536,
            },
            Place("e", 5) with
            {
                Address = "e",
            },
        ]);
        var moving = hsms.All[1];
        hsms.MoveHomeTo(hsms.All[0]);

        hsms.ApplyList([Place("b", 9, "y") with { Port = 65535 }]);

        Assert.Equal((2, true, "y"), (hsms.All.Length, hsms.All[1] == moving, moving.Zone));
        Assert.Equal(new IPEndPoint(At(9).Address, 65535), moving.Location.Last);
        Assert.Equal((false, true), (hsms.All[0].IsListed, hsms.All[0].IsDown));
    }

    [Fact]
    public async Task Connections_close_when_their_HSM_is_left_lost_or_unlisted()
    {
        var hsms = Known([At(1), At(2), At(3), At(4)]);
        var all = hsms.All.ToArray();
        var open = Array.ConvertAll(all, hsm => new ScriptedStream().Connect(hsm));
        Array.ForEach(open, connection => connection.Hsm!.Connections.Add(connection));

        hsms.MoveHomeTo(all[0]);
        hsms.MoveHomeTo(all[1]);
        hsms.MoveHomeTo(all[1]);
        hsms.MarkLostUnlessHome(all[1]);
        hsms.MarkLostUnlessHome(all[2]);
        hsms.ApplyList([Place("a", 1), Place("b", 2), Place("c", 3)]);

        Assert.Equal([false, true, false, false], open.Select(connection => connection.IsOpen));
        Assert.Equal(1, hsms.Moves);
        await open[1].DisposeAsync();
    }

    [Fact]
    public void HSM_that_was_lost_first_is_tried_first_and_old_losses_are_forgotten()
    {
        var hsms = new KnownHsms([At(1), At(2)], "", isSpread: false, _clock);
        var (first, second) = (hsms.All[0], hsms.All[1]);
        hsms.MarkLost(second);
        _clock.Advance(TimeSpan.FromSeconds(0.5));
        hsms.MarkLost(first);
        hsms.MarkLost(second);
        Assert.Same(second, Home(hsms));

        _clock.Advance(TimeSpan.FromSeconds(61));
        hsms.MarkReached(second, "b");
        Assert.Same(second, Home(hsms));
        hsms.MarkLost(first);
        Assert.Equal(TimeSpan.FromSeconds(1), first.LostUntil - first.LostAt);
    }

    [Theory]
    [InlineData(0, 0, 0, "", "")]
    [InlineData(5, 1, 2, "b", "")]
    [InlineData(5, 2, 1, "b", "c")]
    [InlineData(5, 6, 1, "", "c")]
    public async Task Call_goes_to_the_HSM_that_is_expected_to_answer_first(int atHome, int atB, int atC, string connected, string scouted)
    {
        var hsms = Known([At(1), At(5)]);
        hsms.ApplyList([Place("a", 1), Place("b", 2), Place("c", 3), Place("lost", 4)]);
        var (home, b) = (hsms.All[0], hsms.All[2]);
        hsms.MarkLost(hsms.All[4]);
        await using var connection = new ScriptedStream().Connect(b);
        b.Connections.Add(connection);
        home.Pace.Record(TimeSpan.FromMilliseconds(10), 1);
        var inFlight = new Dictionary<string, int>
        {
            ["a"] = atHome,
            ["b"] = atB,
            ["c"] = atC,
        };

        var chosen = Spreading.Choose(hsms, home, isHomeAway: false, hsm => inFlight.GetValueOrDefault(hsm.Id));

        Assert.Equal((connected, scouted), (chosen.Connected?.Id ?? "", chosen.Unconnected?.Id ?? ""));
    }

    private static IPEndPoint At(byte last) => new(new IPAddress([10, 0, 0, last]), 2223);

    private static WireHsmPlace Place(string id, byte last, string zone = "x") => new(id, At(last).Address.ToString(), 2223, zone);

    private static KnownHsm Home(KnownHsms hsms) => hsms.PickNext([])!;

    private KnownHsms Known(IPEndPoint[] configured, string zone = "") => new(configured, zone, isSpread: true, _clock);
}
