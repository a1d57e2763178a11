using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>SHA-512/224 and SHA-512/256, used directly and in the parameters of other mechanisms.</summary>
public sealed class TruncatedSha512Tests
{
    private const ulong Sha512_224 = 0x48,
        Sha512_256 = 0x4C;

    // NIST, "Examples with Intermediate Values", SHA512_224.pdf and SHA512_256.pdf: the message "abc".
    [Theory]
    [InlineData(Sha512_224, "4634270F707B6A54DAAE7530460842E20E37ED265CEEE9A43E8924AA")]
    [InlineData(Sha512_256, "53048E2681941EF99B2E29B76B4C7DABE4C2D0C634FC6D46E0E2F13107E7AF23")]
    public void Digest_matches_the_vectors_of_NIST(ulong number, string expected) =>
        Assert.Equal(
            expected,
            Convert.ToHexString(TestKeys.Must(MechanismCatalog.Find(number)!, Use.Digest, new MechanismCall(number), null, "abc"u8.ToArray()))
        );

    // C2SP Wycheproof, testvectors_v1: hmac_sha512_224_test.json, cases 2 and 8, and hmac_sha512_256_test.json, cases 2 and 8.
    [Theory]
    [InlineData(0x49UL, "7eef1e40253350eb9307cc6bd8ab8df434bc2faf7095e45b50ffdd64", "", "de1ea6d2880770285591af1f04be43e44fd55ae0c5130b5a18af7d9b")]
    [InlineData(0x49UL, "3ba156ffdc55d155bd085105aca64d13044db60c82cf2cd9d61d098f", "69c76c8937a0", "4c9d5622bebf233b68b087ad802736b5027f013ca6382b11ac4cc992")]
    [InlineData(
        0x4DUL,
        "1e225cafb90339bba1b24076d4206c3e79c355805d851682bc818baa4f5a7779",
        "",
        "baae6ac18c37dbf3a71b22741ced96e1e2dbe6e7a737142e14bd93fda144dad0"
    )]
    [InlineData(
        0x4DUL,
        "1bb997ff4de8a5a391de5c08a33bc2c7c2891e47ad5b9c63110192f78b98fe78",
        "667e015df7fc",
        "ae7a29fd949066b682b6efda53aedfaea2afb217460825085d76ba05c3146676"
    )]
    public void HMAC_matches_the_vectors_of_Wycheproof(ulong number, string key, string message, string expected)
    {
        using var secret = TestKeys.Secret(number == 0x49 ? KeyType.Sha512_224Hmac : KeyType.Sha512_256Hmac, Convert.FromHexString(key));
        var code = Convert.FromHexString(expected);
        Assert.Equal(code, TestKeys.Must(MechanismCatalog.Find(number)!, Use.Sign, new MechanismCall(number), secret, Convert.FromHexString(message)));
        var general = new MechanismCall(number + 1, ParameterShape.Length, Bits: 10);
        Assert.Equal(code[..10], TestKeys.Must(MechanismCatalog.Find(number + 1)!, Use.Sign, general, secret, Convert.FromHexString(message)));
    }

    [Theory]
    [InlineData(Sha512_224, 28)]
    [InlineData(Sha512_256, 32)]
    public void Other_mechanisms_can_use_it_as_their_hash(ulong hash, int size)
    {
        var (pss, oaep, digest) = (MechanismCatalog.Find(0xD)!, MechanismCatalog.Find(0x9)!, new byte[size]);
        var signing = new MechanismCall(0xD, ParameterShape.Pss, Bits: (ulong)size, Hash: hash, Mgf: 4);
        TestKeys.Must(pss, Use.Verify, signing, TestKeys.Rsa.Public, digest, TestKeys.Must(pss, Use.Sign, signing, TestKeys.Rsa.Private, digest));
        var encrypting = new MechanismCall(0x9, ParameterShape.Oaep, Hash: hash, Mgf: 4);
        Assert.Equal(
            digest,
            TestKeys.Must(oaep, Use.Decrypt, encrypting, TestKeys.Rsa.Private, TestKeys.Must(oaep, Use.Encrypt, encrypting, TestKeys.Rsa.Public, digest))
        );
        var postQuantum = new MechanismCall(0x1F, ParameterShape.SignContext, Hash: hash);
        var prehashed = MechanismCatalog.Find(0x1F)!;
        TestKeys.Must(
            prehashed,
            Use.Verify,
            postQuantum,
            TestKeys.MlDsa44.Public,
            digest,
            TestKeys.Must(prehashed, Use.Sign, postQuantum, TestKeys.MlDsa44.Private, digest)
        );
    }
}
