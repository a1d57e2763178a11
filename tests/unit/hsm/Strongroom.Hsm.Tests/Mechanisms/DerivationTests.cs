using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Compares derived keys with those of other implementations: .NET's ECDH, and the KBKDF of the openssl program.</summary>
public sealed class DerivationTests
{
    public static TheoryData<string> Curves => [.. EcCurve.All.Select(curve => curve.Name)];

    [Theory]
    [MemberData(nameof(Curves))]
    public void Both_sides_of_a_key_agreement_derive_the_same_key(string name)
    {
        FipsProvider.SkipUnless(name != "secp256k1");
        var curve = EcCurve.All.Single(curve => curve.Name == name);
        var one = TestKeys.Pair(0x1040, new RawAttribute(AttributeType.EcParams, curve.Oid));
        var other = TestKeys.Pair(0x1040, new RawAttribute(AttributeType.EcParams, curve.Oid));
        foreach (var (function, length) in new[] { (1UL, 16), (1UL, curve.Size), (6UL, 32), (8UL, 100), (0xBUL, 24) })
        {
            var target = new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret, length);
            var mine = Must(0x1050, Ecdh(other.Public, function), one.Private, target);
            Assert.Equal(mine, Must(0x1050, Ecdh(one.Public, function), other.Private, target));
            Assert.Equal(mine, Must(0x1051, Ecdh(one.Public, function), other.Private, target));
            Assert.Equal(length, mine.Length);
        }
    }

    [Fact]
    public void X963_derivation_follows_SEC_1()
    {
        using var theirs = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        var q = theirs.PublicKey.ExportParameters().Q;
        var call = new MechanismCall(0x1050, ParameterShape.Ecdh, Iv: (byte[])[4, .. q.X!, .. q.Y!], Aad: "shared"u8.ToArray(), Hash: 6);
        var point = ((EcKey)TestKeys.P256.Public).Evp.ReadPoint();
        using var ours = ECDiffieHellman.Create(
            new ECParameters
            {
                Curve = ECCurve.NamedCurves.nistP256,
                Q = new ECPoint { X = point[1..33], Y = point[33..] },
            }
        );
        var expected = theirs.DeriveKeyFromHash(ours.PublicKey, HashAlgorithmName.SHA256, null, [0, 0, 0, 1, .. "shared"u8]);
        Assert.Equal(expected, Must(0x1050, call, TestKeys.P256.Private, new(ObjectClass.SecretKey, KeyType.Aes, 32)));
    }

    [Fact]
    public void Derivation_with_CKD_NULL_uses_the_end_of_the_shared_secret()
    {
        var whole = Must(0x1050, Ecdh(TestKeys.P256.Public, 1), TestKeys.P256.Private, new(ObjectClass.SecretKey, KeyType.GenericSecret));
        Assert.Equal(32, whole.Length);
        Assert.Equal(whole[8..], Must(0x1050, Ecdh(TestKeys.P256.Public, 1), TestKeys.P256.Private, new(ObjectClass.SecretKey, KeyType.Des3)));
    }

    [Fact]
    public void Point_that_is_not_on_the_curve_is_refused()
    {
        var point = ((EcKey)TestKeys.P256.Public).Evp.ReadPoint();
        point[40] ^= 1;
        var call = new MechanismCall(0x1050, ParameterShape.Ecdh, Iv: point, Hash: 1);
        Assert.Equal(
            Rv.MechanismParamInvalid,
            MechanismCatalog.Find(0x1050)!.Derive(call, TestKeys.P256.Private, new(ObjectClass.SecretKey, KeyType.GenericSecret), ClusterMode.NonFips).Rv
        );
        Assert.Equal(
            Rv.MechanismParamInvalid,
            MechanismCatalog
                .Find(0x1050)!
                .Derive(Ecdh(TestKeys.P384.Public, 1), TestKeys.P256.Private, new(ObjectClass.SecretKey, KeyType.GenericSecret), ClusterMode.NonFips)
                .Rv
        );
    }

    [Theory]
    [InlineData(KeyType.Aes, 17, Rv.KeySizeRange)]
    [InlineData(KeyType.Aes, null, Rv.TemplateIncomplete)]
    [InlineData(KeyType.GenericSecret, 801, Rv.KeySizeRange)]
    [InlineData(KeyType.Rsa, 32, Rv.AttributeValueInvalid)]
    public void Derived_key_with_an_impossible_length_is_refused(KeyType type, int? length, Rv expected)
    {
        var call = TestKeys.Call(MechanismCatalog.Find(0x402A)!);
        Assert.Equal(expected, MechanismCatalog.Find(0x402A)!.Derive(call, TestKeys.Generic, new(ObjectClass.SecretKey, type, length), ClusterMode.NonFips).Rv);
    }

    // OpenSSL's KBKDF has the field order [i]32 || label || 0 || context || [L]32 (SP 800-108, sections 4.1 and 4.2).
    [Theory]
    [InlineData(0x251UL, "SHA256", 32)]
    [InlineData(0x251UL, "SHA256", 100)]
    [InlineData(0x271UL, "SHA512", 40)]
    [InlineData(0x4DUL, "SHA512-256", 40)]
    [InlineData(0x108AUL, "", 48)]
    public void Counter_mode_gives_the_result_of_OpenSSL(ulong prf, string hash, int length)
    {
        var parts = new DerivationPart[] { new(1, null, false, 32, 0), Bytes("label"u8), Bytes([0]), Bytes("context"u8), new(3, null, false, 32, 1) };
        var call = new MechanismCall(0x3AC, ParameterShape.Sp800108, Hash: prf, Parts: parts);
        Assert.Equal(OpenSsl("counter", hash, length), Must(0x3AC, call, KeyOf(prf), new(ObjectClass.SecretKey, KeyType.GenericSecret, length)));
    }

    [Theory]
    [InlineData(0x251UL, "SHA256", 100)]
    [InlineData(0x108AUL, "", 48)]
    public void Feedback_mode_gives_the_result_of_OpenSSL(ulong prf, string hash, int length)
    {
        var parts = new DerivationPart[]
        {
            new(1, null, false, 0, 0),
            new(2, null, false, 32, 0),
            Bytes("label"u8),
            Bytes([0]),
            Bytes("context"u8),
            new(3, null, false, 32, 1),
        };
        var call = new MechanismCall(0x3AD, ParameterShape.Sp800108Feedback, Iv: Array.Empty<byte>(), Hash: prf, Parts: parts);
        Assert.Equal(OpenSsl("feedback", hash, length), Must(0x3AD, call, KeyOf(prf), new(ObjectClass.SecretKey, KeyType.GenericSecret, length)));
    }

    // AWS's sample aes_cmac_kdf.c has the field order label || [i]32 || context || [L]32. The expected values are computed with
    // BouncyCastle's CMAC.
    [Fact]
    public void CloudHSM_data_types_are_used_in_the_given_order()
    {
        byte[] label = [0x01, 0xAB, 0xE1],
            context = [0x0C, 0x09, 0x7E, 0x07];
        var parts = new DerivationPart[]
        {
            new(3, label, false, 0, 0),
            new(1, null, false, 32, 0),
            new(3, context, false, 0, 0),
            new(3, Array.Empty<byte>(), false, 0, 0),
            new(2, null, false, 32, 1),
        };
        var derived = Must(
            0x80000001,
            new MechanismCall(0x80000001, ParameterShape.CloudHsmSp800108, Hash: 0x108A, Parts: parts),
            TestKeys.Aes,
            new(ObjectClass.SecretKey, KeyType.Aes, 32)
        );
        var expected = new byte[32];
        foreach (var block in new byte[] { 1, 2 })
        {
            var mac = new Org.BouncyCastle.Crypto.Macs.CMac(new Org.BouncyCastle.Crypto.Engines.AesEngine());
            mac.Init(new Org.BouncyCastle.Crypto.Parameters.KeyParameter(TestKeys.Aes.Value.ToArray()));
            mac.BlockUpdate([.. label, 0, 0, 0, block, .. context, 0, 0, 1, 0]);
            mac.DoFinal(expected, 16 * (block - 1));
        }

        Assert.Equal(expected, derived);

        // Data types 1 to 3 are used in the given order, types 4 to 8 in a fixed one. A parameter with both is refused.
        var mixed = new MechanismCall(0x80000001, ParameterShape.CloudHsmSp800108, Hash: 0x108A, Parts: [parts[1], new(5, label, false, 0, 0)]);
        Assert.Equal(Rv.MechanismParamInvalid, MechanismCatalog.Find(0x80000001)!.Check(Use.Derive, mixed, TestKeys.Aes, ClusterMode.NonFips).Rv);
    }

    [Theory]
    [InlineData(0x1104UL, false)]
    [InlineData(0x1105UL, true)]
    public void Key_derived_by_encryption_is_the_beginning_of_the_ciphertext(ulong number, bool chains)
    {
        var (iv, data) = (RandomNumberGenerator.GetBytes(16), RandomNumberGenerator.GetBytes(48));
        using var aes = System.Security.Cryptography.Aes.Create();
        aes.Key = TestKeys.Aes.Value.ToArray();
        byte[] expected = chains ? aes.EncryptCbc(data, iv, PaddingMode.None) : aes.EncryptEcb(data, PaddingMode.None);
        var call = new MechanismCall(number, ParameterShape.EncryptData, Iv: chains ? iv : null, Aad: data);
        Assert.Equal(expected, Must(number, call, TestKeys.Aes, new(ObjectClass.SecretKey, KeyType.GenericSecret)));
        Assert.Equal(expected[..24], Must(number, call, TestKeys.Aes, new(ObjectClass.SecretKey, KeyType.Aes, 24)));
        Assert.Equal(Rv.DataLenRange, Refusal(call, 49));
        Assert.Equal(Rv.DataLenRange, Refusal(call with { Aad = new byte[17] }, 16));
        Assert.Equal(Rv.MechanismParamInvalid, Refusal(call with { Iv = chains ? null : iv }, 16));

        Rv Refusal(MechanismCall wrong, int length) =>
            MechanismCatalog.Find(number)!.Derive(wrong, TestKeys.Aes, new(ObjectClass.SecretKey, KeyType.GenericSecret, length), ClusterMode.NonFips).Rv;
    }

    [Fact]
    public void Derivation_with_no_counter_or_two_counters_is_refused()
    {
        var counter = new DerivationPart(1, null, false, 32, 0);
        foreach (
            var parts in new DerivationPart[][]
            {
                [],
                [Bytes("label"u8)],
                [counter, counter],
                [counter with { WidthInBits = 12 }],
                [counter, new(3, null, false, 32, 9)],
                [counter, new(99, null, false, 32, 0)],
            }
        )
        {
            var call = new MechanismCall(0x3AC, ParameterShape.Sp800108, Hash: 0x251, Parts: parts);
            Assert.Equal(Rv.MechanismParamInvalid, MechanismCatalog.Find(0x3AC)!.Check(Use.Derive, call, TestKeys.Generic, ClusterMode.NonFips).Rv);
        }

        // A counter of 8 bits ends after 255 blocks.
        var narrow = new MechanismCall(0x3AC, ParameterShape.Sp800108, Hash: 0x221, Parts: [counter with { WidthInBits = 8 }]);
        Assert.Equal(800, Must(0x3AC, narrow, TestKeys.Generic, new(ObjectClass.SecretKey, KeyType.GenericSecret, 800)).Length);
    }

    // 32 bytes are 256 bits, which a field of 8 bits can't contain.
    [Theory]
    [InlineData(0x3ACUL, 8UL, 1UL, 31, Rv.Ok)]
    [InlineData(0x3ACUL, 8UL, 1UL, 32, Rv.KeySizeRange)]
    [InlineData(0x3ACUL, 8UL, 2UL, 31, Rv.KeySizeRange)]
    [InlineData(0x3ACUL, 16UL, 1UL, 800, Rv.Ok)]
    [InlineData(0x3ADUL, 8UL, 1UL, 31, Rv.Ok)]
    [InlineData(0x3ADUL, 8UL, 1UL, 32, Rv.KeySizeRange)]
    [InlineData(0x80000001UL, 8UL, 1UL, 31, Rv.Ok)]
    [InlineData(0x80000001UL, 8UL, 1UL, 32, Rv.KeySizeRange)]
    public void Length_that_overflows_its_field_is_refused(ulong number, ulong width, ulong method, int length, Rv expected)
    {
        var mechanism = MechanismCatalog.Find(number)!;
        var (counterWidth, lengthKind) = (
            mechanism.Shape == ParameterShape.Sp800108Feedback ? 0UL : 32UL,
            mechanism.Shape == ParameterShape.CloudHsmSp800108 ? 2UL : 3UL
        );
        var call = new MechanismCall(
            number,
            mechanism.Shape,
            Hash: 0x251,
            Parts: [new(1, null, false, counterWidth, 0), new(lengthKind, null, false, width, method)]
        );
        Assert.Equal(expected, mechanism.Derive(call, TestKeys.Generic, new(ObjectClass.SecretKey, KeyType.GenericSecret, length), ClusterMode.NonFips).Rv);
    }

    private static MechanismCall Ecdh(KeyMaterial peer, ulong function) => new(0x1050, ParameterShape.Ecdh, Iv: ((EcKey)peer).Evp.ReadPoint(), Hash: function);

    private static DerivationPart Bytes(ReadOnlySpan<byte> value) => new(4, value.ToArray(), false, 0, 0);

    private static SecretKey KeyOf(ulong prf) => prf == 0x108A ? TestKeys.Aes : TestKeys.Generic;

    private static byte[] Must(ulong number, MechanismCall call, KeyMaterial key, KeyTarget target)
    {
        using var derived = MechanismCatalog.Find(number)!.Derive(call with { Number = number }, key, target, ClusterMode.NonFips).Value;
        return ((SecretKey)derived).Value.ToArray();
    }

    private static byte[] OpenSsl(string mode, string hash, int length)
    {
        string[] function = hash.Length > 0 ? ["-kdfopt", "mac:HMAC", "-kdfopt", $"digest:{hash}"] : ["-kdfopt", "mac:CMAC", "-kdfopt", "cipher:AES-256-CBC"];
        var key = Convert.ToHexString(TestKeys.Generic.Value); // the test's AES key has the same bytes
        string[] arguments =
        [
            "kdf",
            "-keylen",
            $"{length}",
            "-binary",
            .. function,
            "-kdfopt",
            $"mode:{mode}",
            "-kdfopt",
            $"hexkey:{key}",
            "-kdfopt",
            "salt:label",
            "-kdfopt",
            "info:context",
            "KBKDF",
        ];
        using var process = Process.Start(new ProcessStartInfo("openssl", arguments) { RedirectStandardOutput = true })!;
        using var output = new MemoryStream();
        process.StandardOutput.BaseStream.CopyTo(output);
        process.WaitForExit();
        Assert.Equal(0, process.ExitCode);
        return output.ToArray();
    }
}
