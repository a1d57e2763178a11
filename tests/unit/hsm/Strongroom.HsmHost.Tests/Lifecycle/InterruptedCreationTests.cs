using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.Identity;

namespace Strongroom.HsmHost.Lifecycle;

public sealed class InterruptedCreationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Store_is_cleared_only_by_its_own_HSM_and_only_before_the_initialization()
    {
        using var hsm = new BlankHsm();
        await (await hsm.BeginClusterAsync()).DisposeAsync();
        var keyFile = hsm.State.File(EpochKeyItem.Name);
        File.Move(keyFile, keyFile + ".own");
        Assert.False(await ClearAsync());
        EpochKeyItem.GenerateAndStore(hsm.State, hsm.Root);
        Assert.False(await ClearAsync());

        File.Move(keyFile + ".own", keyFile, overwrite: true);
        Assert.True(await ClearAsync());
        Assert.True(await ClearAsync());
        await using (var repeated = await hsm.BeginClusterAsync())
        {
            repeated.Identity.WriteCreationItem();
        }

        // With an older anchor, the HSM also checks the store's history.
        var anchor = await File.ReadAllBytesAsync(hsm.State.File(AnchoredStore.AnchorItem), Cancel);
        await using (var opened = await hsm.Opener.OpenAsync(new(hsm.State, TimeProvider.System), Cancel))
        {
            Assert.True((await opened.Module.Cluster.LetHsmsJoinAsync(Cancel)).IsOk);
        }

        await File.WriteAllBytesAsync(hsm.State.File(AnchoredStore.AnchorItem), anchor, Cancel);
        await using (var opened = await hsm.Opener.OpenAsync(new(hsm.State, TimeProvider.System), Cancel))
        {
            Assert.True((await opened.Module.Membership.ReplaceCertificateAsync(null, "certificate", "CA", null, Cancel)).IsOk);
        }

        Assert.False(await ClearAsync());

        Task<bool> ClearAsync() => new InterruptedCreation(hsm.State, hsm.Root).TryClearAsync(new(TestHsm.Cluster), Cancel);
    }
}
