using Strongroom.Aws;
using Strongroom.Kms.Throttling;

namespace Strongroom.Kms.Tests.Throttling;

public sealed class KeyPairQueueTests
{
    private readonly TaskCompletionSource<int> _pair = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Full_queue_throttles_only_further_RSA_pairs()
    {
        var queue = new KeyPairQueue(new TestClock());
        var waiting = Fill(queue, KeyPairQueue.MaxLength);
        var refused = await Assert.ThrowsAsync<AwsException>(() => queue.RunAsync("RSA_2048", () => Task.FromResult(1), Cancel));
        Assert.Equal(("ThrottlingException", 2), (refused.Code, await queue.RunAsync("ECC_NIST_P256", () => Task.FromResult(2), Cancel)));

        _pair.SetResult(0);
        await waiting;
        Assert.Equal(3, await queue.RunAsync("RSA_2048", () => Task.FromResult(3), Cancel));
    }

    [Fact]
    public async Task Call_that_is_abandoned_or_waits_too_long_never_reaches_the_HSM()
    {
        var clock = new TestClock();
        var queue = new KeyPairQueue(clock);
        var running = Fill(queue, KeyPairQueue.MaxRunning);
        var generated = 0;
        using var caller = new CancellationTokenSource();
        var abandoned = queue.RunAsync("RSA_4096", () => Task.FromResult(++generated), caller.Token);
        var late = queue.RunAsync("RSA_4096", () => Task.FromResult(++generated), Cancel);

        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        clock.Advance(KeyPairQueue.MaxWait);
        Assert.Equal("ThrottlingException", (await Assert.ThrowsAsync<AwsException>(() => late)).Code);

        _pair.SetResult(0);
        await running;
        Assert.Equal(0, generated);
    }

    private Task<int[]> Fill(KeyPairQueue queue, int calls) =>
        Task.WhenAll(Enumerable.Range(0, calls).Select(_ => queue.RunAsync("RSA_4096", () => _pair.Task, Cancel)));
}
