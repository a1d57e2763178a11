using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.KmsKeys;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Tests.Cluster;

public sealed class StoreTroubleTests
{
    [Fact]
    public async Task Right_and_wrong_passwords_fail_alike_while_the_store_of_several_HSMs_is_away()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        await hsm.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName), KmsHsm.Certificate);
        await hsm.WriteElsewhereAsync(Change.Put(MemberRecord.PathOf("hsm-otherothero"), MemberRecord.Write(KmsHsm.Member("hsm-otherothero"))));
        Assert.Null(await hsm.Module.FindStoreTroubleAsync(TestHsm.Cancel));

        hsm.StoreIsAway = true;
        Assert.Equal(Refusals.StoreBusy, (await hsm.TryLoginAsync("alice:wrong-password")).Cause);
        Assert.Equal(Refusals.StoreBusy, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
    }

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
