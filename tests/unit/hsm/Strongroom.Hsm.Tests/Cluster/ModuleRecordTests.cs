using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.KmsKeys;

namespace Strongroom.Hsm.Tests.Cluster;

public sealed class ModuleRecordTests
{
    [Fact]
    public async Task Requests_and_overlaps_are_refused_while_an_hsm_is_too_old_for_them()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        await hsm.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName) with { RecordForm = SharedRecord.Form }, KmsHsm.Certificate);
        TestInstance admin = await hsm.AdminAsync();

        Assert.Equal(Rv.FunctionNotSupported, (await hsm.Module.Approvals.OpenAsync("an act", "", QuorumService.Cluster, TestHsm.Cancel)).Rv);
        Assert.Equal(Rv.FunctionNotSupported, (await ReplaceAsync(60)).Rv);
        Assert.Equal(Outcome.Ok, await ReplaceAsync(0));
        Assert.Empty(hsm.Module.Parts.State.ModuleRecords);

        ValueTask<Outcome> ReplaceAsync(ulong overlap) =>
            hsm.Module.Users.ReplacePasswordAsync(admin.Caller, "alice", TestHsm.Bytes("another-password"), overlap, TestHsm.Cancel);
    }
}
