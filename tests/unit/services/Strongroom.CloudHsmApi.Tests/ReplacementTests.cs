using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.CloudHsmApi.Work;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

public sealed class ReplacementTests
{
    [Fact]
    public async Task An_HSM_that_stays_dead_is_replaced_in_its_zone()
    {
        using var world = new ApiWorld();
        var (cluster, second) = await TwoHsmsAsync(world);
        world.Fleet.SetOne(second, null);
        await PassAsync(world, minutes: 9);
        Assert.Equal("DEGRADED", await world.StateAsync(cluster));
        Assert.Contains(world.Fleet.Read().Hsms, hsm => hsm.Hsm == second);

        await PassAsync(world, minutes: 3);
        Assert.Equal(["a", "b", "b"], world.Fleet.Read().Hsms.Select(hsm => hsm.Zone).Order());
        Assert.Contains("It has been replaced", (await world.DescribeAsync(cluster))["Hsms"]!.ToJsonString(), StringComparison.Ordinal);

        await PassAsync(world, minutes: 30);
        Assert.Equal(3, world.Fleet.Read().Hsms.Length);
    }

    [Fact]
    public async Task HSM_is_not_replaced_when_it_recovers_or_waits_for_an_admin()
    {
        using var world = new ApiWorld();
        var (cluster, second) = await TwoHsmsAsync(world);
        for (var i = 0; i < 4; i++)
        {
            world.Fleet.SetOne(second, HsmState.Failed);
            await PassAsync(world, minutes: 7);
            world.Fleet.SetOne(second, HsmState.Active);
            await PassAsync(world, minutes: 2);
        }

        world.Fleet.Refusal = "An admin decides.";
        world.Fleet.SetOne(second, HsmState.Failed);
        await PassAsync(world, minutes: 30);
        Assert.Contains(world.Fleet.Read().Hsms, hsm => hsm.Hsm == second);
        Assert.Equal("DEGRADED", await world.StateAsync(cluster));
    }

    [Fact]
    public async Task Dead_HSM_is_replaced_at_the_next_check_when_a_callers_change_came_first()
    {
        using var world = new ApiWorld();
        var (cluster, second) = await TwoHsmsAsync(world);
        var idle = world.EntryOf(cluster);
        using var folder = new TemporaryDirectory();
        using var records = ApiFile.Open(new Layout(folder.Path));
        var deadHsms = new DeadHsms(records, world.Fleet, world.Clock, NullLogger.Instance);
        world.Fleet.SetOne(second, null);
        await CheckAfterAsync(minutes: 1);

        records.Change(record => record.With(idle with { IsDeleting = true }));
        await CheckAfterAsync(minutes: 11);
        Assert.Empty(records.Current.Find(cluster)!.Replaced);

        records.Change(record => record.With(idle));
        await CheckAfterAsync(minutes: 2);
        Assert.Equal(second, Assert.Single(records.Current.Find(cluster)!.Replaced));

        Task CheckAfterAsync(int minutes)
        {
            world.Clock.Advance(TimeSpan.FromMinutes(minutes));
            return deadHsms.FindNextStep(idle)!(TestContext.Current.CancellationToken);
        }
    }

    private static async Task<(string Cluster, string Second)> TwoHsmsAsync(ApiWorld world)
    {
        var cluster = await world.ActiveClusterAsync();
        var second = await world.CreateHsmAsync(cluster, "b");
        await world.SettleAsync();
        return (cluster, second);
    }

    private static async Task PassAsync(ApiWorld world, int minutes)
    {
        for (var minute = 0; minute < minutes; minute++)
        {
            world.Clock.Advance(TimeSpan.FromMinutes(1));
            await world.SettleAsync();
        }
    }
}
