using Strongroom.Deployment.Health.Status.OfMachines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status.OfMachines;

public sealed class TimeBudgetTests
{
    private readonly TimeBudget _spent = new(new CancellationToken(canceled: true));

    [Fact]
    public async Task Finished_part_counts_when_the_time_is_over()
    {
        Assert.Equal(1, await _spent.WaitOrFallBackAsync(Task.FromResult(1), 0, "etcd"));
        await Assert.ThrowsAsync<IOException>(() => _spent.WaitOrFallBackAsync(Task.FromException<int>(new IOException()), 0));
        Assert.Empty(_spent.Findings);
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Hanging_part_gets_its_fallback_and_is_named_once()
    {
        var never = new TaskCompletionSource<int>().Task;

        var results = await Task.WhenAll(
            _spent.WaitOrFallBackAsync(never, 1, "etcd"),
            _spent.WaitOrFallBackAsync(never, 2, "etcd"),
            _spent.WaitOrFallBackAsync(never, 3)
        );

        Assert.Equal([1, 2, 3], results);
        Assert.Equal("there was no time to check etcd", Assert.Single(_spent.Findings).Text);
    }
}
