using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.Cluster;

public sealed class LastChangeTests
{
    [Theory]
    [InlineData("create a user")]
    [InlineData("delete a user")]
    [InlineData("change another admin's password")]
    [InlineData("register a trust anchor")]
    [InlineData("change a setting")]
    [InlineData("mark a key as trusted")]
    public async Task Change_counts(string change)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        ulong before = world.Module.ReadReport().LastChange;

        Assert.Equal(Outcome.Ok, await GatedOperations.All[change].Try(world));

        Assert.True(world.Module.ReadReport().LastChange > before);
    }

    [Fact]
    public async Task Logins_do_not_count_and_a_deletion_counts_after_a_restart()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        ulong before = world.Module.ReadReport().LastChange;
        await world.Hsm.TryLoginAsync("carol:wrong-password");
        await world.Hsm.UserAsync("dave");
        Assert.Equal(before, world.Module.ReadReport().LastChange);

        Assert.Equal(Outcome.Ok, await world.Hsm.DestroyAsync(world.Alice, world.FreeKey));
        await world.Hsm.RestartAsync();
        Assert.True(world.Module.ReadReport().LastChange > before);
    }
}
