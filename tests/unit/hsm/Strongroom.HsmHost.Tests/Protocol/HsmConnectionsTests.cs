using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class HsmConnectionsTests
{
    [Fact]
    public async Task Pick_prefers_the_lane_and_then_the_fewest_calls()
    {
        var hsm = ScriptedStream.NewHsm();
        var connections = hsm.Connections;
        await using var busy = new ScriptedStream().Connect(hsm);
        await using var idle = new ScriptedStream().Connect(hsm);
        await using var ofKms = new ScriptedStream().Connect(hsm);
        await using var late = new ScriptedStream().Connect(hsm);
        ofKms.Lane = Lane.AsymmetricKms;
        connections.Add(busy);
        connections.Add(ofKms, sibling: busy);
        connections.Add(idle);
        connections.Add(idle);
        _ = ScriptedStream.CallAsync(busy, 1, CallKind.Home);
        _ = ScriptedStream.CallAsync(ofKms, 1, CallKind.Home);

        Assert.Equal((2, 2, 1), (connections.Load, connections.CountUsable(Lane.General), connections.CountUsable(Lane.AsymmetricKms)));
        Assert.Same(idle, connections.Pick());
        Assert.Same(ofKms, connections.Pick(Lane.AsymmetricKms));
        Assert.Equal((true, false), (connections.IsHeardWithin(TimeSpan.FromHours(1)), connections.IsHeardWithin(TimeSpan.Zero)));

        idle.Retire();
        ofKms.Retire();
        Assert.Equal(1, connections.CountUsable(Lane.General));
        Assert.Same(busy, connections.Pick(Lane.AsymmetricKms));

        connections.Retire();
        connections.Add(late, sibling: busy);
        Assert.Equal((false, false), (busy.IsUsable, late.IsOpen));
        Assert.Null(connections.Pick());
    }
}
