using System.Text.Json.Nodes;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>The process is killed before or after any step; the next one ends in the same state as if nothing had happened.</summary>
public sealed class InterruptionTests
{
    private sealed class KilledException : Exception;

    [Fact]
    public async Task Cluster_lifecycle_continues_after_a_kill_at_any_step()
    {
        var steps = await LiveAsync(killedAt: int.MaxValue);
        Assert.True(steps > 10, $"{steps} steps");
        for (var step = 0; step < steps; step++)
        {
            await LiveAsync(step);
        }
    }

    // Returns the number of points at which the process can be killed.
    private static async Task<int> LiveAsync(int killedAt)
    {
        using var world = new ApiWorld();
        var (moment, isKilled) = (0, false);
        world.Fleet.Interrupt = _ =>
        {
            isKilled |= moment++ == killedAt;
            if (isKilled)
            {
                throw new KilledException();
            }
        };

        var cluster = await world.CreateClusterAsync();
        var first = await world.CreateHsmAsync(cluster);
        await SettleAsync();
        var code = (string)(await world.DescribeAsync(cluster))["PreCoPassword"]!;
        Assert.StartsWith("code", code, StringComparison.Ordinal);
        Assert.Equal([(first, "ACTIVE")], await HsmsAsync());

        world.Fleet.Set(cluster, HsmState.Active);
        await SettleAsync();
        Assert.Equal("ACTIVE", await world.StateAsync(cluster));
        Assert.Single(await world.BackupsAsync());

        var second = await world.CreateHsmAsync(cluster, "b");
        await SettleAsync();
        Assert.Equal([(first, "ACTIVE"), (second, "ACTIVE")], await HsmsAsync());

        world.Clock.Advance(TimeSpan.FromMinutes(1));
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = first });
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = second });
        await SettleAsync();
        Assert.Empty(await HsmsAsync());
        Assert.All(await world.BackupsAsync(), backup => Assert.Equal("READY", (string)backup["BackupState"]!));

        // The backup that was made before the first HSM was deleted serves for the second, too, unless it was interrupted.
        var third = await world.CreateHsmAsync(cluster);
        await SettleAsync();
        Assert.Equal([(third, "DEGRADED")], await HsmsAsync());
        Assert.Equal((string)(await world.BackupsAsync())[0]["BackupId"]!, world.Fleet.Restored);

        world.Fleet.Set(cluster, HsmState.Active);
        await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = third });
        await SettleAsync();
        await world.CallAsync("DeleteCluster", new() { ["ClusterId"] = cluster });
        await SettleAsync();
        Assert.Equal("DELETED", await world.StateAsync(cluster));
        Assert.Equal(world.Fleet.Files.Order(), (await world.BackupsAsync()).Select(backup => (string)backup["BackupId"]!).Order());
        return moment;

        async Task<(string, string)[]> HsmsAsync() =>
            [.. (await world.DescribeAsync(cluster))["Hsms"]!.AsArray().Select(hsm => ((string)hsm!["HsmId"]!, (string)hsm["State"]!))];

        async Task SettleAsync()
        {
            await world.SettleAsync();
            if (isKilled)
            {
                isKilled = false;
                world.Restart();
                await world.SettleAsync();
            }
        }
    }

    [Fact]
    public async Task Tags_owners_and_retention_survive_a_restart()
    {
        using var world = new ApiWorld();
        var cluster = await world.CreateClusterAsync();
        await world.CallAsync(
            "TagResource",
            new() { ["ResourceId"] = cluster, ["TagList"] = new JsonArray(new JsonObject { ["Key"] = "team", ["Value"] = "payments" }) }
        );
        await world.CallAsync(
            "ModifyCluster",
            new()
            {
                ["ClusterId"] = cluster,
                ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = "7" },
            }
        );
        var before = (await world.DescribeAsync(cluster)).ToJsonString();
        world.Restart();
        Assert.Equal(before, (await world.DescribeAsync(cluster)).ToJsonString());
    }
}
