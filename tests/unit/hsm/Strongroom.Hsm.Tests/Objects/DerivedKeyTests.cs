using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.KeyLifecycle;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Objects;

/// <summary>
/// A derived or encapsulated key must match the template in its base key (PKCS#11 3.2, sections 4.7 to 4.10). A derived key also inherits
/// CKA_ALWAYS_SENSITIVE and CKA_NEVER_EXTRACTABLE.
/// </summary>
public sealed class DerivedKeyTests
{
    private static readonly RawAttribute[] Asked =
    [
        AttributeType.KeyType.Is(KeyType.Aes),
        AttributeType.ValueLen.Is(32UL),
        AttributeType.Label.Is("by template"),
        AttributeType.Extractable.Is(false),
        AttributeType.Encrypt.Is(true),
    ];

    public static TheoryData<string> Ways => [.. BaseKey.Ways];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Derived_key_has_the_attributes_of_its_base_keys_derive_template(string way)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        BaseKey from = await BaseKey.MakeAsync(hsm, alice, way, Asked);
        ObjectHandle key = Must(await from.DeriveAsync(AttributeType.Decrypt.Is(true)));
        Assert.Equal((ulong)KeyType.Aes, hsm.Number(alice, key, AttributeType.KeyType));
        Assert.Equal("by template"u8.ToArray(), hsm.Read(alice, key, AttributeType.Label).Value);
        Assert.False(hsm.IsSet(alice, key, AttributeType.Extractable));
        Assert.True(hsm.IsSet(alice, key, AttributeType.Encrypt));
        Assert.True(hsm.IsSet(alice, key, AttributeType.Decrypt));
        Must(await from.DeriveAsync(Asked));

        int before = hsm.Find(alice).Count;
        foreach (
            RawAttribute other in (RawAttribute[])
                [
                    AttributeType.Extractable.Is(true),
                    AttributeType.Encrypt.Is(false),
                    AttributeType.Label.Is("other"),
                    AttributeType.KeyType.Is(KeyType.GenericSecret),
                    AttributeType.ValueLen.Is(16UL),
                ]
        )
        {
            Assert.Equal(Refusals.TemplateOfKeyViolated.Rv, (await from.DeriveAsync(other)).Rv);
        }

        Assert.Equal(before, hsm.Find(alice).Count);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Derivation_is_refused_when_the_derive_template_is_impossible(string way)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        BaseKey readOnly = await BaseKey.MakeAsync(hsm, alice, way, AttributeType.ValueLen.Is(32UL), AttributeType.Local.Is(true));
        Assert.Equal(Refusals.AttributeReadOnly.On(AttributeType.Local), (await readOnly.DeriveAsync()).Cause);
        BaseKey contradicts = await BaseKey.MakeAsync(hsm, alice, way, AttributeType.ValueLen.Is(32UL), AttributeType.Modulus.Is([1]));
        Assert.Equal(Refusals.AttributeNotOfKind.On(AttributeType.Modulus), (await contradicts.DeriveAsync()).Cause);
    }

    // PKCS#11 3.2, section 6.3.17 and similar sections: if the base key's attribute is false, the new key's is false too. Otherwise the new
    // key's CKA_SENSITIVE or CKA_EXTRACTABLE decides. For an encapsulated secret it is always false, because the secret was known outside
    // the HSM.
    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Derived_key_inherits_always_sensitive_and_never_extractable(string way)
    {
        bool remembers = way.StartsWith("CKM", StringComparison.Ordinal);
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        BaseKey hidden = await BaseKey.MakeHiddenAsync(hsm, alice, way, hidden: true);
        Assert.Equal((remembers, remembers), await HistoryOfAsync(hidden, AttributeType.Sensitive.Is(true), AttributeType.Extractable.Is(false)));
        Assert.Equal((false, false), await HistoryOfAsync(hidden, AttributeType.Sensitive.Is(false), AttributeType.Extractable.Is(true)));
        BaseKey open = await BaseKey.MakeHiddenAsync(hsm, alice, way, hidden: false);
        Assert.Equal((false, false), await HistoryOfAsync(open, AttributeType.Sensitive.Is(true), AttributeType.Extractable.Is(false)));

        async Task<(bool AlwaysSensitive, bool NeverExtractable)> HistoryOfAsync(BaseKey from, params RawAttribute[] template)
        {
            ObjectHandle key = Must(await from.DeriveAsync([AttributeType.KeyType.Is(KeyType.Aes), AttributeType.ValueLen.Is(32UL), .. template]));
            Assert.False(hsm.IsSet(alice, key, AttributeType.Local));
            return (hsm.IsSet(alice, key, AttributeType.AlwaysSensitive), hsm.IsSet(alice, key, AttributeType.NeverExtractable));
        }
    }

    [Fact]
    public async Task HKDF_salt_can_be_a_key_with_CKA_DERIVE()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] salt = [.. "a salt that is a key"u8];
        ObjectHandle key = await SecretAsync(alice, new byte[32], AttributeType.Derive.Is(true));
        ObjectHandle saltKey = await SecretAsync(alice, salt, AttributeType.Derive.Is(true));
        ObjectHandle idle = await SecretAsync(alice, salt),
            foreign = await SecretAsync(await hsm.UserAsync("bob"), salt, AttributeType.Derive.Is(true), AttributeType.Token.Is(true));
        ObjectHandle aes = await hsm.AesAsync(alice, AttributeType.Derive.Is(true));
        var withData = new MechanismCall(0x402A, ParameterShape.Hkdf, Iv: salt, Bits: 3, Hash: 0x250, Mgf: 2);
        byte[] expected = hsm.Read(alice, Must(await DeriveAsync(withData)), AttributeType.Value).Value;
        Assert.Equal(expected, hsm.Read(alice, Must(await DeriveAsync(WithKey(saltKey))), AttributeType.Value).Value);
        Assert.Equal(Rv.KeyFunctionNotPermitted, (await DeriveAsync(WithKey(idle))).Rv);
        Assert.Equal(Rv.KeyHandleInvalid, (await DeriveAsync(WithKey(foreign))).Rv);
        Assert.Equal(Rv.MechanismParamInvalid, (await DeriveAsync(WithKey(aes))).Rv);
        Assert.Equal(Rv.KeyHandleInvalid, (await DeriveAsync(WithKey(default))).Rv);

        ObjectHandle asking = await SecretAsync(
            alice,
            salt,
            AttributeType.Derive.Is(true),
            AttributeType.DeriveTemplate.Is(AttributeType.Extractable.Is(false))
        );
        ObjectHandle opposite = await SecretAsync(
            alice,
            salt,
            AttributeType.Derive.Is(true),
            AttributeType.DeriveTemplate.Is(AttributeType.Sensitive.Is(true))
        );
        Assert.False(hsm.IsSet(alice, Must(await DeriveAsync(WithKey(asking))), AttributeType.Extractable));
        Assert.Equal(Refusals.TemplateOfKeyViolated.Rv, (await DeriveAsync(WithKey(opposite))).Rv);

        async Task<ObjectHandle> SecretAsync(TestInstance who, byte[] value, params RawAttribute[] more) =>
            Must(
                await hsm.CreateAsync(
                    who,
                    [AttributeType.Class.Is(ObjectClass.SecretKey), AttributeType.KeyType.Is(KeyType.GenericSecret), AttributeType.Value.Is(value), .. more]
                )
            );

        MechanismCall WithKey(ObjectHandle handle) => withData with { Iv = null, Mgf = 4, Length = handle.Value };

        ValueTask<Outcome<ObjectHandle>> DeriveAsync(MechanismCall call) =>
            hsm.Module.Keys.DeriveAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                call,
                key,
                [AttributeType.ValueLen.Is(32UL), AttributeType.Sensitive.Is(false)],
                TestHsm.Cancel
            );
    }

    // CKM_HKDF_DATA gives the same bytes as CKM_HKDF_DERIVE, but in an object that its owner can read.
    [Fact]
    public async Task HKDF_DATA_creates_a_data_object()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = Must(await GenerateAsync(AttributeType.Derive.Is(true)));
        ObjectHandle secret = Must(await DeriveAsync(0x402A, key, AttributeType.ValueLen.Is(40UL), AttributeType.Sensitive.Is(false)));
        ObjectHandle data = Must(
            await DeriveAsync(0x402B, key, AttributeType.Class.Is(ObjectClass.Data), AttributeType.ValueLen.Is(40UL), AttributeType.Label.Is("derived"))
        );
        Assert.Equal((ulong)ObjectClass.Data, hsm.Number(alice, data, AttributeType.Class));
        Assert.Equal(hsm.Read(alice, secret, AttributeType.Value).Value, hsm.Read(alice, data, AttributeType.Value).Value);

        Assert.Equal(Rv.TemplateIncomplete, (await DeriveAsync(0x402B, key)).Rv);
        Assert.Equal(
            Rv.TemplateInconsistent,
            (await DeriveAsync(0x402B, key, AttributeType.ValueLen.Is(40UL), AttributeType.Class.Is(ObjectClass.SecretKey))).Rv
        );
        Assert.Equal(Rv.TemplateInconsistent, (await DeriveAsync(0x402B, key, AttributeType.ValueLen.Is(40UL), AttributeType.Value.Is([1]))).Rv);
        ObjectHandle asking = Must(await GenerateAsync(AttributeType.Derive.Is(true), AttributeType.DeriveTemplate.Is(AttributeType.Sensitive.Is(true))));
        Assert.Equal(Refusals.TemplateOfKeyViolated.Rv, (await DeriveAsync(0x402B, asking, AttributeType.ValueLen.Is(40UL))).Rv);

        ValueTask<Outcome<ObjectHandle>> GenerateAsync(params RawAttribute[] template) =>
            hsm.Module.Keys.GenerateAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                new(0x350),
                [AttributeType.ValueLen.Is(32UL), .. template],
                TestHsm.Cancel
            );

        ValueTask<Outcome<ObjectHandle>> DeriveAsync(ulong mechanism, ObjectHandle from, params RawAttribute[] template) =>
            hsm.Module.Keys.DeriveAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                new(mechanism, ParameterShape.Hkdf, Bits: 3, Hash: 0x250, Mgf: 1),
                from,
                template,
                TestHsm.Cancel
            );
    }

    [Theory]
    [InlineData(16)]
    [InlineData(24)]
    public async Task Shared_secret_is_truncated_to_a_shorter_key_on_both_sides(int length)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        KeyPairHandles pair = (
            await hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                new(0xF),
                [AttributeType.ParameterSet.Is(1UL), AttributeType.Encapsulate.Is(true)],
                [AttributeType.Decapsulate.Is(true)],
                TestHsm.Cancel
            )
        ).Value;
        RawAttribute[] whole = [AttributeType.Sensitive.Is(false)],
            cut = [.. whole, AttributeType.KeyType.Is(KeyType.Aes), AttributeType.ValueLen.Is((ulong)length)];
        Encapsulation sent = (
            await hsm.Module.Keys.EncapsulateAsync(alice.Caller, alice.ReadWrite, alice.NextCreation(), new(0x17), pair.Public, cut, TestHsm.Cancel)
        ).Value;
        Assert.Equal(length, hsm.Read(alice, sent.Key, AttributeType.Value).Value.Length);
        Assert.Equal(hsm.Read(alice, sent.Key, AttributeType.Value).Value, await ReceiveAsync(cut));
        Assert.Equal(hsm.Read(alice, sent.Key, AttributeType.Value).Value, (await ReceiveAsync(whole))[..length]);

        async Task<byte[]> ReceiveAsync(RawAttribute[] template) =>
            hsm.Read(
                alice,
                Must(
                    await hsm.Module.Keys.DecapsulateAsync(
                        alice.Caller,
                        alice.ReadWrite,
                        alice.NextCreation(),
                        new(0x17),
                        pair.Private,
                        sent.Ciphertext,
                        template,
                        TestHsm.Cancel
                    )
                ),
                AttributeType.Value
            ).Value;
    }

    [Fact]
    public async Task Key_without_allowed_mechanisms_has_an_empty_list_of_them()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice);
        Assert.Equal([], hsm.Read(alice, key, AttributeType.AllowedMechanisms).Value);

        // A program may copy the empty list from another key into the template of a new key. This must not restrict the new key.
        ObjectHandle same = await hsm.AesAsync(alice, AttributeType.AllowedMechanisms.Is(Array.Empty<byte>()), AttributeType.Encrypt.Is(true));
        Assert.Equal(Rv.Ok, hsm.Module.Crypto.Prepare(alice.Caller, alice.ReadWrite, Use.Encrypt, new(0x1081), same).Rv);
    }

    private static ObjectHandle Must(Outcome<ObjectHandle> made)
    {
        Assert.True(made.IsOk, made.WithoutValue().ToString());
        return made.Value;
    }
}
