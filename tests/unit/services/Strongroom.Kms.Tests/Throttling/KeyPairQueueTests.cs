using Strongroom.Aws;
using Strongroom.Kms.Throttling;

namespace Strongroom.Kms.Tests.Throttling;

public sealed class KeyPairQueueTests
{
    [Fact]
    public async Task Full_queue_throttles_only_further_RSA_pairs()
    {
        var (queue, pair) = (new KeyPairQueue(), new TaskCompletionSource<int>());
        var waiting = Task.WhenAll(Enumerable.Range(0, KeyPairQueue.MaxLength).Select(_ => queue.RunAsync("RSA_4096", () => pair.Task)));
        var refused = await Assert.ThrowsAsync<AwsException>(() => queue.RunAsync("RSA_2048", () => Task.FromResult(1)));
        Assert.Equal(("ThrottlingException", 2), (refused.Code, await queue.RunAsync("ECC_NIST_P256", () => Task.FromResult(2))));

        pair.SetResult(0);
        await waiting;
        Assert.Equal(3, await queue.RunAsync("RSA_2048", () => Task.FromResult(3)));
    }
}
