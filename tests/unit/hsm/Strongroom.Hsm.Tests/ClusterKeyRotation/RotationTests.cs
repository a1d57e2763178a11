using Strongroom.Crypto;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Requests;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.KmsKeys;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;

namespace Strongroom.Hsm.Tests.ClusterKeyRotation;

public sealed class RotationTests
{
    private static CancellationToken Cancel => TestHsm.Cancel;

    [Fact]
    public async Task Everything_works_after_the_old_key_is_destroyed_and_that_key_opens_no_record()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        using var tls = new Sealer(hsm.Keys, ClusterCertificate.SealingPurpose);
        byte[] tlsKey = tls.Seal(ClusterCertificate.SealedName, 0, "tls"u8);
        await hsm.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName), new(tlsKey, "", ""));
        await hsm.Module.Membership.KeepNextKeyAsync(new Mandate(_ => null), tlsKey, Cancel);
        TestInstance server = await KmsHsm.EnrolAsync(hsm, "kms");
        (TestInstance alice, TestInstance admin) = (await hsm.UserAsync("alice"), await hsm.AdminAsync());
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true), AttributeType.Encrypt.Is(true));
        ObjectHandle sessionKey = await hsm.AesAsync(alice, AttributeType.Encrypt.Is(true));
        byte[] ciphertext = Encrypt(hsm, alice, key);
        Replica exported = (await hsm.Module.Replicas.SendKeyAsync(admin.Caller, key, Cancel)).Value;
        using ClusterKeys stolen = CopyFirstKey(hsm);

        await hsm.Module.Rotation.ScheduleAsync(admin.Caller, 365, Cancel);
        await PassAsync(hsm, 365);
        Assert.Equal([EpochRecord.PathOf(2)], await OpenedByAsync(hsm, stolen));
        Assert.Equal(hsm.Clock.GetUtcNow().AddDays(60), hsm.Module.Rotation.Status.KeptUntil!.Value, TimeSpan.FromSeconds(1));
        await PassAsync(hsm, 30);
        Assert.Empty(await OpenedByAsync(hsm, stolen));
        await PassAsync(hsm, 29);
        Assert.True(hsm.Keys.Has(1));
        await PassAsync(hsm, 1);
        Assert.False(hsm.Keys.Has(1));

        Assert.NotEmpty(Encrypt(hsm, alice, sessionKey));
        await hsm.RestartAsync();
        Assert.Equal(ciphertext, Encrypt(hsm, await hsm.UserAsync("alice"), key));
        Assert.Equal(Refusals.ReplicaThere, (await hsm.Module.Replicas.ReceiveAsync((await hsm.AdminAsync()).Caller, exported, Cancel)).Cause);
        Assert.Equal("tls"u8, tls.Open(ClusterCertificate.SealedName, hsm.Module.Membership.Certificate!.SealedKey).Content);
        Assert.Equal("tls"u8, tls.Open(ClusterCertificate.SealedName, hsm.Module.Membership.NextKey!.Value).Content);
        server.Attach(hsm.Module);
        Assert.False(KmsHsm.Make(hsm, server).Token.IsEmpty);
    }

    [Fact]
    public async Task Key_of_an_old_epoch_is_resealed_although_its_record_is_new()
    {
        await using TestHsm hsm = await StartAsync();
        ObjectHandle key = await hsm.AesAsync(await hsm.UserAsync("alice"), AttributeType.Token.Is(true), AttributeType.Encrypt.Is(true));
        hsm.Module.Parts.State.Objects.TryGet(key, out var old);
        await RotateAsync(hsm);

        await WriteAsync(hsm, Hsm.Objects.ObjectRecord.Prepare(old!));
        await PassAsync(hsm, 30, 30);

        Assert.False(hsm.Keys.Has(1));
        Assert.NotEmpty(Encrypt(hsm, await hsm.UserAsync("alice"), key));
    }

    [Fact]
    public async Task Old_key_stays_while_a_member_is_down_or_the_disk_is_full()
    {
        await using TestHsm hsm = await StartAsync();
        await WriteAsync(hsm, Change.Put(MemberRecord.PathOf("hsm-down"), MemberRecord.Write(KmsHsm.Member("hsm-down"))));
        await RotateAsync(hsm);
        await PassAsync(hsm, 100, 100, 100);
        Assert.True(hsm.Module.Rotation.Status is { RecordsLeft: 0, OldKeys: 1, KeptUntil: null, Lacking: ["hsm-down"] });

        await WriteAsync(hsm, Change.Delete(MemberRecord.PathOf("hsm-down")));
        hsm.DiskIsFull = true;
        await PassAsync(hsm, 100, 100, 100);
        Assert.True(hsm.Keys.Has(1));

        hsm.DiskIsFull = false;
        await hsm.RestartAsync();
        await PassAsync(hsm, 0, 30, 30);
        Assert.False(hsm.Keys.Has(1));
    }

    [Fact]
    public async Task Wall_clock_that_jumps_ahead_neither_destroys_nor_rotates()
    {
        await using TestHsm hsm = await StartAsync();
        await hsm.Module.Rotation.ScheduleAsync((await hsm.AdminAsync()).Caller, 90, Cancel);
        await RotateAsync(hsm);
        await PassAsync(hsm, 30);

        hsm.Clock.Jump(TimeSpan.FromDays(1000));
        await PassAsync(hsm, 0);

        Assert.Equal((1UL, 2UL), (hsm.Keys.OldestEpoch, hsm.Keys.CurrentEpoch));
    }

    [Fact]
    public async Task Schedule_keeps_the_number_of_keys_bounded_and_can_be_ended()
    {
        await using TestHsm hsm = await StartAsync();
        await hsm.Module.Rotation.ScheduleAsync((await hsm.AdminAsync()).Caller, 30, Cancel);
        await PassAsync(hsm, [.. Enumerable.Repeat(30, 12)]);
        Assert.Equal((13UL, 3), (hsm.Keys.CurrentEpoch, hsm.Keys.Count));

        await hsm.Module.Rotation.ScheduleAsync((await hsm.AdminAsync()).Caller, 0, Cancel);
        await PassAsync(hsm, 30, 30);
        Assert.Equal((13UL, 1), (hsm.Keys.CurrentEpoch, hsm.Keys.Count));
    }

    [Fact]
    public async Task Ordered_rotation_ends_old_tickets_the_next_TLS_key_and_the_token_epoch()
    {
        await using TestHsm hsm = await StartAsync();
        TestInstance server = await KmsHsm.EnrolAsync(hsm, "kms");
        await hsm.Module.Membership.KeepNextKeyAsync(new Mandate(_ => null), new byte[] { 1 }, Cancel);
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] old = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();

        await RotateAsync(hsm);
        await KmsHsm.PassAsync(hsm, TimeSpan.Zero);
        Assert.Equal(2UL, Sealer.EpochOf(KmsHsm.Make(hsm, server).Token));
        Assert.Null(hsm.Module.Membership.NextKey);
        await hsm.RestartAsync();
        Assert.True(alice.Attach(hsm.Module, old).LoggedIn);
        byte[] renewed = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();

        hsm.Clock.Suspend(TimeSpan.FromMinutes(15));
        await PassAsync(hsm, 0);
        await hsm.RestartAsync();
        Assert.False(alice.Attach(hsm.Module, old).LoggedIn);
        Assert.True(alice.Attach(hsm.Module, renewed).LoggedIn);
    }

    [Fact]
    public async Task Rotation_that_ends_logins_ends_renewed_tickets_too()
    {
        await using TestHsm hsm = await StartAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        await RotateAsync(hsm);
        byte[] renewed = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();

        TestInstance admin = await hsm.AdminAsync();
        Assert.True((await hsm.Module.Rotation.RotateAsync(admin.Caller, Cancel, endsLogins: true)).IsOk);
        Assert.False(hsm.Module.Logins.RenewTicket(alice.Caller).IsOk);
        Assert.False(hsm.Module.Logins.RenewTicket(admin.Caller).IsOk);
        TestInstance again = await hsm.UserAsync("alice");
        byte[] later = hsm.Module.Logins.RenewTicket(again.Caller).Value.Sealed.ToArray();

        await hsm.RestartAsync();
        Assert.False(alice.Attach(hsm.Module, renewed).LoggedIn);
        Assert.True(again.Attach(hsm.Module, later).LoggedIn);
    }

    [Fact]
    public async Task Copy_of_the_store_is_accepted_for_the_retention_time_and_later_names_the_restore()
    {
        await using EpochCluster cluster = await EpochCluster.StartAsync();
        await AcceptAsync(cluster.CopyStore());
        string tooOld = cluster.CopyStore();
        await PassAsync(30);
        string recent = cluster.CopyStore();
        await PassAsync(30);
        Assert.Equal(0, cluster.Any.Rotation.Status.OldKeys);

        var refused = await Assert.ThrowsAsync<StoreDamagedException>(() => AcceptAsync(tooOld));
        Assert.Contains("strongroom restore", refused.Message, StringComparison.Ordinal);
        await AcceptAsync(recent);
        Assert.True(cluster.Any.Rotation.Status is { Epoch: 3, RecordsLeft: 0, OldKeys: 1 });

        async Task AcceptAsync(string copy)
        {
            await cluster.StopAsync();
            cluster.PutBack(copy);
            await cluster.AcceptAsync(cluster.Members[0]);
            await PassAsync(0);
        }

        async Task PassAsync(int days)
        {
            await cluster.PassAsync(days);
            await cluster.Any.Rotation.FollowAsync(Cancel);
        }
    }

    private static async Task<TestHsm> StartAsync()
    {
        TestHsm hsm = await TestHsm.StartAsync("alice");
        await hsm.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName), KmsHsm.Certificate);
        return hsm;
    }

    private static async Task RotateAsync(TestHsm hsm)
    {
        Assert.Equal(2UL, (await hsm.Module.Rotation.RotateAsync((await hsm.AdminAsync()).Caller, Cancel)).Value);
        await PassAsync(hsm, 0);
    }

    private static async Task PassAsync(TestHsm hsm, params int[] days)
    {
        foreach (int count in days)
        {
            hsm.Clock.Suspend(TimeSpan.FromDays(count));
            await hsm.Module.Rotation.FollowAsync(Cancel);
        }
    }

    private static async Task WriteAsync(TestHsm hsm, Change change) => await hsm.Module.Parts.Committer.CommitAsync(_ => Proposal.Write(true, change), Cancel);

    private static byte[] Encrypt(TestHsm hsm, TestInstance who, ObjectHandle key) => hsm.Perform(who, Use.Encrypt, TestCalls.AesCbcPad, key, [1]).Value;

    private static ClusterKeys CopyFirstKey(TestHsm hsm)
    {
        using SecretBuffer exported = hsm.Keys.Export(1);
        var copy = new ClusterKeys(hsm.Keys.Cluster);
        copy.Add(1, SecretBuffer.CopyOf(exported.Span[sizeof(ulong)..]));
        return copy;
    }

    private static async Task<IEnumerable<string>> OpenedByAsync(TestHsm hsm, ClusterKeys keys)
    {
        await using SqliteStore store = await SqliteStore.OpenAsync(hsm.Database, new(), Cancel);
        return (await SealedStore.PeekAsync(store, keys, "", Cancel)).Select(record => record.Path);
    }
}
