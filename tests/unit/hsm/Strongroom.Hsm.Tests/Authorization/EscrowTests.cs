using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>Under wrap-with-trusted, the owner of a trusted key can't make the keys that it has wrapped unrecoverable.</summary>
public sealed class EscrowTests : IAsyncLifetime
{
    private static readonly MechanismCall Oaep = new(Ckm.RsaPkcsOaep, ParameterShape.Oaep, Hash: 0x250, Mgf: 2);
    private static readonly MechanismCall RsaAes = Oaep with { Number = Ckm.RsaAesKeyWrap, Shape = ParameterShape.RsaAesWrap, Bits = 256 };

    private TestHsm _hsm = null!;
    private TestInstance _admin = null!,
        _alice = null!;

    public async ValueTask InitializeAsync()
    {
        _hsm = await TestHsm.StartAsync("alice");
        (_admin, _alice) = (await _hsm.AdminAsync(), await _hsm.UserAsync("alice"));
        Assert.Equal(Outcome.Ok, await _hsm.Module.Cluster.ChangeSettingsAsync(_admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));
    }

    public ValueTask DisposeAsync() => _hsm.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Escrow_unwraps_after_its_owner_tries_every_attribute_and_deletion(bool isRsa)
    {
        KeyPairHandles pair = await GenerateAsync(_hsm, _alice, isRsa);
        Assert.Null(await MarkAsync(pair, true));
        MechanismCall call = isRsa ? RsaAes : TestCalls.AesKeyWrap;
        ObjectHandle secret = await _hsm.AesAsync(_alice);
        byte[] wrapped = _hsm.Module.Keys.Wrap(_alice.Caller, _alice.ReadWrite, call, pair.Public, secret).Value.Bytes.ToArray();
        Assert.Equal(Refusals.TrustedKeyNotChanged, (await _hsm.SetAsync(_alice, pair.Private, AttributeType.Modifiable.Is(false))).Cause);
        Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, pair.Private, AttributeType.Unwrap.Is(true), AttributeType.Label.Is("renamed")));

        ObjectHandle[] keys = [pair.Public, pair.Private];
        foreach (RawAttribute change in Enum.GetValues<AttributeType>().SelectMany(ChangesOf))
        {
            foreach (ObjectHandle key in keys)
            {
                _ = await _hsm.SetAsync(_alice, key, change);
                Assert.False((await _hsm.DestroyAsync(_alice, key)).IsOk);
            }

            Outcome<ObjectHandle> recovered = await UnwrapAsync(call, pair.Private, wrapped);
            Assert.True(recovered.IsOk, $"after setting {change.Type}: {recovered.Cause}");
        }

        Assert.Null(await MarkAsync(pair, false));
        Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, pair.Private, AttributeType.Unwrap.Is(false)));
        Assert.Equal(Outcome.Ok, await _hsm.DestroyAsync(_alice, pair.Private));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Key_cannot_become_trusted_when_it_can_never_unwrap(bool isRsa)
    {
        KeyPairHandles pair = await GenerateAsync(_hsm, _alice, isRsa);
        Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, pair.Private, AttributeType.Unwrap.Is(false), AttributeType.Modifiable.Is(false)));
        Assert.Equal(isRsa ? Refusals.TrustNeedsUnwrapping : Refusals.NotModifiable, await MarkAsync(pair, true));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Trusted_key_is_shared_once_with_the_user_whom_admins_have_approved(bool isRsa, bool hasQuorum)
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.SetAsync("wrap-with-trusted", "on");
        KeyPairHandles pair = await GenerateAsync(world.Hsm, world.Alice, isRsa);
        Assert.Equal(Outcome.Ok, await world.Hsm.SetAsync(world.Admin, pair.Public, AttributeType.Trusted.Is(true)));
        await (hasQuorum ? world.TurnOnAsync() : Task.CompletedTask);

        QuorumWorld.AssertNeedsApprovals(await ShareAsync("bob"));
        await (hasQuorum ? world.ApproveNewestAsync() : ApproveAloneAsync(world.Module.Approvals.Waiting.Last()));
        QuorumWorld.AssertNeedsApprovals(await ShareAsync("carol"));
        Assert.Equal(Outcome.Ok, await ShareAsync("bob"));
        Assert.Equal(Outcome.Ok, await world.Module.Keys.UnshareAsync(world.Alice.Caller, pair.Private, "bob", TestHsm.Cancel));
        QuorumWorld.AssertNeedsApprovals(await ShareAsync("bob"));

        ValueTask<Outcome> ShareAsync(string user) => world.Module.Keys.ShareAsync(world.Alice.Caller, pair.Private, user, TestHsm.Cancel);

        async Task ApproveAloneAsync(RequestInfo request)
        {
            byte[] signature = world.Signer("admin2").Sign(OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations));
            Assert.Null((await world.Module.Approvals.ApproveAsync(request.Id, "admin2", signature, "", TestHsm.Cancel)).Cause);
        }
    }

    [Fact]
    public async Task Trusted_pair_refuses_OAEP_when_its_private_half_is_in_the_cluster()
    {
        KeyPairHandles pair = await GenerateAsync(_hsm, _alice, isRsa: true);
        ObjectHandle open = await _hsm.AesAsync(_alice, AttributeType.Sensitive.Is(false));
        Assert.True(_hsm.Module.Keys.Wrap(_alice.Caller, _alice.ReadWrite, Oaep, pair.Public, open).IsOk);
        Assert.Null(await MarkAsync(pair, true));
        Assert.Equal(Refusals.TrustedPairNeedsRsaAes, _hsm.Module.Keys.Wrap(_alice.Caller, _alice.ReadWrite, Oaep, pair.Public, open).Cause);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Disabled_escrow_is_named_and_gets_no_new_mark(bool isRsa)
    {
        RawAttribute aes = AttributeType.KeyType.Is(KeyType.Aes);
        (RawAttribute[] Changes, bool WrapsOnlyAes, bool Recovers)[] table =
        [
            ([AttributeType.UnwrapTemplate.Is(AttributeType.Sensitive.Is(true), AttributeType.Extractable.Is(false))], false, true),
            ([AttributeType.UnwrapTemplate.Is(AttributeType.Sensitive.Is(false))], false, false),
            ([AttributeType.UnwrapTemplate.Is(AttributeType.Local.Is(true))], false, false),
            ([AttributeType.UnwrapTemplate.Is(aes)], false, false),
            ([AttributeType.UnwrapTemplate.Is(aes)], true, true),
            ([AttributeType.Unwrap.Is(false), AttributeType.Modifiable.Is(false)], false, false),
        ];
        foreach ((RawAttribute[] changes, bool wrapsOnlyAes, bool recovers) in table)
        {
            KeyPairHandles pair = await GenerateAsync(_hsm, _alice, isRsa);
            if (wrapsOnlyAes)
            {
                Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, pair.Public, AttributeType.WrapTemplate.Is(aes)));
            }

            Assert.Null(await MarkAsync(pair, true));
            Assert.Equal(Outcome.Ok, await _hsm.Module.Cluster.ChangeSettingsAsync(_admin.Caller, [("wrap-with-trusted", "off")], TestHsm.Cancel));
            Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, pair.Private, changes));
            Assert.Equal(Outcome.Ok, await _hsm.Module.Cluster.ChangeSettingsAsync(_admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));

            string name = $"strongroom_older_trusted_key{{key=\"0x{pair.Public.Value:x16}\"}}";
            Assert.Equal(!recovers, _hsm.Module.ReadCounters().Any(counter => counter.Name == name));
            Assert.Null(await MarkAsync(pair, false));
            Assert.Equal(recovers, await MarkAsync(pair, true) is null);
        }
    }

    [Fact]
    public async Task Only_one_of_a_mark_and_a_simultaneous_deletion_of_the_private_half_succeeds()
    {
        for (int round = 0; round < 5; round++)
        {
            KeyPairHandles pair = await GenerateAsync(_hsm, _alice, isRsa: true);
            Task<Cause?> marking = MarkAsync(pair, true);
            bool isDestroyed = (await _hsm.DestroyAsync(_alice, pair.Private)).IsOk;
            Assert.NotEqual(isDestroyed, await marking is null);
        }
    }

    [Theory]
    [InlineData(0, true, false)]
    [InlineData(2, true, false)]
    [InlineData(3, true, true)]
    [InlineData(4, true, true)]
    [InlineData(3, false, false)]
    public void Key_with_a_quorum_is_wrapped_only_when_unwrapping_needs_as_many_approvals(int quorum, bool isTrusted, bool isAllowed)
    {
        using var world = new PolicyWorld { Settings = ClusterSettings.Default with { WrapWithTrusted = true } };
        HsmObject key = world.AddKey(ObjectClass.SecretKey, ObjectFlags.Extractable);
        HsmObject wrapping = key with { Flags = isTrusted ? ObjectFlags.Trusted : ObjectFlags.None, ManageQuorum = quorum };
        Assert.Equal(isAllowed ? null : Refusals.WrappingLosesQuorum, world.Wrapping.RefuseExport(key with { UseQuorum = 3 }, wrapping));
    }

    /// <summary>Generates a key that can become trusted. For AES, both handles are the same.</summary>
    internal static async Task<KeyPairHandles> GenerateAsync(TestHsm hsm, TestInstance owner, bool isRsa)
    {
        RawAttribute token = AttributeType.Token.Is(true),
            wrap = AttributeType.Wrap.Is(true),
            hidden = AttributeType.Extractable.Is(false);
        if (!isRsa)
        {
            ObjectHandle key = await hsm.AesAsync(owner, token, wrap, hidden, Templates.OnlyKeyWrap);
            return new KeyPairHandles(key, key);
        }

        Outcome<KeyPairHandles> pair = await hsm.Module.Keys.GeneratePairAsync(
            owner.Caller,
            owner.ReadWrite,
            owner.NextCreation(),
            TestCalls.RsaKeyPairGen,
            [token, wrap, AttributeType.ModulusBits.Is(2048UL)],
            [token, hidden],
            TestHsm.Cancel
        );
        return pair.Value;
    }

    private static RawAttribute[] ChangesOf(AttributeType type) =>
        AttributeKinds.Find(type)?.Kind switch
        {
            ValueKind.Boolean => [type.Is(false), type.Is(true)],
            ValueKind.Template => [new RawAttribute(type, default, [AttributeType.Sensitive.Is(false)])],
            ValueKind.Date => [type.Is("20000101"), type.Is("29990101")],
            _ => [type.Is(1UL)],
        };

    private async Task<Cause?> MarkAsync(KeyPairHandles pair, bool isTrusted) =>
        (await _hsm.SetAsync(_admin, pair.Public, AttributeType.Trusted.Is(isTrusted))).Cause;

    private ValueTask<Outcome<ObjectHandle>> UnwrapAsync(MechanismCall call, ObjectHandle key, byte[] wrapped) =>
        _hsm.Module.Keys.UnwrapAsync(
            _alice.Caller,
            _alice.ReadWrite,
            _alice.NextCreation(),
            call,
            key,
            wrapped,
            [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.Aes), AttributeType.Sensitive.Is(true)],
            TestHsm.Cancel,
            KeyTerms.None
        );
}
