using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Requests;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Mechanisms;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>The keys that can become trusted under wrap-with-trusted.</summary>
public sealed class KeyHistoryTests : IAsyncLifetime
{
    private static readonly RawAttribute Token = AttributeType.Token.Is(true),
        Hidden = AttributeType.Extractable.Is(false);

    private TestHsm _hsm = null!;
    private TestInstance _admin = null!,
        _alice = null!;

    public async ValueTask InitializeAsync()
    {
        _hsm = await TestHsm.StartAsync("alice");
        (_admin, _alice) = (await _hsm.AdminAsync(), await _hsm.UserAsync("alice"));
    }

    public ValueTask DisposeAsync() => _hsm.DisposeAsync();

    [Fact]
    public async Task Key_with_a_past_keeps_its_mark_and_is_named_but_gets_no_new_mark_even_as_a_replica()
    {
        RawAttribute[] fit = [Token, Hidden, Templates.OnlyKeyWrap];
        ObjectHandle onceExtractable = await _hsm.AesAsync(_alice, Token, Templates.OnlyKeyWrap);
        Assert.Equal(Outcome.Ok, await _hsm.SetAsync(_alice, onceExtractable, Hidden));
        (ObjectHandle Key, Cause? Refusal)[] table =
        [
            (await _hsm.AesAsync(_alice, fit), null),
            (await _hsm.AesAsync(_alice, Token, Hidden), Refusals.TrustNeedsWrappingKey),
            (await _hsm.AesAsync(_alice, Token, Hidden, Templates.Allowing()), Refusals.TrustNeedsWrappingKey),
            (await _hsm.AesAsync(_alice, Token, Hidden, Templates.Allowing(Ckm.AesKeyWrap, Ckm.AesEcb)), Refusals.TrustNeedsWrappingKey),
            (onceExtractable, Refusals.TrustNeedsRandomKey),
            (await FromPasswordAsync(fit), Refusals.TrustNeedsRandomKey),
            (await DeriveAsync(fit), Refusals.TrustNeedsRandomKey),
            ((await _hsm.CreateAsync(_alice, Templates.ImportedAes(new byte[32], fit))).Value, Refusals.TrustNeedsRandomKey),
            (await PublicHalfAsync(Token, Hidden), null),
            (await PublicHalfAsync(Token), Refusals.TrustNeedsHiddenHalf),
            (
                (
                    await _hsm.CreateAsync(
                        _alice,
                        [Token, AttributeType.Class.Is(ObjectClass.PublicKey), AttributeType.KeyType.Is(KeyType.Rsa), .. TestKeys.RsaNumbers]
                    )
                ).Value,
                null
            ),
            ((await _hsm.EcPairAsync(_alice, [Token])).Public, null),
        ];
        foreach ((ObjectHandle key, Cause? refusal) in table)
        {
            await SetAsync("off");
            Assert.Null(await MarkAsync(key, true));
            Assert.False(IsNamed(key));
            Replica replica = (await _hsm.Module.Replicas.SendKeyAsync(_admin.Caller, key, TestHsm.Cancel)).Value;

            await SetAsync("on");
            Assert.Null(await MarkAsync(key, true));
            Assert.Equal(refusal is not null, IsNamed(key));
            Assert.Null(await MarkAsync(key, false));
            Assert.Equal(refusal, await MarkAsync(key, true));
            Assert.Null(await MarkAsync(key, false));
            Assert.Equal(Outcome.Ok, await _hsm.DestroyAsync(_alice, key));
            Assert.Equal(refusal, (await _hsm.Module.Replicas.ReceiveAsync(_admin.Caller, replica, TestHsm.Cancel)).Cause);
        }
    }

    [Fact]
    public async Task Admin_sees_that_a_key_from_a_password_is_not_local_but_reads_no_value()
    {
        ObjectHandle key = await FromPasswordAsync(Token, Hidden);
        Assert.All([AttributeType.Local, AttributeType.NeverExtractable, AttributeType.AlwaysSensitive], type => Assert.False(_hsm.IsSet(_admin, key, type)));
        ObjectHandle open = await _hsm.AesAsync(_alice, Token, AttributeType.Sensitive.Is(false));
        ObjectHandle data = (await _hsm.CreateAsync(_alice, Token, AttributeType.Class.Is(ObjectClass.Data), AttributeType.Value.Is("private"))).Value;
        Assert.True(_hsm.IsSet(_admin, open, AttributeType.Local));
        Assert.All([open, data], item => Assert.Equal(Rv.AttributeSensitive, _hsm.Read(_admin, item, AttributeType.Value).Rv));
    }

    [Fact]
    public void Key_from_a_password_is_refused_when_an_earlier_release_called_it_local()
    {
        using var world = new PolicyWorld { Settings = ClusterSettings.Default with { WrapWithTrusted = true } };
        HsmObject key = world.AddKey(
            ObjectClass.SecretKey,
            ObjectFlags.Local | ObjectFlags.NeverExtractable,
            Templates.OnlyKeyWrap,
            AttributeType.KeyGenMechanism.Is(Ckm.Pkcs5Pbkd2)
        );
        Assert.Equal(Refusals.TrustNeedsRandomKey, world.Ring.CheckTrustChange(key, key with { Flags = key.Flags | ObjectFlags.Trusted }).Cause);
    }

    [Fact]
    public async Task Trusted_key_is_named_when_its_private_half_is_deleted_later()
    {
        KeyPairHandles pair = await EscrowTests.GenerateAsync(_hsm, _alice, isRsa: true);
        await SetAsync("on");
        Assert.Null(await MarkAsync(pair.Public, true));
        Assert.False(IsNamed(pair.Public));

        await SetAsync("off");
        Assert.Equal(Outcome.Ok, await _hsm.DestroyAsync(_alice, pair.Private));
        await SetAsync("on");
        Assert.True(IsNamed(pair.Public));
    }

    private bool IsNamed(ObjectHandle key) =>
        _hsm.Module.ReadCounters().Any(counter => counter.Name == $"strongroom_older_trusted_key{{key=\"0x{key.Value:x16}\"}}");

    private async Task<Cause?> MarkAsync(ObjectHandle key, bool isTrusted) => (await _hsm.SetAsync(_admin, key, AttributeType.Trusted.Is(isTrusted))).Cause;

    private async Task SetAsync(string value) =>
        Assert.Equal(Outcome.Ok, await _hsm.Module.Cluster.ChangeSettingsAsync(_admin.Caller, [("wrap-with-trusted", value)], TestHsm.Cancel));

    private async Task<ObjectHandle> FromPasswordAsync(params RawAttribute[] more) =>
        (
            await _hsm.Module.Keys.GenerateAsync(
                _alice.Caller,
                _alice.ReadWrite,
                _alice.NextCreation(),
                TestKeys.Call(MechanismCatalog.Find(Ckm.Pkcs5Pbkd2)!),
                Templates.Aes([AttributeType.KeyType.Is(KeyType.Aes), .. more]),
                TestHsm.Cancel
            )
        ).Value;

    private async Task<ObjectHandle> DeriveAsync(RawAttribute[] more)
    {
        ObjectHandle source = await _hsm.AesAsync(_alice, Hidden, AttributeType.Derive.Is(true));
        MechanismCall call = TestKeys.Call(MechanismCatalog.All.First(one => one.Shape == ParameterShape.Sp800108));
        RawAttribute[] template = Templates.Aes([AttributeType.KeyType.Is(KeyType.Aes), .. more]);
        return (await _hsm.Module.Keys.DeriveAsync(_alice.Caller, _alice.ReadWrite, _alice.NextCreation(), call, source, template, TestHsm.Cancel)).Value;
    }

    private async Task<ObjectHandle> PublicHalfAsync(params RawAttribute[] ofPrivate) =>
        (
            await _hsm.Module.Keys.GeneratePairAsync(
                _alice.Caller,
                _alice.ReadWrite,
                _alice.NextCreation(),
                TestCalls.RsaKeyPairGen,
                [Token, AttributeType.ModulusBits.Is(2048UL)],
                ofPrivate,
                TestHsm.Cancel
            )
        )
            .Value
            .Public;
}
