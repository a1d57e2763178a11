using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store;
using Strongroom.Store.Commits;
using static Strongroom.Hsm.Tests.KmsKeys.KmsHsm;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>Messages of KMS servers about the deletion of a key may arrive late, twice or in another order.</summary>
public sealed class ScheduledDeletionTests
{
    private static CancellationToken Cancel => TestHsm.Cancel;

    [Fact]
    public async Task Late_message_changes_nothing()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall call, ReadOnlyMemory<byte> token) = Make(hsm, server);

        // The key's deletion was requested and then cancelled, but the first message arrives last.
        Assert.True(await SetAsync(0, 2));
        Assert.True(await SetAsync(7, 1));
        Assert.Equal(Outcome.Ok, Use());
        Assert.True(await SetAsync(7, 3));
        Assert.True(await SetAsync(0, 2));
        Assert.Equal(Refusals.KmsKeyEnding, Use().Cause);
        await hsm.RestartAsync();
        server.Attach(hsm.Module);
        Assert.True(await SetAsync(0, 3));
        Assert.Equal([(call.Key.ToString(), true, 3UL)], hsm.Module.KeyTokens.ListDeletions(server.Caller, "", 9).Value);
        Assert.Empty(hsm.Module.KeyTokens.ListDeletions(server.Caller, call.Key.ToString(), 9).Value);
        Assert.True(await SetAsync(0, 4));
        Assert.Equal(Outcome.Ok, Use());

        // After the key was deleted, no message restores it.
        Assert.True(await SetAsync(7, 5));
        await PassAsync(hsm, TimeSpan.FromDays(7));
        Assert.False(await SetAsync(0, 6));
        Assert.Equal(Refusals.KmsKeyEnded, Use().Cause);

        async Task<bool> SetAsync(int days, ulong version) => (await hsm.Module.KeyTokens.SetDeletionAsync(server.Caller, call, days, version, Cancel)).IsOk;

        Outcome Use() => hsm.Module.KeyTokens.Seal(server.Caller, call, token, default, TestHsm.Bytes("data"), 0, null).WithoutValue();
    }

    [Fact]
    public async Task Stored_deletion_and_messages_without_a_version_are_understood()
    {
        await using TestHsm hsm = await FoundAsync();
        TestInstance server = await EnrolAsync(hsm, "kms-1");
        (KmsCall call, _) = Make(hsm, server);
        byte[] unordered = RecordCbor.Write(2, 1, writer => writer.WriteInt64(hsm.Clock.Now.AddDays(7).ToUnixTimeSeconds()));
        await hsm.WriteElsewhereAsync(Change.Put(KmsRecords.PathOfDeletion(call.Key.ToString()), unordered));
        Assert.Null(await hsm.Module.FindStoreTroubleAsync(Cancel));
        AssertKnown(isEnding: true, version: 0);

        Assert.True((await hsm.Module.KeyTokens.SetDeletionAsync(server.Caller, call, 0, 2, Cancel)).IsOk);
        AssertKnown(isEnding: false, version: 2);
        Assert.Equal(hsm.Clock.Now.AddDays(8), (await hsm.Module.KeyTokens.ScheduleDeletionAsync(server.Caller, call, 8, Cancel)).Value);
        Assert.Equal(hsm.Clock.Now.AddDays(8), (await hsm.Module.KeyTokens.ScheduleDeletionAsync(server.Caller, call, 9, Cancel)).Value);
        Assert.True((await hsm.Module.KeyTokens.CancelDeletionAsync(server.Caller, call, Cancel)).IsOk);
        AssertKnown(isEnding: false, version: 2);

        void AssertKnown(bool isEnding, ulong version) =>
            Assert.Equal([(call.Key.ToString(), isEnding, version)], hsm.Module.KeyTokens.ListDeletions(server.Caller, "", 9).Value);
    }
}
