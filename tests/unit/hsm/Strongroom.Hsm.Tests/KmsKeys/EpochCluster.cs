using Microsoft.Data.Sqlite;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>HSMs in one process over one SQLite store, which can be copied, put back and accepted. Only the clocks are simulated.</summary>
internal sealed class EpochCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("strongroom-epochs-").FullName;
    private readonly SecretBuffer _anchorKey = SecretBuffer.Random(32);
    private readonly ClusterKeys _keys = new(new StoreClusterId(TestHsm.ClusterName));
    private readonly TestClock _clock = new();

    public List<Node> Members { get; } = [new(TestHsm.HsmName)];

    /// <summary>The members that answer as programs before 0.11.0 do.</summary>
    public HashSet<string> OldPrograms { get; } = [];

    public IEnumerable<Node> Running => Members.Where(node => node.Store is not null);

    /// <summary>An HSM that runs.</summary>
    public Module Any => Running.First().Module;

    private static CancellationToken Cancel => TestHsm.Cancel;

    private string Database => Path.Combine(_folder, "store.db");

    public static async Task<EpochCluster> StartAsync()
    {
        var cluster = new EpochCluster();
        cluster._keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));
        SqliteStore.Create(cluster.Database);
        await using (SqliteStore store = await SqliteStore.OpenAsync(cluster.Database, new(), Cancel))
        {
            await SealedStore.CreateAsync(store, cluster._keys, Cancel);
        }

        Node first = cluster.Members[0];
        CreatedCluster birth = await Module.CreateAsync(cluster.Options(first), ClusterMode.NonFips, cluster.Opener(first), cluster._keys, Cancel);
        first.Module = birth.Module;
        var nobody = new TestInstance();
        nobody.Attach(first.Module);
        Assert.True((await first.Module.Users.ActivateAsync(nobody.Caller, TestHsm.Bytes(birth.Code), TestHsm.Bytes(TestHsm.AdminPassword), Cancel)).IsOk);
        await first.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(first.Name), KmsHsm.Certificate);
        return cluster;
    }

    public async Task<Node> AddAsync(string name)
    {
        var node = new Node(name);
        await Any.Parts.Committer.CommitAsync(
            _ => Proposal.Write(true, Change.Put(MemberRecord.PathOf(name), MemberRecord.Write(KmsHsm.Member(name)))),
            Cancel
        );
        Members.Add(node);
        await StartAsync(node);
        await PassAsync(0);
        return node;
    }

    public async Task StartAsync(Node node)
    {
        try
        {
            node.Module = await Module.OpenAsync(Options(node), Opener(node), _keys, Cancel);
        }
        catch (StoreException) when (node.Store is not null)
        {
            await node.Store.DisposeAsync();
            node.Store = null;
            throw;
        }
    }

    /// <summary>Starts an HSM at which admins accept the store, with the present <see cref="Members"/>.</summary>
    public async Task AcceptAsync(Node node) => node.Module = await Module.OpenAsync(Options(node), Opener(node), _keys, Cancel, _ =>
        {
            _keys.Add(_keys.CurrentEpoch + 1, SecretBuffer.Random(ClusterKeys.KeyLength));
            var key = new EpochKey(_keys.CurrentEpoch, node.Name, EndsTickets: false, new Dictionary<string, ReadOnlyMemory<byte>>());
            return (key, [.. Members.Select(member => KmsHsm.Member(member.Name))]);
        });

    public async Task StopAsync()
    {
        foreach (Node node in Running.ToArray())
        {
            await node.Module.DisposeAsync();
            await node.Store!.DisposeAsync();
            node.Store = null;
        }
    }

    /// <returns>The file of the copy.</returns>
    public string CopyStore()
    {
        string copy = Path.Combine(_folder, Path.GetRandomFileName());
        using var source = new SqliteConnection($"Data Source={Database};Mode=ReadOnly;Pooling=False");
        using var target = new SqliteConnection($"Data Source={copy};Pooling=False");
        source.Open();
        target.Open();
        source.BackupDatabase(target);
        return copy;
    }

    public void PutBack(string copy)
    {
        Array.ForEach(Directory.GetFiles(_folder, "store.db*"), File.Delete);
        File.Copy(copy, Database);
    }

    /// <summary>Lets days pass, and lets the running HSMs do everything that is due.</summary>
    public async Task PassAsync(int days)
    {
        _clock.Suspend(TimeSpan.FromDays(days));
        for (ulong before = 0; before != Running.Max(node => node.Module.Position.Sequence); )
        {
            before = Running.Max(node => node.Module.Position.Sequence);
            foreach (Node node in Running)
            {
                await node.Module.Parts.TokenEpochs.RunDueStepsAsync(Cancel);
            }
        }
    }

    public async Task<TestInstance> EnrolAsync(string name)
    {
        var server = new TestInstance();
        Assert.Equal(Outcome.Ok, await Any.KmsServers.EnrolAsync(await AdminAsync(), new EnrolledKmsServer(name, server.Key), Cancel));
        await PassAsync(0);
        server.Attach(Any);
        return server;
    }

    public async Task WithdrawAsync(string name) => Assert.Equal(Outcome.Ok, await Any.KmsServers.WithdrawAsync(await AdminAsync(), name, Cancel));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _keys.Dispose();
        _anchorKey.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<CallingInstance> AdminAsync()
    {
        var admin = new TestInstance();
        admin.Attach(Any);
        Assert.True((await Any.Logins.LoginAsync(admin.Caller, LoginType.SecurityOfficer, TestHsm.Bytes($"admin:{TestHsm.AdminPassword}"), Cancel)).IsOk);
        return admin.Caller;
    }

    private ModuleOptions Options(Node node) =>
        new(TestHsm.ClusterName, node.Name)
        {
            Clock = _clock,
            BootClock = _clock.Boot,
            TokenKeys = node.Keys,
            RunsOldProgram = (member, _, _) => Task.FromResult(OldPrograms.Contains(member.Hsm)),
            Passwords = PasswordCost.DevelopmentLogin,
        };

    // Each start gets a new anchor, so that every store opens.
    private Module.OpenStore Opener(Node node) =>
        async (consumer, cancel) =>
            node.Store = await SealedStore.OpenAsync(
                await SqliteStore.OpenAsync(Database, new(), cancel),
                _keys,
                Anchor.Create(Path.Combine(_folder, Path.GetRandomFileName()), _anchorKey, _keys.Cluster, new StoreHsmId(node.Name)),
                consumer,
                cancel
            );

    /// <summary>One HSM.</summary>
    public sealed class Node(string name)
    {
        public string Name => name;

        /// <summary>The domain keys in its state directory.</summary>
        public ITokenKeyFile Keys { get; set; } = new MemoryKeyFile();

        public Module Module { get; set; } = null!;

        /// <summary>Null while it is stopped.</summary>
        public SealedStore? Store { get; set; }

        public bool HasKey(ulong epoch) => Module.Parts.KeyTokenSecrets.Epochs.Has(epoch);

        public ITokenKeyFile CopyKeys()
        {
            using SecretBuffer keys = Keys.Read()!;
            var copy = new MemoryKeyFile();
            copy.Write(keys.Span);
            return copy;
        }
    }
}
