namespace Strongroom.Hsm.Tests.Cluster;

public sealed class StoreTroubleTests
{
    [Fact]
    public async Task HSM_reports_why_it_cannot_read_the_store_and_when_it_can_again()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        Assert.Null(await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));
        hsm.StoreIsAway = true;
        Assert.Equal("a test's store does not answer", await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));
        hsm.StoreIsAway = false;
        Assert.Null(await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));
    }
}
