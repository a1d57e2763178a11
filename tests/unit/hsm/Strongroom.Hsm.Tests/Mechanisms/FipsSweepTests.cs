using Strongroom.Crypto;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>
/// In FIPS mode, each call either works or gets a refusal of the HSM. An exception would become CKR_GENERAL_ERROR. This matters most with a
/// FIPS provider, which has limits of its own.
/// </summary>
[Collection(nameof(FullArenaTests))]
public sealed class FipsSweepTests
{
    private static readonly ulong[] Hashes = [Ckm.Sha1, Ckm.Sha224, Ckm.Sha256, Ckm.Sha384, Ckm.Sha512, Ckm.Sha3_224, Ckm.Sha3_256, Ckm.Sha3_384, Ckm.Sha3_512];

    private static readonly KeyMaterial[] Keys =
    [
        .. new[]
        {
            TestKeys.Rsa,
            Ec(EcCurve.P224),
            TestKeys.P256,
            TestKeys.P384,
            Ec(EcCurve.P521),
            TestKeys.Ed25519,
            TestKeys.MlDsa44,
            TestKeys.MlKem768,
        }.SelectMany(pair => new[] { pair.Private, pair.Public }),
        TestKeys.Aes,
        TestKeys.Secret(KeyType.Aes, new byte[16]),
        TestKeys.Des3,
        TestKeys.Secret(KeyType.Des3, new byte[24]),
        .. ((int[])[1, 10, 13, 14, 200]).Select(length => TestKeys.Secret(KeyType.GenericSecret, new byte[length])),
    ];

    [Fact]
    [SystemTest(Needs.Computing)]
    public void No_call_throws_or_keeps_memory()
    {
        var guard = new FipsGuard(ClusterMode.Fips, FipsProvider.IsLoaded, () => ClusterSettings.Default);
        (SortedSet<string> failures, int worked) = ([], 0);
        foreach (Mechanism mechanism in MechanismCatalog.All)
        {
            foreach (Use use in Enum.GetValues<Use>().Where(use => use != Use.Digest && MechanismCatalog.Find(mechanism.Number, use) is not null))
            {
                foreach (KeyMaterial key in Keys.Where(key => mechanism.CheckKeyTypeAndSize(use, key.Class, key.Type, key.Bits).IsOk))
                {
                    foreach (MechanismCall call in CallsOf(mechanism, key).Where(call => mechanism.Check(use, call, key, ClusterMode.Fips).IsOk))
                    {
                        foreach (int length in (int[])[0, 5, 32, 256])
                        {
                            int before = SecretArena.Used;
                            byte[] data = [.. Enumerable.Repeat((byte)1, length)];
                            Exception? thrown = Record.Exception(() =>
                                worked += guard.RefuseUnapproved(use, call, key, data) is null && Run(mechanism, use, call, key, data) ? 1 : 0
                            );
                            _ =
                                (thrown is not null || SecretArena.Used > before)
                                && failures.Add($"{mechanism} {use} {key.Type} {key.Bits}, hash {call.Hash:x}: {thrown?.Message ?? "leaks"}");
                        }
                    }
                }
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
        Assert.True(worked > 1000, $"only {worked} calls worked");
    }

    [Fact]
    public void No_generation_of_a_key_throws()
    {
        var results =
            from mechanism in MechanismCatalog.All
            where mechanism.Supports(MechanismFlags.Generate)
            from call in CallsOf(mechanism, TestKeys.Aes)
            from length in (ulong[])[1, 13, 14, 16, 32]
            select Release(
                mechanism.GenerateKey(
                    call,
                    [
                        new(AttributeType.KeyType, BitConverter.GetBytes((ulong)KeyType.GenericSecret)),
                        new(AttributeType.ValueLen, BitConverter.GetBytes(length)),
                    ],
                    ClusterMode.Fips
                )
            );

        Assert.Contains(true, results.ToList());
    }

    [Fact]
    public void Short_HMAC_key_still_verifies()
    {
        using SecretKey key = TestKeys.Secret(KeyType.GenericSecret, "Jefe"u8.ToArray());
        byte[] mac = Convert.FromHexString("5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"); // RFC 4231, 4.3

        Assert.Equal(
            Rv.Ok,
            TestKeys.Try(
                MechanismCatalog.Find(Ckm.Sha256Hmac)!,
                Use.Verify,
                new(Ckm.Sha256Hmac),
                key,
                "what do ya want for nothing?"u8.ToArray(),
                mac,
                out _,
                ClusterMode.Fips
            )
        );
    }

    // SP 800-67 r1, B.1
    [Fact]
    public void Triple_DES_still_decrypts()
    {
        using SecretKey key = TestKeys.Secret(KeyType.Des3, Convert.FromHexString("0123456789ABCDEF23456789ABCDEF01456789ABCDEF0123"));
        byte[] ciphertext = Convert.FromHexString("A826FD8CE53B855FCCE21C8112256FE668D5C05DD9B6B900");

        Assert.Equal("The qufck brown fox jump"u8, TestKeys.Must(MechanismCatalog.Find(Ckm.Des3Ecb)!, Use.Decrypt, new(Ckm.Des3Ecb), key, ciphertext));
    }

    [Fact]
    public void Triple_DES_key_has_a_check_value_only_without_a_provider() => Assert.Equal(FipsProvider.IsLoaded, TestKeys.Des3.CheckValue() is null);

    [Fact]
    public void No_mechanism_computes_a_triple_DES_key_in_FIPS_mode()
    {
        var target = new KeyTarget(ObjectClass.SecretKey, KeyType.Des3);
        foreach (Mechanism one in MechanismCatalog.All.Where(one => one.Supports(MechanismFlags.Derive) && one.IsApproved(Use.Derive)))
        {
            Assert.Equal(MechanismRefusals.NoNewDes3Key, one.Derive(TestKeys.Call(one), TestKeys.For(one, Use.Derive)!, target, ClusterMode.Fips).Cause);
        }

        (Mechanism password, Mechanism kem) = (MechanismCatalog.Find(Ckm.Pkcs5Pbkd2)!, MechanismCatalog.Find(Ckm.MlKem)!);
        RawAttribute type = new(AttributeType.KeyType, BitConverter.GetBytes((ulong)KeyType.Des3));
        Assert.Equal(MechanismRefusals.NoNewDes3Key, password.GenerateKey(TestKeys.Call(password), [type], ClusterMode.Fips).Cause);
        Assert.False(kem.Encapsulate(TestKeys.Call(kem), TestKeys.MlKem768.Public, target, ClusterMode.Fips, out _).IsOk);
    }

    private static KeyPair Ec(EcCurve curve) => TestKeys.Pair(Ckm.EcKeyPairGen, new RawAttribute(AttributeType.EcParams, curve.Oid));

    // Changes one field of a valid parameter at a time.
    private static IEnumerable<MechanismCall> CallsOf(Mechanism mechanism, KeyMaterial key)
    {
        MechanismCall call = TestKeys.Call(mechanism);
        call = mechanism.Shape switch
        {
            ParameterShape.Ecdh when key is EcKey own => call with { Iv = own.Evp.ReadPoint() },
            ParameterShape.Gcm when call.Iv is not null => call with { Iv = new byte[12] },
            ParameterShape.Sp800108 or ParameterShape.Sp800108Feedback or ParameterShape.CloudHsmSp800108 when key.Type != KeyType.Aes => call with
            {
                Hash = Ckm.Sha256Hmac,
            },
            _ => call,
        };
        return mechanism.Shape == ParameterShape.None
            ? [call]
            :
            [
                call,
                .. call.Hash is null ? [] : Hashes.SelectMany(hash => new[] { hash, hash + 1 }).Concat(Numbers(16)).Select(hash => call with { Hash = hash }),
                .. call.Mgf is null ? [] : Numbers(10).Select(mgf => call with { Mgf = mgf }),
                .. ((ulong[])[0, 1, 2, 4, 8, 20, 64, 96, 128]).Select(bits => call with { Bits = bits }),
                .. ((int[])[0, 1, 7, 8, 13, 16, 128]).Select(length => call with { Iv = new byte[length] }),
                .. ((int[])[0, 1, 16]).Select(length => call with { Aad = new byte[length] }),
            ];

        static IEnumerable<ulong> Numbers(int count) => Enumerable.Range(0, count).Select(number => (ulong)number);
    }

    // The data is the input, or gives the length of a derived key.
    private static bool Run(Mechanism mechanism, Use use, MechanismCall call, KeyMaterial key, byte[] data)
    {
        const ClusterMode Mode = ClusterMode.Fips;
        var target = new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret, Math.Max(1, data.Length));
        byte[] signature =
            use == Use.Verify
                ? [.. Enumerable.Repeat((byte)1, (key as AsymmetricKey)?.Evp.SignatureSize ?? (int)mechanism.Check(use, call, key, Mode).Value.Fixed)]
                : [];
        return use switch
        {
            Use.Wrap => mechanism.Wrap(call, key, data.Length < 32 ? TestKeys.Aes : TestKeys.P256.Private, Mode).IsOk,
            Use.Unwrap => Release(mechanism.Unwrap(call, key, data, target, Mode)),
            Use.Derive => Release(mechanism.Derive(call, key, target, Mode)),
            Use.Encapsulate => Release(mechanism.Encapsulate(call, key, target, Mode, out _)),
            Use.Decapsulate => Release(mechanism.Decapsulate(call, key, new byte[1088], target, Mode)),
            _ => TestKeys.Try(mechanism, use, call, key, data, signature, out _, Mode) == Rv.Ok,
        };
    }

    private static bool Release(Outcome<KeyMaterial> made)
    {
        if (made.IsOk)
        {
            made.Value.Dispose();
        }

        return made.IsOk;
    }
}
