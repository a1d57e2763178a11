using System.Buffers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>The HSM's rules for replacing the KMS's metadata key and the identities of its servers.</summary>
public sealed class KmsRotationTests
{
    private static CancellationToken Cancel => TestHsm.Cancel;

    [Fact]
    public async Task Old_identity_works_until_the_new_one_is_confirmed_and_never_gets_the_new_key()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        (TestInstance old, TestInstance next) = (await KmsHsm.EnrolAsync(hsm, "kms"), hsm.Nobody());
        await KmsHsm.PassAsync(hsm, TimeSpan.FromDays(31));
        Assert.Equal(Outcome.Ok, await hsm.Module.KmsRotation.BeginAsync((await hsm.AdminAsync()).Caller, "kms", next.Key, Cancel));

        await hsm.Module.KmsRotation.ReplaceIdentityAsync(old.Caller, old.Key, Cancel);
        await hsm.Module.KmsRotation.ReplaceIdentityAsync(old.Caller, next.Key, Cancel);
        Assert.Equal(1UL, (await hsm.Module.KmsRotation.ReportEpochAsync(old.Caller, 1, Cancel)).Value.Epoch);

        await hsm.Module.KmsRotation.ReplaceIdentityAsync(next.Caller, next.Key, Cancel);
        await hsm.Module.KmsRotation.ReplaceIdentityAsync(next.Caller, next.Key, Cancel);
        Assert.Equal(3UL, (await hsm.Module.KmsRotation.ReportEpochAsync(next.Caller, 1, Cancel)).Value.Epoch);
        Assert.Equal(Refusals.NotAKmsServer, hsm.Module.KeyTokens.GetMetadataKeys(old.Caller, 3, new ArrayBufferWriter<byte>()).Cause);
    }

    [Fact]
    public async Task Withdrawal_also_ends_the_next_identity()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        await KmsHsm.EnrolAsync(hsm, "kms");
        (TestInstance admin, TestInstance next) = (await hsm.AdminAsync(), hsm.Nobody());
        await hsm.Module.KmsRotation.BeginAsync(admin.Caller, "kms", next.Key, Cancel);

        await hsm.Module.KmsServers.WithdrawAsync(admin.Caller, "kms", Cancel);

        Assert.Equal(Refusals.NotAKmsServer, (await hsm.Module.KmsRotation.ReplaceIdentityAsync(next.Caller, next.Key, Cancel)).Cause);
    }

    [Fact]
    public async Task Withdrawal_orders_a_new_metadata_key_when_another_server_remains()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        TestInstance remaining = await KmsHsm.EnrolAsync(hsm, "remaining");
        await KmsHsm.EnrolAsync(hsm, "lost");
        TestInstance admin = await hsm.AdminAsync();

        Assert.Equal(Outcome.Ok, await hsm.Module.KmsServers.WithdrawAsync(admin.Caller, "lost", Cancel));
        await KmsHsm.PassAsync(hsm, TimeSpan.Zero);
        Assert.Equal(2UL, (await hsm.Module.KmsRotation.ReportEpochAsync(remaining.Caller, 1, Cancel)).Value.Epoch);

        Assert.Equal(Outcome.Ok, await hsm.Module.KmsServers.WithdrawAsync(admin.Caller, "remaining", Cancel));
        Assert.Equal(2UL, hsm.Module.KmsRotation.Current.Wanted);
    }

    [Fact]
    public async Task Approvals_are_valid_only_for_the_interval_or_server_that_they_name()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName), KmsHsm.Certificate);
        await KmsHsm.EnrolAsync(world.Hsm, "kms");
        await world.TurnOnAsync();

        Approve(ApprovedOperation.ScheduleKmsRotation, "90");
        QuorumWorld.AssertNeedsApprovals((await world.Module.KmsRotation.ScheduleAsync(world.Admin.Caller, 1, Cancel)).Cause);
        Assert.Equal(Outcome.Ok, await world.Module.KmsRotation.ScheduleAsync(world.Admin.Caller, 90, Cancel));
        Approve(ApprovedOperation.RotateKmsKey, "kms");
        QuorumWorld.AssertNeedsApprovals((await world.Module.KmsRotation.BeginAsync(world.Admin.Caller, "other", world.Hsm.Nobody().Key, Cancel)).Cause);
        Assert.Equal(Outcome.Ok, await world.Module.KmsRotation.BeginAsync(world.Admin.Caller, "kms", world.Hsm.Nobody().Key, Cancel));

        void Approve(ApprovedOperation operation, string target)
        {
            ReadOnlyMemory<byte> token = world.Module.Quorum.GenerateToken(world.Admin.Caller, new NamedOperation(operation, target, default)).Value;
            Assert.Null(world.Show(world.Admin, token, world.Signature("admin2", token), world.Signature("admin3", token)));
        }
    }

    [Theory]
    [InlineData(90UL, 89, false)]
    [InlineData(90UL, 91, true)]
    [InlineData(0UL, 91, false)]
    public async Task Server_chooses_an_identity_only_once_and_only_when_the_schedule_is_due(ulong every, int passed, bool isAllowed)
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        (TestInstance server, TestInstance admin) = (await KmsHsm.EnrolAsync(hsm, "kms"), await hsm.AdminAsync());
        await hsm.Module.KmsRotation.ScheduleAsync(admin.Caller, 1, Cancel);
        await hsm.Module.KmsRotation.ScheduleAsync(admin.Caller, every, Cancel);

        await KmsHsm.PassAsync(hsm, TimeSpan.FromDays(passed));

        Assert.Equal(isAllowed, (await hsm.Module.KmsRotation.ReplaceIdentityAsync(server.Caller, hsm.Nobody().Key, Cancel)).IsOk);
        Assert.Equal(Refusals.KmsRotationNotDue, (await hsm.Module.KmsRotation.ReplaceIdentityAsync(server.Caller, hsm.Nobody().Key, Cancel)).Cause);
    }

    [Fact]
    public async Task Dead_server_is_reported_and_keeps_the_old_key_until_it_is_withdrawn()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        TestInstance live = await KmsHsm.EnrolAsync(hsm, "live");
        await KmsHsm.EnrolAsync(hsm, "dead");
        Assert.Equal(TimeSpan.Zero, hsm.Module.Parts.TokenEpochs.LagOf("dead"));
        for (ulong epoch = 2; epoch <= 4; epoch++)
        {
            await KmsHsm.PassAsync(hsm, TimeSpan.FromDays(31));
            await hsm.Module.KeyTokens.ReportOldestEpochAsync(live.Caller, epoch, Cancel);
        }

        Assert.Equal((0, 62), (hsm.Module.Parts.TokenEpochs.LagOf("live").Days, hsm.Module.Parts.TokenEpochs.LagOf("dead").Days));
        using ClusterKeys kept = hsm.Module.KeyTokens.DeriveRecordKeys()!;
        await hsm.Module.KmsServers.WithdrawAsync((await hsm.AdminAsync()).Caller, "dead", Cancel);
        await KmsHsm.PassAsync(hsm, TimeSpan.Zero);
        using ClusterKeys left = hsm.Module.KeyTokens.DeriveRecordKeys()!;
        Assert.Equal((true, false, true), (kept.Has(2), left.Has(2), left.Has(4)));
    }
}
