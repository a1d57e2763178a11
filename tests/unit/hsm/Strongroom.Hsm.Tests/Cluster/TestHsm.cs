using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Audit;
using Strongroom.Crypto;
using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;

namespace Strongroom.Hsm.Tests.Cluster;

/// <summary>A cluster of one HSM with a real SQLite store in its own folder. Only the clocks are simulated.</summary>
internal sealed class TestHsm : IAsyncDisposable
{
    public const string ClusterName = "cluster-testtesttes";
    public const string HsmName = "hsm-testtesttes";
    public const string AdminPassword = "admin-password";
    public const string UserPassword = "user-password";

    private readonly string _folder = Directory.CreateTempSubdirectory("strongroom-hsm-").FullName;
    private readonly SecretBuffer _anchorKey = SecretBuffer.Random(32);
    private readonly LogSigner _signer = new();
    private SealedStore? _store;
    private bool _keepsLog;

    private TestHsm() => Keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ClusterKeys Keys { get; } = new(new StoreClusterId(ClusterName));

    public TestClock Clock { get; } = new();

    public TestBootClock BootClock => Clock.Boot;

    public Module Module { get; private set; } = null!;

    /// <summary>The one-time code that activates the new cluster.</summary>
    public string Code { get; private set; } = "";

    /// <summary>While this is set, every commit fails because the disk is full.</summary>
    public bool DiskIsFull { get; set; }

    /// <summary>While this is set, the store can't be read.</summary>
    public bool StoreIsAway { get; set; }

    /// <summary>
    /// Runs once, after a request was checked and before it is committed. Simulates a change by another HSM or thread at the same time.
    /// </summary>
    public Func<Task>? Meanwhile { get; set; }

    /// <summary>The messages that the module wrote to the HSM's log.</summary>
    public ConcurrentQueue<string> Notices { get; } = new();

    public string Database => Path.Combine(_folder, "store.db");

    /// <summary>The keys of token epochs. An HSM stores them in its state directory.</summary>
    public ITokenKeyFile TokenKeys { get; } = new MemoryKeyFile();

    private string LogFolder => Path.Combine(_folder, "audit");

    private ModuleOptions Options =>
        new(ClusterName, HsmName)
        {
            Clock = Clock,
            BootClock = BootClock,
            Passwords = PasswordCost.DevelopmentLogin,
            Notice = Notices.Enqueue,
            Audit = _keepsLog ? new(new AuditOptions(LogFolder, ClusterName, HsmName) { SegmentBytes = 4 << 20 }, _signer) : null,
            TokenKeys = TokenKeys,
            KeepClusterKeys = _ => !DiskIsFull,
            DrawEpochKey = (epoch, _) => new(epoch, HsmName, EndsTickets: false, new Dictionary<string, ReadOnlyMemory<byte>>()),
            TakeEpochKey = (key, _) =>
            {
                if (!Keys.Has(key.Epoch))
                {
                    Keys.Add(key.Epoch, SecretBuffer.Random(ClusterKeys.KeyLength));
                }
            },
        };

    /// <summary>Returns a cluster that is not activated yet.</summary>
    public static async Task<TestHsm> CreateClusterAsync(ClusterMode mode = ClusterMode.NonFips)
    {
        var hsm = new TestHsm();
        SqliteStore.Create(hsm.Database);
        await using (SqliteStore store = await SqliteStore.OpenAsync(hsm.Database, new(), Cancel))
        {
            await SealedStore.CreateAsync(store, hsm.Keys, Cancel);
        }

        CreatedCluster birth = await Module.CreateAsync(hsm.Options, mode, hsm.OpenStoreAsync, hsm.Keys, Cancel);
        (hsm.Module, hsm.Code) = (birth.Module, birth.Code);
        return hsm;
    }

    /// <summary>Returns an active cluster with the admin "admin" and crypto users with the given names.</summary>
    public static async Task<TestHsm> StartAsync(params string[] users)
    {
        TestHsm hsm = await CreateClusterAsync();
        var nobody = new TestInstance();
        nobody.Attach(hsm.Module);
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.ActivateAsync(nobody.Caller, Bytes(hsm.Code), Bytes(AdminPassword), Cancel));
        TestInstance admin = await hsm.AdminAsync();
        foreach (string user in users)
        {
            Assert.Equal(Outcome.Ok, await hsm.Module.Users.CreateAsync(admin.Caller, user, Role.CryptoUser, Bytes(UserPassword), Cancel));
        }

        return hsm;
    }

    /// <summary>Closes the module and the store and opens them again, as a restarted process does.</summary>
    public async Task RestartAsync()
    {
        await CloseAsync();
        Module = null!;
        Module = await Module.OpenAsync(Options, OpenStoreAsync, Keys, Cancel);
    }

    /// <summary>Restarts the module with an audit log, which ends all logins.</summary>
    public Task KeepLogAsync()
    {
        _keepsLog = true;
        return RestartAsync();
    }

    /// <summary>Returns all events of the audit log, from its files.</summary>
    public async Task<AuditEntry[]> ReadLogAsync()
    {
        await Module.Audit.SettleAsync(null);
        return [.. SegmentEntries.Of(LogFolder)];
    }

    public TestInstance Nobody()
    {
        var instance = new TestInstance();
        instance.Attach(Module);
        return instance;
    }

    public async Task<TestInstance> AdminAsync() => await LoginAsync(LoginType.SecurityOfficer, $"admin:{AdminPassword}");

    public async Task<TestInstance> UserAsync(string name) => await LoginAsync(LoginType.User, $"{name}:{UserPassword}");

    /// <summary>An appliance user, logged in. No operation creates one and no client can log in as one: the role is for the other HSMs of a cluster.</summary>
    public async Task<TestInstance> ApplianceAsync()
    {
        var user = new UserRecord(new UserId(0xA0), "app_user", Role.ApplianceUser, default, 1);
        await _store!.Committer.CommitAsync(_ => Proposal.Write(true, Change.Put(user.Path, user.Write())), Cancel);
        TestInstance instance = Nobody();
        Logins.TryLogIn(instance.Caller, new Login(user.Id, user.Name, user.Role, user.Generation, default));
        Assert.True(Module.Quorum.ListTokens(instance.Caller).IsOk);
        return instance;
    }

    public async Task<TestInstance> LoginAsync(LoginType type, string pin)
    {
        TestInstance instance = Nobody();
        Outcome<Ticket> ticket = await Module.Logins.LoginAsync(instance.Caller, type, Bytes(pin), Cancel);
        Assert.Equal(Outcome.Ok, ticket.WithoutValue());
        return instance;
    }

    public async Task<Outcome> TryLoginAsync(string pin, LoginType type = LoginType.User) =>
        (await Module.Logins.LoginAsync(Nobody().Caller, type, Bytes(pin), Cancel)).WithoutValue();

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        Keys.Dispose();
        _anchorKey.Dispose();
        _signer.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>Simulates another HSM of the cluster committing these records.</summary>
    public async Task WriteElsewhereAsync(params Change[] changes)
    {
        string path = Path.Combine(_folder, Path.GetRandomFileName());
        var anchor = Anchor.Create(path, _anchorKey, new StoreClusterId(ClusterName), new StoreHsmId("hsm-otherothero"));
        await using SealedStore store = await SealedStore.OpenAsync(
            await SqliteStore.OpenAsync(Database, new(), Cancel),
            Keys,
            anchor,
            new Bystander(),
            Cancel
        );
        await store.Committer.CommitAsync(_ => Proposal.Write(true, changes), Cancel);
    }

    private Task MeanwhileAsync()
    {
        (Func<Task>? meanwhile, Meanwhile) = (Meanwhile, null);
        return meanwhile?.Invoke() ?? Task.CompletedTask;
    }

    private async Task CloseAsync()
    {
        if (Module is not null) // Null after a restart that failed.
        {
            await Module.DisposeAsync();
        }

        if (_store is not null)
        {
            await _store.DisposeAsync();
        }
    }

    private async Task<SealedStore> OpenStoreAsync(Strongroom.Store.Commits.IRecordConsumer consumer, CancellationToken cancel)
    {
        string path = Path.Combine(_folder, "anchor");
        Anchor anchor = File.Exists(path)
            ? Anchor.Open(path, _anchorKey, new StoreClusterId(ClusterName), new StoreHsmId(HsmName))
            : Anchor.Create(path, _anchorKey, new StoreClusterId(ClusterName), new StoreHsmId(HsmName));
        return _store = await SealedStore.OpenAsync(
            new FailingStore(await SqliteStore.OpenAsync(Database, new(), cancel), () => DiskIsFull, () => StoreIsAway, MeanwhileAsync),
            Keys,
            anchor,
            consumer,
            cancel
        );
    }

    private sealed class LogSigner : IAuditSigner, IDisposable
    {
        private readonly Lazy<ECDsa> _key = new(() => ECDsa.Create(ECCurve.NamedCurves.nistP384));

        public AuditDigest PublicKeySha256 => AuditDigest.From(SHA256.HashData(_key.Value.ExportSubjectPublicKeyInfo()));

        public byte[] Sign(ReadOnlySpan<byte> data) => _key.Value.SignData(data, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);

        public bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) =>
            _key.Value.VerifyData(data, signature, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);

        public void Dispose()
        {
            if (_key.IsValueCreated)
            {
                _key.Value.Dispose();
            }
        }
    }

    private sealed class Bystander : IRecordConsumer
    {
        public void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position)
        {
            // It keeps nothing.
        }
    }
}
