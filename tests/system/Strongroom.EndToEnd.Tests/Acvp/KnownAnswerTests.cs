using System.Text;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.EndToEnd.Tests.Wycheproof;

namespace Strongroom.EndToEnd.Tests.Acvp;

/// <summary>NIST's known answers, through the PKCS#11 library and an HSM in FIPS mode. tests/system/debian/fips.sh runs them with OpenSSL's FIPS provider.</summary>
[Collection(nameof(ModuleDeployment))] // instead of the base class's shared deployment
public sealed partial class KnownAnswerTests(ModuleDeployment deployment) : Suite(deployment), IClassFixture<ModuleDeployment>
{
    private static readonly (string Name, ulong Attribute)[] RsaNumbers =
    [
        ("n", Cka.Modulus),
        ("e", Cka.PublicExponent),
        ("d", Cka.PrivateExponent),
        ("p", Cka.Prime1),
        ("q", Cka.Prime2),
        ("dmp1", Cka.Exponent1),
        ("dmq1", Cka.Exponent2),
        ("iqmp", Cka.Coefficient),
    ];

    [Theory]
    [InlineData("ACVP-AES-ECB")]
    [InlineData("ACVP-AES-CBC")]
    [InlineData("ACVP-AES-CTR")]
    public void Aes_encrypts_and_decrypts(string name) => AcvpCase.Run(name, test =>
        {
            var key = Secret(Ck.Aes, test["key"], Cka.Encrypt, Cka.Decrypt);
            var mechanism = name switch
            {
                "ACVP-AES-ECB" => new Mechanism(0x1081),
                "ACVP-AES-CBC" => Mechanism.WithIv(0x1082, test["iv"]),
                _ => new Mechanism(0x1086, memory => [.. memory.Words(128), .. test["iv"]]),
            };
            return Is(Token.Encrypt(mechanism, key, test["pt"]), test["ct"]) && Is(Token.Decrypt(mechanism, key, test["ct"]), test["pt"]);
        });

    // In FIPS mode the HSM chooses the IV of an encryption, so only decryption has a known answer.
    [Fact]
    public void Aes_gcm_decrypts() => AcvpCase.Run("ACVP-AES-GCM", test =>
        {
            var mechanism = Mechanism.Gcm(test["iv"], test["aad"], test.Number("tagLen"));
            var result = Token.Decrypt(mechanism, Secret(Ck.Aes, test["key"], Cka.Decrypt), [.. test["ct"], .. test["tag"]]);
            return test.MustPass ? Is(result, test["pt"]) : result.Rv == Ck.Ok;
        });

    [Fact]
    public void Aes_ccm_encrypts_and_decrypts() => AcvpCase.Run("ACVP-AES-CCM", test =>
        {
            var key = Secret(Ck.Aes, test["key"], Cka.Encrypt, Cka.Decrypt);
            var mechanism = Mechanism.Ccm(test.Number("payloadLen") / 8, test["iv"], test["aad"], test.Number("tagLen") / 8);
            var result = Token.Decrypt(mechanism, key, test["ct"]);
            return test.MustPass ? Is(result, test["pt"]) && Is(Token.Encrypt(mechanism, key, test["pt"]), test["ct"]) : result.Rv == Ck.Ok;
        });

    [Theory]
    [InlineData("ACVP-AES-KW", Ckm.AesKeyWrap)]
    [InlineData("ACVP-AES-KWP", Ckm.AesKeyWrapKwp)]
    public void Aes_unwraps_and_wraps(string name, ulong number) => AcvpCase.Run(name, test =>
        {
            var key = Secret(Ck.Aes, test["key"], Cka.Wrap, Cka.Unwrap);
            var unwrapped = Token.Unwrap(new Mechanism(number), key, test["ct"], Readable(null));
            return test.MustPass
                ? Is(unwrapped, test["pt"]) && Is(Token.Wrap(new Mechanism(number), key, unwrapped.Handle), test["ct"])
                : unwrapped.Rv == Ck.Ok;
        });

    [Fact]
    public void Aes_cmac_is_right() =>
        AcvpCase.Run("CMAC-AES", test =>
            Is(
                Token.Sign(Mechanism.WithLength(Ckm.AesCmacGeneral, test.Number("macLen") / 8), Secret(Ck.Aes, test["key"], Cka.Sign), test["message"]),
                test["mac"]
            )
        );

    [Theory]
    [InlineData("SHA-1")]
    [InlineData("SHA2-224")]
    [InlineData("SHA2-256")]
    [InlineData("SHA2-384")]
    [InlineData("SHA2-512")]
    [InlineData("SHA2-512-224")]
    [InlineData("SHA2-512-256")]
    [InlineData("SHA3-224")]
    [InlineData("SHA3-256")]
    [InlineData("SHA3-384")]
    [InlineData("SHA3-512")]
    public void Digest_is_right(string hash) =>
        AcvpCase.Run(hash, test => Is(Token.Digest(new Mechanism(Ckm.Hash(AcvpCase.HashName(hash))), test["msg"]), test["md"]));

    // The mechanism number of a general-length HMAC is that of its hash plus 2.
    [Theory]
    [InlineData("SHA-1")]
    [InlineData("SHA2-224")]
    [InlineData("SHA2-256")]
    [InlineData("SHA2-384")]
    [InlineData("SHA2-512")]
    [InlineData("SHA2-512-256")]
    [InlineData("SHA3-256")]
    public void Hmac_is_right(string hash) => AcvpCase.Run($"HMAC-{hash}", test =>
        {
            var mechanism = Mechanism.WithLength(Ckm.Hash(AcvpCase.HashName(hash)) + 2, test.Number("macLen") / 8);
            return Is(Token.Sign(mechanism, Secret(Ck.GenericSecret, test["key"], Cka.Sign), test["msg"]), test["mac"]);
        });

    [Fact]
    public void Rsa_verifies() => AcvpCase.Run("RSA-SigVer", test =>
        {
            var hash = AcvpCase.HashName(test.Text("hashAlg"));
            var mechanism =
                test.Text("sigType") == "pss" ? Mechanism.Pss(Ckm.RsaPssWith(hash), hash, hash, test.Number("saltLen")) : new Mechanism(Ckm.RsaPkcsWith(hash));
            var key = Key(Ck.PublicKey, Ck.Rsa, Cka.Verify, new(Cka.Modulus, test["n"]), new(Cka.PublicExponent, test["e"]));
            return Token.Verify(mechanism, key, test["message"], test["signature"]) == Ck.Ok;
        });

    [Fact]
    public void Rsa_pkcs1_signs() => AcvpCase.Run("RSA-SigGen", test =>
        {
            var mechanism = new Mechanism(Ckm.RsaPkcsWith(AcvpCase.HashName(test.Text("hashAlg"))));
            return Is(Token.Sign(mechanism, RsaPrivateKey(test, Cka.Sign), test["message"]), test["signature"]);
        });

    [Fact]
    public void Rsa_oaep_decrypts() => AcvpCase.Run("KTS-IFC", test =>
        {
            var hash = AcvpCase.HashName(test.Text("hashAlg"));
            return Is(Token.Decrypt(Mechanism.Oaep(hash, hash, test["label"]), RsaPrivateKey(test, Cka.Decrypt), test["c"]), test["k"]);
        });

    [Fact]
    public void Ecdsa_verifies() => AcvpCase.Run("ECDSA-SigVer", test =>
        {
            var curve = test.Text("curve");
            var key = Key(Ck.PublicKey, Ck.Ec, Cka.Verify, CurveOf(curve), new(Cka.EcPoint, EcTests.OctetString([4, .. Pair(curve, test["qx"], test["qy"])])));
            var mechanism = new Mechanism(Ckm.EcdsaWith(AcvpCase.HashName(test.Text("hashAlg"))));
            return Token.Verify(mechanism, key, test["message"], Pair(curve, test["r"], test["s"])) == Ck.Ok;
        });

    [Fact]
    public void Ecdh_agrees() => AcvpCase.Run("KAS-ECC-SSC", test =>
        {
            var curve = test.Text("domainParameterGenerationMode");
            var key = Key(Ck.PrivateKey, Ck.Ec, Cka.Derive, CurveOf(curve), new(Cka.Value, test["ephemeralPrivateIut"]));
            var mechanism = Mechanism.Ecdh([4, .. Pair(curve, test["ephemeralPublicServerX"], test["ephemeralPublicServerY"])]);
            return Is(Token.Derive(mechanism, key, Readable(null)), test["z"]);
        });

    [Fact]
    public void Ed25519_signs_and_verifies() => AcvpCase.Run("EDDSA-SigVer", test =>
        {
            var (mechanism, curve) = (new Mechanism(Ckm.Eddsa), new CkAttribute(Cka.EcParams, EcTests.Curve("edwards25519")));
            var key = Key(Ck.PublicKey, Ck.EcEdwards, Cka.Verify, curve, new(Cka.EcPoint, EcTests.OctetString(test["q"])));
            return Token.Verify(mechanism, key, test["message"], test["signature"]) == Ck.Ok
                && (
                    !test.MustPass
                    || Is(
                        Token.Sign(mechanism, Key(Ck.PrivateKey, Ck.EcEdwards, Cka.Sign, curve, new(Cka.Value, test["d"])), test["message"]),
                        test["signature"]
                    )
                );
        });

    [Fact]
    public void Hkdf_derives() => AcvpCase.Run("KDA-HKDF", test =>
        {
            var (parameter, hash) = (test.Field("kdfParameter"), AcvpCase.HashName(test.Field("kdfConfiguration").GetProperty("hmacAlg").GetString()!));
            byte[] info =
            [
                .. ((string[])["fixedInfoPartyU", "fixedInfoPartyV"])
                    .Select(test.Field)
                    .SelectMany(party => party.Bytes("partyId").Concat(party.TryGetProperty("ephemeralData", out _) ? party.Bytes("ephemeralData") : [])),
            ];
            var key = Secret(Ck.GenericSecret, parameter.Bytes("z"), Cka.Derive);
            return Is(Token.Derive(Mechanism.Hkdf(hash, parameter.Bytes("salt"), info), key, Readable(test["dkm"].Length)), test["dkm"]);
        });

    // CK_SP800_108_KDF_PARAMS with two parts: a counter of 32 bits, and the fixed data.
    [Fact]
    public void Sp800_108_derives() => AcvpCase.Run("KDF", test =>
        {
            var (hmac, data) = ((nint)Ckm.Hash(test.Text("macMode")["HMAC-".Length..]) + 1, test["fixedData"]);
            var mechanism = new Mechanism(0x3AC, m => m.Words(hmac, 2, m.Put(m.Words(1, m.Put(m.Words(0, 32)), 16, 4, m.Put(data), data.Length)), 0, 0));
            return Is(Token.Derive(mechanism, Secret(Ck.GenericSecret, test["keyIn"], Cka.Derive), Readable(test["keyOut"].Length)), test["keyOut"]);
        });

    [Fact]
    public void Pbkdf2_derives() => AcvpCase.Run("PBKDF", test =>
        {
            const int HmacSha224 = 3;
            var mechanism = Mechanism.Pbkdf2(HmacSha224, Encoding.ASCII.GetBytes(test.Text("password")), test["salt"], test.Number("iterationCount"));
            return Is(Token.Generate(mechanism, Readable(test.Number("keyLen") / 8)), test["derivedKey"]);
        });

    [Fact]
    public void Ml_dsa_expands_a_seed() => AcvpCase.Run("ML-DSA-keyGen", test => Expands(Ck.MlDsa, Cka.Sign, test, test["seed"], test["sk"]));

    [Fact]
    public void Ml_kem_expands_a_seed() =>
        AcvpCase.Run("ML-KEM-keyGen", test => Expands(Ck.MlKem, Cka.Decapsulate, test, [.. test["d"], .. test["z"]], test["dk"]));

    [Fact]
    public void Ml_dsa_signs() =>
        AcvpCase.Run("ML-DSA-sigGen", test =>
            Is(Token.Sign(MlDsa(test), Key(Ck.PrivateKey, Ck.MlDsa, Cka.Sign, SetOf(test), new(Cka.Value, test["sk"])), test["message"]), test["signature"])
        );

    [Fact]
    public void Ml_dsa_verifies() =>
        AcvpCase.Run("ML-DSA-sigVer", test =>
            Token.Verify(MlDsa(test), Key(Ck.PublicKey, Ck.MlDsa, Cka.Verify, SetOf(test), new(Cka.Value, test["pk"])), test["message"], test["signature"])
            == Ck.Ok
        );

    [Fact]
    public void Ml_kem_decapsulates() => AcvpCase.Run("ML-KEM-encapDecap", test =>
        {
            var key = Key(Ck.PrivateKey, Ck.MlKem, Cka.Decapsulate, SetOf(test), new(Cka.Value, test["dk"]));
            return Is(Token.Decapsulate(new Mechanism(Ckm.MlKem), key, test["c"], Readable(null)), test["k"]);
        });

    private static bool Is((ulong Rv, byte[] Output) result, byte[] expected) => result.Rv == Ck.Ok && result.Output.SequenceEqual(expected);

    private static Mechanism MlDsa(AcvpCase test) => Mechanism.WithContext(Ckm.MlDsa, test["context"], deterministic: true);

    private static CkAttribute SetOf(AcvpCase test) =>
        CkAttribute.Of(
            Cka.ParameterSet,
            test.Text("parameterSet") switch
            {
                "ML-DSA-44" or "ML-KEM-512" => 1UL,
                "ML-DSA-65" or "ML-KEM-768" => 2UL,
                _ => 3UL,
            }
        );

    private static CkAttribute CurveOf(string curve) => new(Cka.EcParams, EcTests.Curve($"secp{curve[2..]}r1"));

    // Two numbers, each with as many bytes as the curve's field has.
    private static byte[] Pair(string curve, byte[] first, byte[] second)
    {
        var size = (int.Parse(curve[2..], System.Globalization.CultureInfo.InvariantCulture) + 7) / 8;
        return [.. new byte[size - first.Length], .. first, .. new byte[size - second.Length], .. second];
    }

    private bool Is((ulong Rv, ulong Handle) made, byte[] expected) => made.Rv == Ck.Ok && Token.Read(Remember(made.Handle), Cka.Value).SequenceEqual(expected);

    private bool Expands(ulong type, ulong use, AcvpCase test, byte[] seed, byte[] expected)
    {
        var key = Key(Ck.PrivateKey, type, use, SetOf(test), new(Cka.Seed, seed), CkAttribute.Of(Cka.Sensitive, false), CkAttribute.Of(Cka.Extractable, true));
        return Token.Read(key, Cka.Value).SequenceEqual(expected);
    }

    private ulong RsaPrivateKey(AcvpCase test, ulong use) =>
        Key(Ck.PrivateKey, Ck.Rsa, use, [.. RsaNumbers.Select(number => new CkAttribute(number.Attribute, test[number.Name]))]);

    private ulong Key(ulong keyClass, ulong type, ulong use, params CkAttribute[] more) =>
        Import([CkAttribute.Of(Cka.Class, keyClass), CkAttribute.Of(Cka.KeyType, type), CkAttribute.Of(use, true), .. more]);
}
