using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Client;

namespace Strongroom.Kms.Tests;

/// <summary>The answers of a KMS that is not serving.</summary>
public sealed class KmsServerTests
{
    [Fact]
    public async Task Starting_HSMs_are_not_reported_as_a_failure()
    {
        var (tries, tried) = (0, new TaskCompletionSource());
        using var stop = new CancellationTokenSource();
        using var kms = new KmsServer(
            _ =>
            {
                if (++tries == 2)
                {
                    tried.SetResult();
                }

                throw new HsmUnreachableException("no HSM answers", mayHaveTakenEffect: false);
            },
            NullLogger.Instance,
            TimeProvider.System
        );
        var running = kms.RunAsync(stop.Token);
        await tried.Task.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken);
        Assert.Equal((false, "it is just starting"), kms.Status);
        await stop.CancelAsync();
        await running;
    }
}
