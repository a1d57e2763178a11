using System.Text.Json.Nodes;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>DeleteHsm of several HSMs at once, and beside `hsm delete`.</summary>
public sealed class LastHsmTests : IDisposable
{
    private readonly ApiWorld _world = new();

    [Fact]
    public async Task Second_DeleteHsm_is_refused_where_the_last_HSM_must_stay()
    {
        var (cluster, first, second) = await TwoHsmsAsync();
        _world.Fleet.KeepsLast = true;

        await _world.CallAsync("DeleteHsm", Of(cluster, first));
        Assert.Contains("last", (await _world.RefusedAsync("DeleteHsm", Of(cluster, second))).Message, StringComparison.Ordinal);
        await _world.SettleAsync();

        Assert.Equal([second], Hsms());
    }

    [Fact]
    public async Task Both_HSMs_are_deleted_when_deleting_the_last_HSM_is_allowed()
    {
        var (cluster, first, second) = await TwoHsmsAsync();

        await _world.CallAsync("DeleteHsm", Of(cluster, first));
        await _world.CallAsync("DeleteHsm", Of(cluster, second));
        await _world.SettleAsync();

        Assert.Empty(Hsms());
    }

    [Fact]
    public async Task Deletion_is_dropped_when_a_command_has_removed_the_other_HSM_meanwhile()
    {
        var (cluster, first, second) = await TwoHsmsAsync();

        await _world.CallAsync("DeleteHsm", Of(cluster, first));
        _world.Fleet.RemoveByCommand(second);
        await _world.SettleAsync();
        Assert.Equal([first], Hsms());

        // The refused deletion also does not take effect later, when there is another HSM.
        var third = await _world.CreateHsmAsync(cluster, "b");
        await _world.SettleAsync();
        Assert.Equal([first, third], Hsms());
    }

    [Fact]
    public async Task DeleteCluster_keeps_a_cluster_that_a_command_has_restored_meanwhile()
    {
        var cluster = await _world.ActiveClusterAsync();
        await _world.CallAsync("DeleteHsm", Of(cluster, Assert.Single(Hsms())));
        await _world.SettleAsync();

        await _world.CallAsync("DeleteCluster", new() { ["ClusterId"] = cluster });
        _world.Fleet.RestoreByCommand(cluster);
        await _world.SettleAsync();

        Assert.Single(Hsms());
        Assert.Equal("ACTIVE", await _world.StateAsync(cluster));
    }

    public void Dispose() => _world.Dispose();

    private static JsonObject Of(string cluster, string hsm) => new() { ["ClusterId"] = cluster, ["HsmId"] = hsm };

    private string[] Hsms() => [.. _world.Fleet.Read().Hsms.Select(hsm => hsm.Hsm)];

    private async Task<(string Cluster, string First, string Second)> TwoHsmsAsync()
    {
        var cluster = await _world.ActiveClusterAsync();
        await _world.CreateHsmAsync(cluster, "b");
        await _world.SettleAsync();
        _world.Fleet.Set(cluster, HsmState.Active);
        return Hsms() is [var first, var second] ? (cluster, first, second) : throw new InvalidOperationException("The cluster has not got two HSMs.");
    }
}
