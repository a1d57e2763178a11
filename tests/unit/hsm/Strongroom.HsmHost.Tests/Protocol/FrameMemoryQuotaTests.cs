using Strongroom.HsmHost.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class FrameMemoryQuotaTests
{
    private const int Megabyte = 1 << 20;
    private readonly FrameMemoryQuota _reception = new(new ConnectionLimits());

    [Fact]
    public async Task Each_source_has_its_own_quota_of_16_MiB()
    {
        for (var i = 0; i < 16; i++)
        {
            await _reception.TakeAsync("a", Megabyte, Cancel);
        }

        var waiting = _reception.TakeAsync("a", Megabyte, Cancel);
        await _reception.TakeAsync("b", Megabyte, Cancel);
        Assert.False(waiting.IsCompleted);
        _reception.Release("b", Megabyte);
        Assert.False(waiting.IsCompleted);
        _reception.Release("a", Megabyte);
        await waiting;
    }

    [Fact]
    public async Task All_sources_together_are_limited_to_64_MiB()
    {
        for (var i = 0; i < 64; i++)
        {
            await _reception.TakeAsync($"source {i / 8}", Megabyte, Cancel);
        }

        var waiting = _reception.TakeAsync("another", Megabyte, Cancel);
        Assert.False(waiting.IsCompleted);
        _reception.Release("source 0", Megabyte);
        await waiting;
    }

    [Fact]
    public async Task A_cancelled_waiter_takes_no_quota()
    {
        for (var i = 0; i < 16; i++)
        {
            await _reception.TakeAsync("a", Megabyte, Cancel);
        }

        using var giveUp = new CancellationTokenSource();
        var waiting = _reception.TakeAsync("a", Megabyte, giveUp.Token);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        _reception.Release("a", Megabyte);
        await _reception.TakeAsync("a", Megabyte, Cancel);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;
}
