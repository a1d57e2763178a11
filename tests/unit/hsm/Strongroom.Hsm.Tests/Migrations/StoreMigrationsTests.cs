using Strongroom.Crypto;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Migrations;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.KmsKeys;
using Strongroom.Store;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.Migrations;

public sealed class StoreMigrationsTests
{
    private const string Second = "hsm-secondsecon";
    private const string Third = "hsm-thirdthirdt";

    private static CancellationToken Cancel => TestHsm.Cancel;

    [Theory]
    [InlineData(1, 1)]
    [InlineData(7, 7)]
    [InlineData(10, 10)]
    [InlineData(10, 11)] // as in many clusters of 0.11.0
    public async Task Store_is_raised_once_without_waiting_for_stopped_members(int written, int ofMembers)
    {
        await using EpochCluster cluster = await StoppedClusterAsync(written, ofMembers);

        await cluster.StartAsync(cluster.Members[0]);
        Assert.Equal(11, cluster.Any.Membership.WrittenForm);
        ulong sequence = cluster.Any.Position.Sequence;

        await cluster.StopAsync();
        await cluster.StartAsync(cluster.Members[1]);
        Assert.Equal((11, sequence), (cluster.Any.Membership.WrittenForm, cluster.Any.Position.Sequence));
    }

    [Fact]
    public async Task Upgraded_members_with_outdated_records_start_at_once()
    {
        await using EpochCluster cluster = await StoppedClusterAsync(written: 10, ofMembers: 10);

        await Task.WhenAll(cluster.Members.Select(node => Task.Run(() => cluster.StartAsync(node), Cancel)));

        Assert.Equal([11, 11, 11], cluster.Running.Select(node => node.Module.Membership.WrittenForm));
    }

    [Fact]
    public async Task Store_stays_unchanged_until_the_old_HSMs_have_stopped()
    {
        await using EpochCluster cluster = await StoppedClusterAsync(written: 10, ofMembers: 10);
        cluster.OldPrograms.UnionWith([Second, Third]);

        // If the first attempt had raised the store, the second one would succeed.
        foreach (string old in (string[])[Second, Third])
        {
            var refusal = await Assert.ThrowsAsync<OldHsmException>(() => cluster.StartAsync(cluster.Members[0]));
            Assert.StartsWith($"{old} at 127.0.0.1 runs a version before 0.11.0", refusal.Message, StringComparison.Ordinal);
            Assert.False(refusal.Fatal);
            cluster.OldPrograms.Remove(old);
        }

        await cluster.StartAsync(cluster.Members[0]);
        Assert.Equal(11, cluster.Any.Membership.WrittenForm);

        cluster.OldPrograms.Add(Third); // It refuses the raised store by itself.
        await cluster.StartAsync(cluster.Members[1]);
    }

    [Fact]
    public async Task Accepted_store_is_raised()
    {
        await using EpochCluster cluster = await StoppedClusterAsync(written: 7, ofMembers: 7);

        await cluster.AcceptAsync(cluster.Members[0]);

        Assert.Equal((11, 2UL), (cluster.Any.Membership.WrittenForm, cluster.Any.Position.Epoch));
    }

    [Fact]
    public async Task Full_disk_delays_the_start_only_if_the_store_must_be_raised()
    {
        await using TestHsm hsm = await KmsHsm.FoundAsync();
        hsm.DiskIsFull = true;
        await hsm.RestartAsync();

        await hsm.WriteElsewhereAsync(FormRecord.Put(10));
        Assert.False((await Assert.ThrowsAnyAsync<StoreException>(hsm.RestartAsync)).Fatal);

        hsm.DiskIsFull = false;
        await hsm.RestartAsync();
        Assert.Equal(11, hsm.Module.Membership.WrittenForm);
    }

    [Fact]
    public async Task Domain_key_leaves_the_store_when_every_HSM_has_it()
    {
        await using EpochCluster cluster = await StoppedClusterAsync(written: 3, ofMembers: 3, keys => [StoredSecret(keys, 0), StoredSecret(keys, 1)]);

        await cluster.StartAsync(cluster.Members[0]);
        await cluster.StartAsync(cluster.Members[1]);
        await cluster.EnrolAsync("kms-1");
        byte[] token = cluster.Any.Parts.KeyTokenSecrets.Seal("key", "token"u8);
        Assert.Equal(1UL, cluster.Any.Parts.State.Kms.NewestInStore);

        await cluster.StartAsync(cluster.Members[2]);
        await cluster.PassAsync(0);
        await cluster.StopAsync();
        foreach (EpochCluster.Node node in cluster.Members)
        {
            await cluster.StartAsync(node);
            Assert.Equal((0UL, 2UL), (node.Module.Parts.State.Kms.NewestInStore, node.Module.Parts.State.Kms.SealingEpoch));
            using SecretBuffer opened = node.Module.Parts.KeyTokenSecrets.Epochs.Tokens.OpenSecret("key", token);
            Assert.Equal("token"u8, opened.Span);
        }

        static Change StoredSecret(ClusterKeys keys, ulong epoch)
        {
            using var sealer = new Sealer(keys, KeyTokenSecrets.SealingPurpose);
            using SecretBuffer secret = SecretBuffer.Random(ClusterKeys.KeyLength);
            string path = KmsRecords.PathOfSecret(epoch);
            return Change.Put(path, KmsRecords.Write(new KmsSecret(epoch, sealer.Seal(path, version: 0, secret.Span))));
        }
    }

    // Three stopped HSMs, whose store is as an earlier release left it.
    private static async Task<EpochCluster> StoppedClusterAsync(int written, int ofMembers, Func<ClusterKeys, Change[]>? others = null)
    {
        EpochCluster cluster = await EpochCluster.StartAsync();
        cluster.Members.AddRange([new(Second), new(Third)]);
        var members = cluster.Members.Select(node => KmsHsm.Member(node.Name) with { RecordForm = ofMembers });
        Change[] changes =
        [
            written == 1 ? Change.Delete(FormRecord.Path) : FormRecord.Put(written),
            .. members.Select(member => Change.Put(MemberRecord.PathOf(member.Hsm), MemberRecord.Write(member))),
            .. others?.Invoke(cluster.Any.Parts.Keys) ?? [],
        ];
        await cluster.Any.Parts.Committer.CommitAsync(_ => Proposal.Write(true, changes), Cancel);
        await cluster.StopAsync();
        return cluster;
    }
}
