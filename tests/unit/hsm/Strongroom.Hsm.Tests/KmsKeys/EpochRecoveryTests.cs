using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>No recovery destroys a domain key that a KMS record needs, however much time passes afterwards.</summary>
public sealed class EpochRecoveryTests
{
    private const string Second = "hsm-othertother";

    /// <summary>Which copy of the cluster's store is used.</summary>
    public enum StoreCopy
    {
        Current,
        AfterEpochBegan,
        BeforeEpochBegan,

        /// <summary>The HSMs have since destroyed the keys of all its epochs.</summary>
        Ancient,
    }

    public enum Hsms
    {
        One,
        OneStopped,
        OneAddedLater,

        /// <summary>The HSM that runs first has an older state directory. The other one starts months later.</summary>
        OneWithOlderKeys,
        RestoredFromBackup,
    }

    public enum Servers
    {
        Running,
        DeadForMonths,
        WithdrawnAndReplaced,
        OneOfTwoDead,
    }

    private static CancellationToken Cancel => TestHsm.Cancel;

    // Every combination of store, records and HSMs, with each kind of server in turn. Records of an epoch that has ended can't come back.
    public static IEnumerable<TheoryDataRow<StoreCopy, bool, Hsms, Servers>> Cases() =>
        from store in Enum.GetValues<StoreCopy>()
        from areRecordsOlder in (bool[])[false, true]
        from hsms in Enum.GetValues<Hsms>()
        from servers in Enum.GetValues<Servers>()
        where !(areRecordsOlder && store == StoreCopy.Ancient)
        where (hsms, servers) == (Hsms.One, Servers.DeadForMonths) || ((int)store + (int)hsms + (areRecordsOlder ? 1 : 0)) % 4 == (int)servers
        select new TheoryDataRow<StoreCopy, bool, Hsms, Servers>(store, areRecordsOlder, hsms, servers);

    [Theory]
    [MemberData(nameof(Cases))]
    [SystemTest(Needs.Computing)]
    public async Task Key_survives_every_recovery(StoreCopy store, bool areRecordsOlder, Hsms hsms, Servers servers)
    {
        await using EpochCluster cluster = await EpochCluster.StartAsync();
        EpochCluster.Node first = cluster.Members[0];
        var kms = new Kms(cluster, await cluster.EnrolAsync("kms-1"));
        Kms? other = servers == Servers.OneOfTwoDead ? new Kms(cluster, await cluster.EnrolAsync("kms-2")) : null;
        if (hsms is Hsms.OneStopped or Hsms.OneWithOlderKeys)
        {
            await cluster.AddAsync(Second);
        }

        (string copy, ITokenKeyFile olderKeys, ReadOnlyMemory<byte> olderToken) = (cluster.CopyStore(), first.CopyKeys(), kms.Token);
        await LiveAsync(store == StoreCopy.Ancient ? 3 : 1, kms, other);
        Assert.Equal(store != StoreCopy.Ancient, first.HasKey(1));
        copy = store is StoreCopy.Current or StoreCopy.AfterEpochBegan ? cluster.CopyStore() : copy;
        if (hsms == Hsms.OneAddedLater)
        {
            await cluster.AddAsync(Second);
        }

        await cluster.StopAsync();
        kms.Token = areRecordsOlder ? olderToken : kms.Token;
        first.Keys = hsms == Hsms.OneWithOlderKeys ? olderKeys : first.Keys;
        if (hsms == Hsms.RestoredFromBackup)
        {
            cluster.Members[0] = new EpochCluster.Node(Second) { Keys = first.CopyKeys() };
        }

        if (store == StoreCopy.Current && hsms != Hsms.RestoredFromBackup)
        {
            // The KMS reports its older records as soon as it opens them.
            await cluster.StartAsync(cluster.Members[^1]);
            await kms.ReportAsync();
            await cluster.StopAsync();
            await cluster.StartAsync(first);
        }
        else
        {
            cluster.PutBack(copy);
            await cluster.AcceptAsync(cluster.Members[0]);
        }

        if (servers == Servers.WithdrawnAndReplaced)
        {
            await cluster.WithdrawAsync("kms-1");
        }

        await LiveAsync(3, servers is Servers.Running or Servers.OneOfTwoDead ? kms : null);
        foreach (EpochCluster.Node stopped in cluster.Members.Except(cluster.Running).ToArray())
        {
            await cluster.StartAsync(stopped);
        }

        await LiveAsync(2);
        kms.Server = servers == Servers.WithdrawnAndReplaced ? await cluster.EnrolAsync("kms-new") : kms.Server;
        Assert.Contains(cluster.Members, kms.Decrypts);

        // When everything runs again, every HSM can use the key, and old epochs end as usual.
        await LiveAsync(8, kms, other);
        Assert.All(cluster.Members, node => Assert.True(kms.Decrypts(node)));
        Assert.All(cluster.Members, node => Assert.False(node.HasKey(1) || node.HasKey(2)));

        async Task LiveAsync(int months, params Kms?[] running)
        {
            await cluster.PassAsync(0);
            for (int month = 0; month < months; month++)
            {
                await cluster.PassAsync(31);
                foreach (Kms server in running.OfType<Kms>())
                {
                    await server.RenewAsync();
                }

                await cluster.PassAsync(0);
            }
        }
    }

    [Fact]
    public async Task Deletion_can_be_cancelled_again_when_the_accepted_store_lacks_the_cancellation()
    {
        await using EpochCluster cluster = await EpochCluster.StartAsync();
        var kms = new Kms(cluster, await cluster.EnrolAsync("kms-1"));
        Assert.True((await cluster.Any.KeyTokens.SetDeletionAsync(kms.Server.Caller, kms.Call, 7, 1, Cancel)).IsOk);
        string copy = cluster.CopyStore();
        Assert.True((await cluster.Any.KeyTokens.SetDeletionAsync(kms.Server.Caller, kms.Call, 0, 2, Cancel)).IsOk);
        await cluster.PassAsync(20);
        await cluster.StopAsync();
        cluster.PutBack(copy);
        await cluster.AcceptAsync(cluster.Members[0]);
        await cluster.PassAsync(29);

        kms.Server.Attach(cluster.Any);
        Assert.Equal(Outcome.Ok, await cluster.Any.KeyTokens.SetDeletionAsync(kms.Server.Caller, kms.Call, 0, 3, Cancel));
        Assert.True(kms.Decrypts(cluster.Members[0]));
    }

    [Fact]
    public async Task HSM_with_only_older_keys_destroys_none_and_generates_none()
    {
        await using EpochCluster cluster = await EpochCluster.StartAsync();
        EpochCluster.Node hsm = cluster.Members[0];
        var kms = new Kms(cluster, await cluster.EnrolAsync("kms-1"));
        ITokenKeyFile older = hsm.CopyKeys();
        for (int month = 0; month < 3; month++)
        {
            await cluster.PassAsync(31);
            await kms.RenewAsync();
        }

        await cluster.StopAsync();
        hsm.Keys = older;
        await cluster.StartAsync(hsm);
        await cluster.PassAsync(31);
        Assert.Equal([1UL], hsm.Module.Parts.KeyTokenSecrets.Epochs.EpochsInFile);
        Assert.Equal(0UL, hsm.Module.Parts.State.Kms.Holders[hsm.Name].Newest);
    }

    [Fact]
    public async Task Only_HSM_does_not_wait_for_a_key_that_a_lost_HSM_has_generated()
    {
        await using EpochCluster cluster = await EpochCluster.StartAsync();
        await cluster.EnrolAsync("kms-1");
        (EpochCluster.Node lost, EpochCluster.Node left) = (cluster.Members[0], await cluster.AddAsync("hsm-2"));
        await cluster.StopAsync();
        await cluster.StartAsync(lost);
        await cluster.PassAsync(31);
        Assert.Null(lost.Module.Parts.State.Kms.Epochs[2].Begun);

        await cluster.StopAsync();
        cluster.Members.Remove(lost);
        await cluster.AcceptAsync(left);
        await cluster.PassAsync(0);
        Assert.All(left.Module.Parts.State.Kms.Epochs.Values, epoch => Assert.NotNull(epoch.Begun));
    }

    /// <summary>A KMS server with one key.</summary>
    private sealed class Kms
    {
        private readonly EpochCluster _cluster;
        private readonly ReadOnlyMemory<byte> _ciphertext;

        public Kms(EpochCluster cluster, TestInstance server)
        {
            (_cluster, Server) = (cluster, server);
            Assert.True(KmsKeyId.TryParse(Guid.NewGuid().ToString(), out KmsKeyId? id));
            Call = new KmsCall(Guid.NewGuid(), id);
            Token = cluster.Any.KeyTokens.Make(server.Caller, Call, "SYMMETRIC_DEFAULT", "ENCRYPT_DECRYPT").Value.Token;
            _ciphertext = cluster.Any.KeyTokens.Seal(server.Caller, Call, Token, default, TestHsm.Bytes("data"), 0, null).Value;
        }

        public TestInstance Server { get; set; }

        public KmsCall Call { get; }

        public ReadOnlyMemory<byte> Token { get; set; }

        public bool Decrypts(EpochCluster.Node node)
        {
            Server.Attach(node.Module);
            return node.Module.KeyTokens.Open(Server.Caller, Call, Token, default, _ciphertext, new System.Buffers.ArrayBufferWriter<byte>()).IsOk;
        }

        public async Task RenewAsync()
        {
            foreach (EpochCluster.Node node in _cluster.Running)
            {
                Server.Attach(node.Module);
                Token = node.Module.KeyTokens.Renew(Server.Caller, [(Call.Key, Token)]) is { IsOk: true, Value: [{ IsOk: true } renewed] }
                    ? renewed.Value
                    : Token;
            }

            await ReportAsync();
        }

        // An HSM that lacks the newest key refuses the report.
        public async Task ReportAsync()
        {
            Module hsm = _cluster.Any;
            Server.Attach(hsm);
            await hsm.KeyTokens.ReportOldestEpochAsync(Server.Caller, Math.Min(Sealer.EpochOf(Token), hsm.Parts.State.Kms.SealingEpoch), Cancel);
        }
    }
}
