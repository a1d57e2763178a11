using Microsoft.Extensions.Logging.Abstractions;

namespace Strongroom.HsmHost.Membership;

/// <summary>The loop that asks other HSMs whether they use the same store.</summary>
public sealed class HeadComparisonTests
{
    [Fact]
    public async Task Comparison_is_repeated_after_an_unexpected_failure()
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var clock = new TestClock();
        var commits = 0UL;
        var comparisons = 0;
        var compared = new TaskCompletionSource();
        var loop = HeadComparison.CompareAfterWritesAsync(() => Math.Min(commits++, 1), CompareAsync, NullLogger.Instance, clock, stopping.Token);

        // The loop waits before each comparison, and pauses after the one that fails.
        for (var waits = 0; waits < 3; waits++)
        {
            clock.Advance(await clock.NextWaitAsync());
        }

        await compared.Task.WaitAsync(Waiting.Limit, stopping.Token);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
        Assert.Equal(2, comparisons);

        Task CompareAsync()
        {
            if (++comparisons == 1)
            {
                throw new FormatException("a member's address can't be read");
            }

            compared.SetResult();
            return Task.CompletedTask;
        }
    }
}
