using Microsoft.Extensions.Logging.Abstractions;

namespace Strongroom.Node.Membership;

/// <summary>The loop that asks other HSMs whether they use the same store.</summary>
public sealed class HeadComparisonTests
{
    [Fact]
    public async Task Comparison_is_repeated_after_an_unexpected_failure()
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var commits = 0UL;
        var comparisons = 0;
        var compared = new TaskCompletionSource();
        var loop = HeadComparison.FollowAsync(() => Math.Min(commits++, 1), CompareAsync, NullLogger.Instance, new HurriedClock(), stopping.Token);
        await compared.Task.WaitAsync(TimeSpan.FromMinutes(1), stopping.Token);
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

    /// <summary>Every wait is over at once.</summary>
    private sealed class HurriedClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == Timeout.InfiniteTimeSpan ? dueTime : TimeSpan.FromMilliseconds(1), period);
    }
}
