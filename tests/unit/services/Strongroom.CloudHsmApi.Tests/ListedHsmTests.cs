namespace Strongroom.CloudHsmApi.Tests;

/// <summary>Scripts poll DescribeClusters, and continue as soon as it shows the state that they wait for.</summary>
public sealed class ListedHsmTests : IDisposable
{
    private readonly ApiWorld _world = new();

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task Removed_HSM_is_listed_as_long_as_DeleteCluster_counts_it()
    {
        var cluster = await _world.CreateClusterAsync();
        var hsm = await _world.CreateHsmAsync(cluster);
        await _world.SettleAsync();
        await _world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = hsm });
        _world.Fleet.RemoveByCommand(hsm);

        await _world.RefusedAsync("DeleteCluster", new() { ["ClusterId"] = cluster });
        Assert.Equal(["DELETE_IN_PROGRESS"], await StatesAsync(cluster));

        await _world.SettleAsync();
        Assert.Empty(await StatesAsync(cluster));
        await _world.CallAsync("DeleteCluster", new() { ["ClusterId"] = cluster });
    }

    [Fact]
    public async Task Description_shows_the_result_of_a_task_that_ends_during_the_call()
    {
        var cluster = await _world.CreateClusterAsync();
        var hsm = await _world.CreateHsmAsync(cluster);
        _world.Fleet.DuringNextDescription = _world.SettleAsync;
        Assert.Equal(["ACTIVE"], await StatesAsync(cluster));

        await _world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = hsm });
        _world.Fleet.DuringNextDescription = _world.SettleAsync;
        Assert.Empty(await StatesAsync(cluster));
    }

    private async Task<string[]> StatesAsync(string cluster) =>
        [.. (await _world.DescribeAsync(cluster))["Hsms"]!.AsArray().Select(hsm => (string)hsm!["State"]!)];
}
