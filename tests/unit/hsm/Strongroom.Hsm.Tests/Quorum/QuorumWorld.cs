using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>
/// A cluster with three admins and three crypto users, with keys of every type. Alice has a secret key that is shared with bob and dave and
/// needs two approvals for every operation.
/// </summary>
internal sealed class QuorumWorld : IAsyncDisposable
{
    // Shared by all tests, because generating an RSA key is slow.
    private static readonly TestSigner AdminSigner = new(TestSigner.Rsa);

    public static readonly byte[] Data = new byte[32];

    private readonly Dictionary<string, TestSigner> _signers = [];
    private int _names;

    private QuorumWorld(TestHsm hsm) => Hsm = hsm;

    public TestHsm Hsm { get; }

    public TestInstance Admin { get; set; } = null!;

    public TestInstance OtherAdmin { get; private set; } = null!;

    public TestInstance Alice { get; private set; } = null!;

    public TestInstance Bob { get; private set; } = null!;

    /// <summary>Alice's key that needs two approvals to manage it and two to use it.</summary>
    public ObjectHandle Key { get; private set; }

    /// <summary>Alice's key that needs no approvals.</summary>
    public ObjectHandle FreeKey { get; private set; }

    /// <summary><see cref="FreeKey"/>, wrapped under <see cref="Key"/>.</summary>
    public byte[] Wrapped { get; private set; } = [];

    public Module Module => Hsm.Module;

    public static async Task<QuorumWorld> StartAsync(bool keepsLog = false)
    {
        var world = new QuorumWorld(await TestHsm.StartAsync("alice", "bob", "carol", "dave", "erin"));
        TestHsm hsm = world.Hsm;
        await (keepsLog ? hsm.KeepLogAsync() : Task.CompletedTask);
        await hsm.Module.Membership.WriteFirstMemberAsync(KmsKeys.KmsHsm.Member(TestHsm.HsmName), KmsKeys.KmsHsm.Certificate);
        world.Admin = await hsm.AdminAsync();
        foreach (string name in (string[])["admin2", "admin3"])
        {
            Assert.Equal(
                Outcome.Ok,
                await world.Module.Users.CreateAsync(world.Admin.Caller, name, Role.Admin, TestHsm.Bytes(TestHsm.AdminPassword), TestHsm.Cancel)
            );
        }

        world.OtherAdmin = await hsm.LoginAsync(LoginType.SecurityOfficer, $"admin2:{TestHsm.AdminPassword}");
        (world.Alice, world.Bob) = (await hsm.UserAsync("alice"), await hsm.UserAsync("bob"));
        await world.RegisterAsync("admin", world.Admin, TestSigner.Rsa);
        await world.RegisterAsync("admin2", world.OtherAdmin, TestSigner.P256);
        await world.RegisterAsync("admin3", await hsm.LoginAsync(LoginType.SecurityOfficer, $"admin3:{TestHsm.AdminPassword}"), TestSigner.Ed);
        await world.RegisterAsync("alice", world.Alice, TestSigner.P256);
        await world.RegisterAsync("bob", world.Bob, TestSigner.Ed);
        await world.RegisterAsync("erin", await hsm.UserAsync("erin"), TestSigner.P256);
        RawAttribute[] uses =
        [
            AttributeType.Token.Is(true),
            AttributeType.Sign.Is(true),
            AttributeType.Verify.Is(true),
            AttributeType.Encrypt.Is(true),
            AttributeType.Decrypt.Is(true),
            AttributeType.Wrap.Is(true),
            AttributeType.Unwrap.Is(true),
            AttributeType.Derive.Is(true),
            AttributeType.Sensitive.Is(false),
        ];
        world.Key = (
            await world.Module.Keys.GenerateAsync(
                world.Alice.Caller,
                world.Alice.ReadWrite,
                world.Alice.NextCreation(),
                TestCalls.AesKeyGen,
                Templates.Aes(uses),
                TestHsm.Cancel,
                new(["bob", "dave"], 2, 2)
            )
        ).Value;
        world.FreeKey = await hsm.AesAsync(world.Alice, uses);
        await world.ApproveAsync(world.Alice, QuorumService.KeyManagement, world.Key, "alice", "bob");
        world.Wrapped = world.Module.Keys.Wrap(world.Alice.Caller, world.Alice.ReadWrite, TestCalls.AesKeyWrap, world.Key, world.FreeKey).Value.Bytes.ToArray();
        return world;
    }

    /// <summary>Makes every admin service need two approvals. The first change needs none, because no service needs approvals yet.</summary>
    public async Task TurnOnAsync()
    {
        foreach (QuorumService service in (QuorumService[])[QuorumService.Quorum, QuorumService.User, QuorumService.Cluster])
        {
            if (service != QuorumService.Quorum)
            {
                await ApproveAsync(Admin, QuorumService.Quorum, ObjectHandle.None, "admin", "admin3");
            }

            Assert.Equal(Outcome.Ok, await Module.Quorum.SetValueAsync(Admin.Caller, service, 2, TestHsm.Cancel));
        }
    }

    /// <summary>Lets two admins approve the newest waiting request, and returns it.</summary>
    public async Task<RequestInfo> ApproveNewestAsync()
    {
        RequestInfo request = Module.Approvals.Waiting.Last();
        byte[] digest = OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations);
        foreach (string admin in (string[])["admin2", "admin3"])
        {
            Assert.Null((await Module.Approvals.ApproveAsync(request.Id, admin, Signer(admin).Sign(digest), "", TestHsm.Cancel)).Cause);
        }

        return request;
    }

    /// <summary>Changes a setting as the first admin, with a request if it needs one.</summary>
    public async Task SetAsync(string name, string value)
    {
        if ((await Module.Cluster.ChangeSettingsAsync(Admin.Caller, [(name, value)], TestHsm.Cancel)).IsOk)
        {
            return;
        }

        await ApproveNewestAsync();
        Assert.Equal(Outcome.Ok, await Module.Cluster.ChangeSettingsAsync(Admin.Caller, [(name, value)], TestHsm.Cancel));
    }

    /// <summary>Asserts that approvals are missing, whether or not the HSM has opened a request.</summary>
    public static void AssertNeedsApprovals(Cause? refusal)
    {
        Assert.Equal(Rv.FunctionRejected, refusal?.Rv);
        Assert.StartsWith("Quorum approval is required for this operation: ", refusal!.Text, StringComparison.Ordinal);
    }

    public static void AssertNeedsApprovals(Outcome done) => AssertNeedsApprovals(done.Cause);

    /// <summary>Whether <see cref="NextName"/> stays the same, so that an operation can be repeated after its approval.</summary>
    public bool RepeatsName { get; set; }

    public string NextName() => $"user{(RepeatsName ? _names : ++_names)}";

    public TestSigner Signer(string user) => _signers[user];

    public ReadOnlyMemory<byte> Token(TestInstance who, QuorumService service, ObjectHandle key)
    {
        Outcome<ReadOnlyMemory<byte>> token = Module.Quorum.GenerateToken(who.Caller, service, key);
        Assert.Equal(Outcome.Ok, token.WithoutValue());
        return token.Value;
    }

    public ApprovalSignature Signature(string user, ReadOnlyMemory<byte> token) =>
        new(user, user.StartsWith("admin", StringComparison.Ordinal) ? Role.Admin : Role.CryptoUser, Signer(user).Approve(token));

    public Cause? Show(TestInstance who, ReadOnlyMemory<byte> token, params ApprovalSignature[] signatures) =>
        Module.Quorum.ApproveToken(who.Caller, token, signatures).Cause;

    /// <summary>Generates a token and gets it approved.</summary>
    public Task ApproveAsync(TestInstance who, QuorumService service, ObjectHandle key, params string[] signers)
    {
        ReadOnlyMemory<byte> token = Token(who, service, key);
        Assert.Null(Show(who, token, [.. signers.Select(signer => Signature(signer, token))]));
        return Task.CompletedTask;
    }

    /// <summary>Unwraps one of alice's AES keys with the key that needs approvals.</summary>
    public ValueTask<Outcome<ObjectHandle>> UnwrapAsync(byte[] wrapped) =>
        Module.Keys.UnwrapAsync(
            Alice.Caller,
            Alice.ReadWrite,
            Alice.NextCreation(),
            TestCalls.AesKeyWrap,
            Key,
            wrapped,
            [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.Aes)],
            TestHsm.Cancel
        );

    public async Task RegisterAsync(string user, TestInstance who, string kind)
    {
        TestSigner signer = (user, kind) == ("admin", TestSigner.Rsa) ? AdminSigner : new TestSigner(kind);
        ReadOnlyMemory<byte> challenge = Module.Quorum.BeginKeyRegistration(who.Caller).Value;
        Assert.Equal(Outcome.Ok, await Module.Quorum.RegisterKeyAsync(who.Caller, signer.PublicKey, challenge, signer.Approve(challenge), TestHsm.Cancel));
        _signers[user] = signer;
    }

    public ValueTask DisposeAsync() => Hsm.DisposeAsync();

    public static readonly MechanismCall Cmac = new(0x108A);
    public static readonly MechanismCall AesEcb = new(0x1081);
}
