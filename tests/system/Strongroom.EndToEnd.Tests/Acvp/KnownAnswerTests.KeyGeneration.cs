using System.Numerics;
using System.Security.Cryptography;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.EndToEnd.Tests.Wycheproof;

namespace Strongroom.EndToEnd.Tests.Acvp;

// A caller can't choose the HSM's random numbers, so generated keys and randomized results have no known answer. As in ACVP, the HSM
// generates them and the test verifies them.
public sealed partial class KnownAnswerTests
{
    private const ulong PublicKeyInfo = 0x129;

    private static readonly byte[] Message = "abc"u8.ToArray();

    private static CkAttribute[] ReadableSigningKey =>
        [CkAttribute.Of(Cka.Token, false), CkAttribute.Of(Cka.Sign, true), CkAttribute.Of(Cka.Sensitive, false), CkAttribute.Of(Cka.Extractable, true)];

    [Fact]
    public void Ecdsa_computes_the_public_key() => AcvpCase.Run("ECDSA-KeyGen", test =>
        {
            var key = Key(Ck.PrivateKey, Ck.Ec, Cka.Sign, CurveOf(test.Text("curve")), new(Cka.Value, test["d"]));
            return Token.Read(key, PublicKeyInfo).AsSpan().EndsWith(Pair(test.Text("curve"), test["qx"], test["qy"]));
        });

    [Fact]
    public void Ed25519_computes_the_public_key() => AcvpCase.Run("EDDSA-KeyGen", test =>
        {
            var key = Key(Ck.PrivateKey, Ck.EcEdwards, Cka.Sign, new(Cka.EcParams, EcTests.Curve("edwards25519")), new(Cka.Value, test["d"]));
            return Token.Read(key, PublicKeyInfo).AsSpan().EndsWith(test["q"]);
        });

    [Theory]
    [InlineData("P-224")]
    [InlineData("P-256")]
    [InlineData("P-384")]
    [InlineData("P-521")]
    public void Generated_ec_key_is_a_pair_and_its_signature_verifies(string curve)
    {
        var (publicKey, privateKey) = GeneratePair(Ckm.EcKeyPairGen, CurveOf(curve));
        using var verifier = ECDsa.Create();
        verifier.ImportSubjectPublicKeyInfo(Token.Read(publicKey, PublicKeyInfo), out _);
        var generated = verifier.ExportParameters(includePrivateParameters: false);
        var d = Token.Read(privateKey, Cka.Value);

        using var computed = ECDsa.Create(new ECParameters { Curve = generated.Curve, D = [.. new byte[generated.Q.X!.Length - d.Length], .. d] });
        Assert.Equal(computed.ExportSubjectPublicKeyInfo(), verifier.ExportSubjectPublicKeyInfo());
        Assert.True(verifier.VerifyData(Message, Token.Sign(new Mechanism(Ckm.EcdsaWith("SHA-512")), privateKey, Message).Output, HashAlgorithmName.SHA512));
    }

    // The criteria of FIPS 186-5 A.1.1.
    [Fact]
    public void Generated_rsa_key_meets_the_standard_and_its_pss_signature_verifies()
    {
        const int Bits = 2048;
        const ulong RsaKeyPairGen = 0,
            ModulusBits = 0x121;
        var (publicKey, privateKey) = GeneratePair(RsaKeyPairGen, CkAttribute.Of(ModulusBits, (ulong)Bits));
        var (n, e, d, p, q) = (Number(Cka.Modulus), Number(Cka.PublicExponent), Number(Cka.PrivateExponent), Number(Cka.Prime1), Number(Cka.Prime2));
        var lambda = (p - 1) * (q - 1) / BigInteger.GreatestCommonDivisor(p - 1, q - 1);

        Assert.Equal((p * q, 65537, 1), (n, e, e * d % lambda));
        Assert.All([p, q], prime => Assert.Equal((Bits, BigInteger.One), ((int)(prime * prime).GetBitLength(), BigInteger.ModPow(2, prime - 1, prime))));
        Assert.True(BigInteger.Abs(p - q) > BigInteger.One << ((Bits / 2) - 100));
        Assert.InRange(d, BigInteger.One << (Bits / 2), lambda);

        using var verifier = RSA.Create();
        verifier.ImportSubjectPublicKeyInfo(Token.Read(publicKey, PublicKeyInfo), out _);
        var signature = Token.Sign(Mechanism.Pss(Ckm.RsaPssWith("SHA-256"), "SHA-256", "SHA-256", 32), privateKey, Message).Output;
        Assert.True(verifier.VerifyData(Message, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pss));

        BigInteger Number(ulong attribute) => new(Token.Read(privateKey, attribute), isUnsigned: true, isBigEndian: true);
    }

    private (ulong Public, ulong Private) GeneratePair(ulong mechanism, CkAttribute size)
    {
        var (rv, publicKey, privateKey) = Token.GeneratePair(new Mechanism(mechanism), [CkAttribute.Of(Cka.Token, false), size], ReadableSigningKey);
        Assert.Equal(Ck.Ok, rv);
        return (Remember(publicKey), Remember(privateKey));
    }
}
