using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.Cluster;

public sealed class DeclinedProtectionsTests
{
    [Theory]
    [InlineData("wrap-with-trusted")]
    [InlineData("named-approvals")]
    [InlineData("approve-rights")]
    public async Task Only_approving_admins_decide_a_protection(string name)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.TurnOnAsync();

        QuorumWorld.AssertNeedsApprovals(await world.Module.Cluster.ChangeSettingsAsync(world.Admin.Caller, [(name, "off")], TestHsm.Cancel));
        var records = world.Module.SharedRecords;
        Outcome<ulong> byOperator = await records.WriteAsync(records.Read().Version, new($"declined-protections/{name}", "{}"u8.ToArray()), TestHsm.Cancel);
        Assert.Equal(Rv.ArgumentsBad, byOperator.Rv);
        Assert.Contains(name, world.Module.ReadReport().UndecidedProtections!);

        foreach (string value in (string[])["off", "on", "off"])
        {
            await world.SetAsync(name, value);
            Assert.Equal(Metrics.Protections.All.Except([name]), world.Module.ReadReport().UndecidedProtections!);
            Assert.Equal(value == "on", records.Find($"declined-protections/{name}").IsEmpty);
        }
    }
}
