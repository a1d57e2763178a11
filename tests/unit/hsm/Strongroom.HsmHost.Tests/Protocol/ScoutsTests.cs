using Strongroom.Client.Connections;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class ScoutsTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HSM_is_avoided_while_it_is_behind_or_refuses_the_ticket(bool isBehind)
    {
        using var lone = new LoneHsm();
        using var connector = new Connector(lone.Options);
        await using var watch = new SilenceWatch(_ => Task.CompletedTask, new TestClock());
        var hsms = new KnownHsms(lone.Options.Hsms, "", isSpread: false, new TestClock());
        var (scouts, hsm) = (new Scouts(lone.Options, connector, hsms, watch, Cancel), hsms.All[0]);
        connector.Login.Change(connector.CreateTicket(new byte[1], 3600), null);
        (lone.Hsm.IsBehind, lone.Hsm.RefusesTickets) = (isBehind, !isBehind);

        Assert.False(await scouts.TryReachAsync(hsm));
        Assert.Equal((true, 0), (hsm.IsDown, watch.Connections.Count()));

        (lone.Hsm.IsBehind, lone.Hsm.RefusesTickets) = (false, false);
        await Waiting.UntilAsync(() => scouts.TryReachAsync(hsm));
        Assert.True(await scouts.TryReachAsync(hsm));
        Assert.Equal((false, lone.Hsm.Id), (hsm.IsDown, hsm.Id));
        Assert.Same(hsm.Connections.Pick(), Assert.Single(watch.Connections));
    }

    [Fact]
    public async Task Failed_scout_does_not_give_up_an_HSM_that_has_become_home()
    {
        using var lone = new LoneHsm();
        using var connector = new Connector(lone.Options);
        await using var watch = new SilenceWatch(_ => Task.CompletedTask, new TestClock());
        var hsms = new KnownHsms(lone.Options.Hsms, "", isSpread: false, new TestClock());
        var hsm = hsms.All[0];
        hsms.MoveHomeTo(hsm);
        lone.Hsm.IsStopped = true;

        Assert.False(await new Scouts(lone.Options, connector, hsms, watch, Cancel).TryReachAsync(hsm));
        Assert.False(hsm.IsDown);
    }

    [Fact]
    public async Task Busy_connection_gets_further_ones_up_to_the_limit()
    {
        using var lone = new LoneHsm();
        using var connector = new Connector(lone.Options);
        await using var watch = new SilenceWatch(_ => Task.CompletedTask, new TestClock());
        var hsms = new KnownHsms(lone.Options.Hsms, "", isSpread: false, new TestClock());
        var (scouts, hsm) = (new Scouts(lone.Options with { Connections = 2 }, connector, hsms, watch, Cancel), hsms.All[0]);
        await Waiting.UntilAsync(() => scouts.TryReachAsync(hsm));
        var first = hsm.Connections.Pick()!;
        lone.Hsm.Work = () => new TaskCompletionSource().Task;
        _ = first.CallAsync<EchoRequest, EchoReply>(connector.NextId(), new(new byte[1]), Waiting.Limit, Cancel, CallKind.Home);

        await Waiting.UntilAsync(() => scouts.Pick(hsm, Lane.General) != first);

        Assert.Equal((2, 2), (hsm.Connections.CountUsable(Lane.General), watch.Connections.Count()));
    }

    [Fact]
    public async Task Client_returns_to_a_better_HSM_and_forgets_its_former_home()
    {
        using var lone = new LoneHsm();
        using var connector = new Connector(lone.Options);
        await using var watch = new SilenceWatch(_ => Task.CompletedTask, new TestClock());
        var hsms = new KnownHsms(lone.Options.Hsms, "", isSpread: false, new TestClock());
        hsms.ApplyList([lone.Hsm.Place]);
        var state = new HomeState();
        var scouts = new Scouts(lone.Options, connector, hsms, watch, Cancel);
        var home = new Home(Waiting.Limit, connector, hsms, state, scouts, ownsLogin: true);
        await using var former = new ScriptedStream().Connect(ScriptedStream.NewHsm());
        home.MakeHome(former);

        await Waiting.UntilAsync(() =>
        {
            hsms.MarkReached(hsms.All[0], lone.Hsm.Id);
            home.MoveOrReviewIfDue();
            return hsms.Home == hsms.All[0];
        });

        Assert.Equal($"The client has moved from hsm to {lone.Hsm.Id}", Assert.Single(lone.Log.Beginning("The client has moved")));
        Assert.Equal((false, false, lone.Hsm.Id), (former.IsUsable, home.ChangeGate.IsHeld, home.Visit!.Hsm));

        state.RecordSuccess(new CreateObjectRequest(3, 1, []), new CreateObjectReply(FakeHsm.SessionKey));
        home.MakeHome(hsms.Home!.Connections.Pick()!);
        Assert.True(state.Exists);
        home.MakeHome(former);
        Assert.False(state.Exists);
    }
}
