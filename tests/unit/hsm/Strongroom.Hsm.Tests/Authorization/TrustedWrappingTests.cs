using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>
/// The cluster's setting wrap-with-trusted. Tests each way in which the bytes of a sensitive key could leave the HSM, with the setting off
/// and on. The table was written by hand.
/// </summary>
public sealed class TrustedWrappingTests
{
    private const ulong KeyWrap = 0x2109,
        KeyWrapPad = 0x210A,
        KeyWrapKwp = 0x210B,
        CloudHsmGcm = 0x80001087,
        Gcm = 0x1087,
        CbcPad = 0x1085,
        Ecb = 0x1081,
        Cmac = 0x108A,
        Hkdf = 0x402A,
        Oaep = 0x9,
        RsaAesWrap = 0x1054,
        Pkcs1 = 0x1;
    private const ObjectFlags Free = ObjectFlags.Extractable;
    private const ObjectFlags Hidden = ObjectFlags.Extractable | ObjectFlags.Sensitive;
    private const ObjectFlags Everything = (ObjectFlags)uint.MaxValue & ~ObjectFlags.AlwaysAuthenticate & ~ObjectFlags.WrapWithTrusted;
    private const ObjectFlags Untrusted = Everything & ~ObjectFlags.Trusted;

    private static readonly (ObjectClass Class, ObjectFlags Flags, ObjectFlags Under, Cause? On)[] Exports =
    [
        (ObjectClass.SecretKey, Hidden, Untrusted, Refusals.ClusterWrapsUnderTrustedOnly),
        (ObjectClass.PrivateKey, Hidden, Untrusted, Refusals.ClusterWrapsUnderTrustedOnly),
        (ObjectClass.SecretKey, Hidden, Everything, null),
        (ObjectClass.PrivateKey, Hidden, Everything, null),
        (ObjectClass.SecretKey, Free, Untrusted, null),
        (ObjectClass.SecretKey, Hidden | ObjectFlags.Trusted, Everything, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Free | ObjectFlags.Trusted, Everything, Refusals.TrustedKeyOnlyWraps),
    ];

    private static readonly (ObjectClass Class, ObjectFlags Flags, Use Use, ulong? Mechanism, Cause? On)[] Uses =
    [
        // A trusted secret key can wrap and unwrap with mechanisms that hide the wrapped key.
        (ObjectClass.SecretKey, Everything, Use.Wrap, KeyWrap, null),
        (ObjectClass.SecretKey, Everything, Use.Wrap, KeyWrapPad, null),
        (ObjectClass.SecretKey, Everything, Use.Unwrap, KeyWrapKwp, null),
        (ObjectClass.SecretKey, Everything, Use.Unwrap, CloudHsmGcm, Refusals.TrustedGcmUnwrapOff),
        (ObjectClass.SecretKey, Everything, Use.Wrap, CloudHsmGcm, Refusals.TrustedKeyWrapsSafely),
        (ObjectClass.SecretKey, Free | ObjectFlags.Trusted, Use.Digest, null, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Everything, Use.Wrap, Gcm, Refusals.TrustedKeyWrapsSafely),
        (ObjectClass.SecretKey, Everything, Use.Wrap, CbcPad, Refusals.TrustedKeyWrapsSafely),
        (ObjectClass.SecretKey, Everything, Use.Unwrap, CbcPad, Refusals.TrustedKeyWrapsSafely),
        (ObjectClass.SecretKey, Everything, Use.Encrypt, Ecb, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Everything, Use.Decrypt, KeyWrap, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Everything, Use.Sign, Cmac, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Everything, Use.Verify, Cmac, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.SecretKey, Everything, Use.Derive, Hkdf, Refusals.TrustedKeyOnlyWraps),
        (ObjectClass.PublicKey, Everything, Use.Wrap, Oaep, null),
        (ObjectClass.PublicKey, Everything, Use.Wrap, RsaAesWrap, null),
        (ObjectClass.PublicKey, Everything, Use.Wrap, Pkcs1, Refusals.TrustedKeyWrapsSafely),
        (ObjectClass.PublicKey, Everything, Use.Encrypt, Pkcs1, null),
        // Keys that are not trusted work as without the setting, except that a sensitive key can't be digested.
        (ObjectClass.SecretKey, Untrusted, Use.Wrap, Gcm, null),
        (ObjectClass.SecretKey, Untrusted, Use.Unwrap, CbcPad, null),
        (ObjectClass.SecretKey, Untrusted, Use.Decrypt, KeyWrap, null),
        (ObjectClass.SecretKey, Hidden, Use.Digest, null, Refusals.SensitiveNotDigested),
        (ObjectClass.SecretKey, Free, Use.Digest, null, null),
    ];

    [Fact]
    public void Wrapping_of_each_key_with_each_wrapping_key_matches_the_table()
    {
        using var world = new PolicyWorld();
        foreach ((ObjectClass objectClass, ObjectFlags flags, ObjectFlags under, Cause? on) in Exports)
        {
            HsmObject key = world.AddKey(objectClass, flags);
            HsmObject wrapping = world.AddKey(ObjectClass.SecretKey, under);
            Assert.Equal([null, on], OffAndOn(world, () => Release(world.Ring.LeaseForExport(key.Handle, wrapping, world["owner"]))));
        }
    }

    [Fact]
    public void Use_of_each_key_matches_the_table()
    {
        using var world = new PolicyWorld();
        foreach ((ObjectClass objectClass, ObjectFlags flags, Use use, ulong? mechanism, Cause? on) in Uses)
        {
            HsmObject key = world.AddKey(objectClass, flags);
            Assert.Equal([null, on], OffAndOn(world, () => Release(world.Ring.Use(key.Handle, use, world["owner"], mechanism))));
            if (mechanism is { } number)
            {
                using HeldKey held = world.Ring.Hold(key.Handle, world["owner"]);
                Assert.Equal([null, on], OffAndOn(world, () => world.Ring.CheckStillUsable(held, use, world["owner"], number).Cause));
            }
        }
    }

    [Theory]
    [InlineData(Use.Wrap, 128, false, false)]
    [InlineData(Use.Unwrap, 128, false, true)]
    [InlineData(Use.Wrap, 96, false, false)]
    [InlineData(Use.Unwrap, 120, false, false)]
    [InlineData(Use.Unwrap, 32, false, false)]
    [InlineData(Use.Unwrap, 96, true, true)]
    [InlineData(Use.Wrap, 96, true, false)]
    public void Trusted_key_takes_short_tags_only_to_unwrap_and_only_if_admins_permit_it(Use use, ulong bits, bool arePermitted, bool isTaken)
    {
        using var world = new PolicyWorld
        {
            Settings = ClusterSettings.Default with { WrapWithTrusted = true, TrustedGcmUnwrap = true, ShortWrapTags = arePermitted },
        };
        Cause? Ask(ObjectFlags flags) =>
            Release(world.Ring.UseWith(world.AddKey(ObjectClass.SecretKey, flags).Handle, use, world["owner"], new MechanismCall(CloudHsmGcm, Bits: bits)));

        Assert.Null(Ask(Untrusted));
        Cause refusal = use == Use.Wrap ? Refusals.TrustedKeyWrapsSafely : Refusals.TrustedKeyNeedsFullTag;
        Assert.Equal(isTaken ? null : refusal, Ask(Everything));
    }

    // For CKM_RSA_AES_KEY_WRAP, Bits is the size of the AES key. The mechanism itself reports a wrong size.
    [Fact]
    public void Tag_length_is_checked_only_for_GCM()
    {
        using var world = new PolicyWorld { Settings = ClusterSettings.Default with { WrapWithTrusted = true } };
        Assert.Null(world.Wrapping.RefuseShortTag(AddPrivateHalf(world, Untrusted), new MechanismCall(RsaAesWrap, ParameterShape.RsaAesWrap, Bits: 64)));
    }

    [Theory]
    [InlineData(Use.Unwrap, RsaAesWrap, false)]
    [InlineData(Use.Unwrap, Oaep, true)]
    [InlineData(Use.Decrypt, RsaAesWrap, true)]
    public void Private_half_of_a_trusted_key_can_only_unwrap_with_RSA_AES(Use use, ulong mechanism, bool isRefused)
    {
        using var world = new PolicyWorld();
        HsmObject half = AddPrivateHalf(world, Untrusted);
        Assert.Equal([null, isRefused ? Refusals.TrustedPairOnlyUnwraps : null], OffAndOn(world, () => world.Wrapping.RefuseUse(half, use, mechanism)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Owner_can_destroy_the_private_half_of_a_trusted_key_only_if_it_is_a_session_key(bool isToken)
    {
        using var world = new PolicyWorld();
        HsmObject half = AddPrivateHalf(world, ObjectFlags.Destroyable | (isToken ? ObjectFlags.Token : ObjectFlags.None));
        Assert.Equal([null, isToken ? Refusals.TrustedKeyNotDestroyed : null], OffAndOn(world, () => world.Ring.CheckDestruction(half).Cause));
    }

    [Fact]
    public void Trusted_secret_key_cannot_be_copied_and_unwrapped_keys_are_sensitive()
    {
        using var world = new PolicyWorld();
        Assert.Equal([null, Refusals.TrustedKeyOnlyWraps], Copy(ObjectClass.SecretKey, Everything));
        Assert.Equal([null, null], Copy(ObjectClass.SecretKey, Untrusted));
        Assert.Equal([null, null], Copy(ObjectClass.PublicKey, Everything));
        Assert.Equal([null, Refusals.UnwrappedIsSensitive], OffAndOn(world, () => world.Ring.CheckUnwrappedFlags(Free).Cause));
        Assert.Equal([null, null], OffAndOn(world, () => world.Ring.CheckUnwrappedFlags(Hidden).Cause));

        Cause?[] Copy(ObjectClass objectClass, ObjectFlags flags)
        {
            HsmObject key = world.AddKey(objectClass, flags);
            return OffAndOn(world, () => Release(world.Ring.LeaseForCopy(key.Handle, world["owner"])));
        }
    }

    [Theory]
    [InlineData(KeyType.Aes)]
    [InlineData(KeyType.GenericSecret)]
    public void Key_with_the_value_of_a_trusted_key_has_its_limits_while_that_key_is_trusted(KeyType type)
    {
        using var world = new PolicyWorld();
        HsmObject trusted = world.AddKey(ObjectClass.SecretKey, Everything);
        HsmObject another = world.AddKey(ObjectClass.SecretKey, Everything);
        HsmObject copy = world.AddSameValue(trusted, type, Untrusted & ~ObjectFlags.Sensitive);
        (Func<Outcome<KeyLease>> Ask, Cause? On)[] table =
        [
            .. from row in Uses
            where row is { Class: ObjectClass.SecretKey, Flags: Everything }
            select ((Func<Outcome<KeyLease>>)(() => world.Ring.Use(copy.Handle, row.Use, world["owner"], row.Mechanism)), row.On),
            (() => world.Ring.LeaseForExport(copy.Handle, another, world["owner"]), Refusals.TrustedKeyOnlyWraps),
            (() => world.Ring.LeaseForCopy(copy.Handle, world["owner"]), Refusals.TrustedKeyOnlyWraps),
            (() => world.Ring.LeaseForReading(copy, world["owner"]), Refusals.Secret),
        ];
        Assert.All(table, row => Assert.Equal([null, row.On], OffAndOn(world, () => Release(row.Ask()))));

        world.Put(trusted with { Flags = Untrusted });
        Assert.All(table, row => Assert.Equal([null, null], OffAndOn(world, () => Release(row.Ask()))));
        world.Destroy(world.Put(trusted));
        Assert.All(table, row => Assert.Equal([null, null], OffAndOn(world, () => Release(row.Ask()))));
    }

    [Fact]
    public void Owner_cannot_clear_the_mark_or_destroy_a_trusted_AES_key()
    {
        using var world = new PolicyWorld();
        (ObjectClass Class, ObjectFlags Flags, Cause? Clearing, Cause? Destroying)[] table =
        [
            (ObjectClass.SecretKey, Everything, Refusals.AdminClearsTrusted, Refusals.TrustedKeyNotDestroyed),
            (ObjectClass.PublicKey, Everything, Refusals.AdminClearsTrusted, null),
            (ObjectClass.SecretKey, Untrusted, null, null),
        ];
        foreach ((ObjectClass objectClass, ObjectFlags flags, Cause? clearing, Cause? destroying) in table)
        {
            HsmObject key = world.AddKey(objectClass, flags);
            Assert.Equal([null, null], OffAndOn(world, () => world.Ring.CheckChange(key, key with { Flags = flags & ~ObjectFlags.Sign }).Cause));
            Assert.Equal([null, clearing], OffAndOn(world, () => world.Ring.CheckChange(key, key with { Flags = Untrusted }).Cause));
            Assert.Equal([null, destroying], OffAndOn(world, () => world.Ring.CheckDestruction(key).Cause));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Earlier_copy_of_a_trusted_key_decrypts_only_after_an_admin_has_cleared_the_mark(bool isToken)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance admin, TestInstance alice) = (await hsm.AdminAsync(), await hsm.UserAsync("alice"));
        ObjectHandle secret = await hsm.AesAsync(alice);
        ObjectHandle escrow = await hsm.AesAsync(alice, AttributeType.Token.Is(true), AttributeType.Wrap.Is(true), AttributeType.Extractable.Is(false));
        RawAttribute[] decrypting = [AttributeType.Token.Is(isToken), AttributeType.Decrypt.Is(true)];
        ObjectHandle copy = (await hsm.Module.Objects.CopyAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), escrow, decrypting, TestHsm.Cancel)).Value;
        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, escrow, AttributeType.Trusted.Is(true)));
        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));
        byte[] wrapped = hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, TestCalls.AesKeyWrap, escrow, secret).Value.Bytes.ToArray();

        Assert.Equal(Refusals.AdminClearsTrusted, (await hsm.SetAsync(alice, escrow, AttributeType.Trusted.Is(false))).Cause);
        Assert.Equal(Refusals.TrustedKeyNotDestroyed, (await hsm.DestroyAsync(alice, escrow)).Cause);

        // The owner can make a trusted key unmodifiable only without the setting.
        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("wrap-with-trusted", "off")], TestHsm.Cancel));
        Assert.Equal(Outcome.Ok, await hsm.SetAsync(alice, escrow, AttributeType.Decrypt.Is(true), AttributeType.Modifiable.Is(false)));
        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));
        Assert.All([escrow, copy], key =>
            Assert.Equal(Refusals.TrustedKeyOnlyWraps, hsm.Perform(alice, Use.Decrypt, TestCalls.AesKeyWrap, key, wrapped).Cause)
        );

        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, escrow, AttributeType.Trusted.Is(false)));
        Assert.Equal(Outcome.Ok, await hsm.DestroyAsync(alice, escrow));
        Assert.True(hsm.Perform(alice, Use.Decrypt, TestCalls.AesKeyWrap, copy, wrapped).IsOk);
    }

    [Fact]
    public async Task Private_half_of_a_trusted_RSA_key_reveals_nothing_until_an_admin_has_cleared_the_mark()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance admin, TestInstance alice) = (await hsm.AdminAsync(), await hsm.UserAsync("alice"));
        RawAttribute[] ofPublic = [AttributeType.Token.Is(true), AttributeType.Wrap.Is(true), AttributeType.ModulusBits.Is(2048ul)];
        RawAttribute[] ofPrivate = [AttributeType.Decrypt.Is(true), AttributeType.Sign.Is(true), AttributeType.Unwrap.Is(true)];
        KeyPairHandles pair = (
            await hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.RsaKeyPairGen,
                ofPublic,
                ofPrivate,
                TestHsm.Cancel,
                KeyTerms.None
            )
        ).Value;
        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, pair.Public, AttributeType.Trusted.Is(true)));
        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));
        ObjectHandle secret = await hsm.AesAsync(alice);
        MechanismCall oaep = new(Oaep, ParameterShape.Oaep, Hash: 0x250, Mgf: 2);
        MechanismCall hybrid = oaep with { Number = RsaAesWrap, Shape = ParameterShape.RsaAesWrap, Bits = 256 };
        byte[] wrapped = hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, hybrid, pair.Public, secret).Value.Bytes.ToArray();

        Cause?[] refusals =
        [
            hsm.Perform(alice, Use.Decrypt, oaep, pair.Private, wrapped[..256]).Cause,
            hsm.Perform(alice, Use.Sign, new MechanismCall(0x3), pair.Private, wrapped[..256]).Cause,
            (await UnwrapAsync(oaep, wrapped[..256])).Cause,
            (await hsm.Module.Objects.CopyAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), pair.Private, [], TestHsm.Cancel)).Cause,
            hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, hybrid, pair.Public, pair.Private).Cause,
        ];
        Assert.All(refusals, cause => Assert.Equal(Refusals.TrustedPairOnlyUnwraps, cause));
        Assert.Equal(Refusals.TrustedKeyNotDestroyed, (await hsm.DestroyAsync(alice, pair.Public)).Cause);
        Assert.True((await UnwrapAsync(hybrid, wrapped)).IsOk);

        Assert.Equal(Outcome.Ok, await hsm.SetAsync(admin, pair.Public, AttributeType.Trusted.Is(false)));
        Assert.True(hsm.Perform(alice, Use.Decrypt, oaep, pair.Private, wrapped[..256]).IsOk);

        ValueTask<Outcome<ObjectHandle>> UnwrapAsync(MechanismCall call, byte[] bytes) =>
            hsm.Module.Keys.UnwrapAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                call,
                pair.Private,
                bytes,
                [AttributeType.Class.Is((ulong)ObjectClass.SecretKey), AttributeType.KeyType.Is((ulong)KeyType.Aes), AttributeType.Sensitive.Is(true)],
                TestHsm.Cancel,
                KeyTerms.None
            );
    }

    // A compromised application could wrap a key that it may use under its own key, and then decrypt it.
    [Fact]
    public async Task Sensitive_key_can_be_extracted_only_when_the_setting_is_off()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle secret = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        ObjectHandle own = await hsm.AesAsync(
            alice,
            AttributeType.Token.Is(true),
            AttributeType.Wrap.Is(true),
            AttributeType.Unwrap.Is(true),
            AttributeType.Extractable.Is(false),
            Templates.OnlyKeyWrap
        );

        byte[] wrapped = hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, TestCalls.AesKeyWrap, own, secret).Value.Bytes.ToArray();
        ObjectHandle open = (await UnwrapAsync(isSensitive: false)).Value;
        Assert.True(hsm.Read(alice, open, AttributeType.Value).IsOk);

        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync(admin.Caller, [("wrap-with-trusted", "on")], TestHsm.Cancel));
        Assert.Equal(Refusals.ClusterWrapsUnderTrustedOnly, hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, TestCalls.AesKeyWrap, own, secret).Cause);
        Assert.Equal(Refusals.UnwrappedIsSensitive, (await UnwrapAsync(isSensitive: false)).Cause);
        Assert.True((await UnwrapAsync(isSensitive: true)).IsOk);

        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Objects.SetAttributesAsync(admin.Caller, admin.ReadWrite, own, [AttributeType.Trusted.Is(true)], TestHsm.Cancel)
        );
        Assert.True(hsm.Module.Keys.Wrap(alice.Caller, alice.ReadWrite, TestCalls.AesKeyWrap, own, secret).IsOk);

        ValueTask<Outcome<ObjectHandle>> UnwrapAsync(bool isSensitive) =>
            hsm.Module.Keys.UnwrapAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.AesKeyWrap,
                own,
                wrapped,
                [AttributeType.Class.Is((ulong)ObjectClass.SecretKey), AttributeType.KeyType.Is((ulong)KeyType.Aes), AttributeType.Sensitive.Is(isSensitive)],
                TestHsm.Cancel,
                KeyTerms.None
            );
    }

    // Adds a trusted RSA key and its private half. Only their attributes are those of RSA keys, so they can't be opened.
    private static HsmObject AddPrivateHalf(PolicyWorld world, ObjectFlags flags)
    {
        var modulus = new RawAttribute(AttributeType.Modulus, Enumerable.Repeat((byte)0xC5, 256).ToArray());
        world.Put(world.AddKey(ObjectClass.PublicKey, Everything, modulus) with { KeyType = KeyType.Rsa });
        return world.Put(world.AddKey(ObjectClass.PrivateKey, flags, modulus) with { KeyType = KeyType.Rsa });
    }

    private static Cause?[] OffAndOn(PolicyWorld world, Func<Cause?> ask)
    {
        world.Settings = ClusterSettings.Default;
        Cause? off = ask();
        world.Settings = ClusterSettings.Default with { WrapWithTrusted = true };
        return [off, ask()];
    }

    private static Cause? Release(Outcome<KeyLease> lease)
    {
        if (lease.IsOk)
        {
            lease.Value.Dispose();
        }

        return lease.Cause;
    }
}
