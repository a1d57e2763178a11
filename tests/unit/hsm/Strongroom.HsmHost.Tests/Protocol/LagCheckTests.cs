using Strongroom.Client;
using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Checks don't overlap. So the first ping of a second check shows that the first check has ended.</summary>
public sealed class LagCheckTests : IDisposable
{
    private readonly LoneHsm _lone = new();
    private readonly CancellationTokenSource _ended = new();
    private readonly FakeHsm _other;
    private readonly Connector _connector;
    private readonly KnownHsms _hsms;

    public LagCheckTests()
    {
        _other = new(_lone.Customer);
        _connector = new(_lone.Options with { Trust = ClusterTrust.FromKeys(_lone.Hsm.KeySha256, _other.KeySha256) });
        _hsms = new([_lone.Hsm.EndPoint, _other.EndPoint], "", isSpread: false, new TestClock());
        _hsms.MoveHomeTo(_hsms.All[0]);
    }

    public void Dispose()
    {
        _ended.Cancel();
        _ended.Dispose();
        _connector.Dispose();
        _other.Dispose();
        _lone.Dispose();
    }

    [Fact]
    public async Task Home_is_kept_when_the_other_HSM_is_behind_too()
    {
        _lone.Hsm.IsBehind = true;
        _other.IsBehind = true;

        await CheckUntilAsync(pingsOfOther: 2);

        Assert.Equal((false, 0), (_hsms.Home!.IsDown, _lone.Hsm.Pings));
    }

    [Fact]
    public async Task Home_is_kept_when_it_catches_up_within_the_patience()
    {
        _lone.Hsm.Receiving = _ => _lone.Hsm.IsBehind = _lone.Hsm.Pings == 0;

        await CheckUntilAsync(pingsOfOther: 3);

        Assert.False(_hsms.Home!.IsDown);
    }

    private Task CheckUntilAsync(int pingsOfOther)
    {
        var check = new LagCheck(TimeSpan.Zero, _connector, _hsms, _ended.Token);
        return Waiting.UntilAsync(() =>
        {
            check.StartCheck(_hsms.Home!);
            return _other.Pings >= pingsOfOther;
        });
    }
}
