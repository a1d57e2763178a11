using System.Security.Cryptography;

namespace Strongroom.Crypto.Tests.Keys;

public sealed class EvpKeyTests
{
    private static readonly byte[] F4 = [1, 0, 1];
    private static readonly EvpKey Rsa = EvpKey.GenerateRsa(2048, F4);

    public static TheoryData<string> Curves => [.. EcCurve.All.Select(curve => curve.Name)];

    [Fact]
    public void Generated_RSA_key_has_the_requested_size_and_exponent()
    {
        using var n = Rsa.ReadNumber("n");
        using var e = Rsa.ReadNumber("e");
        Assert.Equal(2048, Rsa.Bits);
        Assert.Equal(256, n.Length);
        Assert.Equal(F4, e.Span.ToArray());
        Assert.True(Rsa.IsConsistent());
    }

    [Fact]
    public void RSA_key_opened_from_its_numbers_makes_the_same_signature()
    {
        using var opened = OpenAgain(Rsa, changed: -1);
        var (first, second) = (new byte[256], new byte[256]);
        Rsa.Sign(SignatureScheme.Pkcs1(DigestAlgorithm.Sha256), new byte[32], first);
        opened.Sign(SignatureScheme.Pkcs1(DigestAlgorithm.Sha256), new byte[32], second);
        Assert.Equal(first, second);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public void RSA_key_is_inconsistent_when_one_number_is_changed(int changed)
    {
        using var broken = OpenAgain(Rsa, changed);
        Assert.False(broken.IsConsistent());
    }

    [Fact]
    public void RSA_signatures_with_every_padding_are_valid_in_dotnet()
    {
        using var reader = RSA.Create();
        reader.ImportSubjectPublicKeyInfo(Rsa.SubjectPublicKeyInfo(), out _);
        var hash = SHA384.HashData("data"u8);
        var signature = new byte[256];
        Rsa.Sign(SignatureScheme.Pkcs1(DigestAlgorithm.Sha384), hash, signature);
        Assert.True(reader.VerifyHash(hash, signature, HashAlgorithmName.SHA384, RSASignaturePadding.Pkcs1));
        Rsa.Sign(SignatureScheme.Pss(DigestAlgorithm.Sha384, DigestAlgorithm.Sha384, 48), hash, signature);
        Assert.True(reader.VerifyHash(hash, signature, HashAlgorithmName.SHA384, RSASignaturePadding.Pss));
        Assert.False(Rsa.Verify(SignatureScheme.Pss(DigestAlgorithm.Sha384, DigestAlgorithm.Sha384, 47), hash, signature));
        Assert.False(Rsa.Verify(SignatureScheme.Pkcs1(DigestAlgorithm.Sha384), hash, signature));
    }

    [Theory]
    [MemberData(nameof(Curves))]
    public void ECDSA_signatures_are_valid_in_dotnet_and_have_a_fixed_length(string name)
    {
        var curve = EcCurve.All.Single(curve => curve.Name == name);
        using var key = EvpKey.GenerateEc(curve);
        using var reader = ECDsa.Create();
        reader.ImportSubjectPublicKeyInfo(key.SubjectPublicKeyInfo(), out _);
        var signature = new byte[2 * curve.Size];
        var (sawShortR, sawShortS) = (false, false);

        // The first rounds change each byte once. The later rounds look for numbers with a leading zero byte.
        for (var round = 0; round < signature.Length || !sawShortR || !sawShortS; round++)
        {
            Assert.True(round < 10_000, "no number has a leading zero byte");
            var hash = SHA256.HashData(BitConverter.GetBytes(round));
            key.Sign(SignatureScheme.Ecdsa, hash, signature);
            var (isShortR, isShortS) = (signature[0] == 0, signature[curve.Size] == 0);
            (sawShortR, sawShortS) = (sawShortR || isShortR, sawShortS || isShortS);
            if (round >= signature.Length && !isShortR && !isShortS)
            {
                continue;
            }

            Assert.True(reader.VerifyHash(hash, signature));
            Assert.True(key.Verify(SignatureScheme.Ecdsa, hash, signature));
            signature[round % signature.Length] ^= 1;
            Assert.False(key.Verify(SignatureScheme.Ecdsa, hash, signature));
        }
    }

    [Theory]
    [MemberData(nameof(Curves))]
    public void Public_point_is_computed_from_the_private_scalar(string name)
    {
        var curve = EcCurve.All.Single(curve => curve.Name == name);
        using var key = EvpKey.GenerateEc(curve);
        using var scalar = key.ReadNumber("priv", curve.Size);
        var point = new byte[curve.PointSize];
        Assert.True(curve.TryMultiplyBase(scalar.Span, point));
        Assert.Equal(key.ReadPoint(), point);
        using var opened = EvpKey.OpenEcPrivate(curve, scalar.Span, point);
        Assert.True(opened.IsConsistent());
        scalar.Span[0] ^= 1;
        using var broken = EvpKey.OpenEcPrivate(curve, scalar.Span, point);
        Assert.False(broken.IsConsistent());
        scalar.Span.Clear();
        Assert.False(curve.TryMultiplyBase(scalar.Span, point));
        scalar.Span.Fill(0xFF);
        Assert.False(curve.TryMultiplyBase(scalar.Span, point));
    }

    [Fact]
    public void Open_refuses_a_point_that_is_not_on_the_curve()
    {
        using var key = EvpKey.GenerateEc(EcCurve.P256);
        var point = key.ReadPoint();
        point[40] ^= 1;
        Assert.Throws<CryptoException>(() => EvpKey.OpenEcPublic(EcCurve.P256, point));
    }

    [Fact]
    public void Open_accepts_exported_Pkcs8_and_refuses_incomplete_Pkcs8()
    {
        using var key = EvpKey.GenerateEc(EcCurve.P384);
        using var encoded = key.ToPkcs8();
        using var again = EvpKey.FromPkcs8(encoded.Span);
        Assert.Equal(key.ReadPoint(), again!.ReadPoint());
        Assert.Null(EvpKey.FromPkcs8(encoded.Span[1..]));
        Assert.Null(EvpKey.FromPkcs8(encoded.Span[..^1]));
        Assert.Null(EvpKey.FromPkcs8([.. encoded.Span, 0]));
        using var other = ECDsa.Create(ECCurve.NamedCurves.brainpoolP256r1);
        Assert.Null(EvpKey.FromPkcs8(other.ExportPkcs8PrivateKey()));
    }

    // Created with `openssl ec -conv_form compressed`. libcrypto remembers the form of the file. Before 3.0.8 it returns every key's point
    // in this form.
    [Fact]
    public void Open_decompresses_the_point_in_a_key_file()
    {
        using var key = EvpKey.FromPkcs8(
            Convert.FromHexString(
                "3067020100301306072A8648CE3D020106082A8648CE3D030107044D304B0201010420FCE45D81CB67589FFE7EF6B5713F9DDDF5F2B5076B2C04F53A1B02117A84BE78"
                    + "A12403220002A454D54BF3A2CF99680C5BCBB7639FCFDF7267C068504E69866432378A023F36"
            )
        );
        const string Point =
            "04A454D54BF3A2CF99680C5BCBB7639FCFDF7267C068504E69866432378A023F36DA8A09D551F02CBBADBC4AAFEE61F005ABCB95E11F09AC400F932688EA70DF38";
        Assert.Equal(Point, Convert.ToHexString(key!.ReadPoint()));
        Assert.EndsWith(Point, Convert.ToHexString(key.SubjectPublicKeyInfo()), StringComparison.Ordinal);
    }

    // Since version 3.2, libcrypto would return a random plaintext instead of an error.
    [Fact]
    public void Decrypt_refuses_wrong_Pkcs1_padding()
    {
        var (encrypted, output) = (new byte[256], new byte[256]);
        Assert.True(Rsa.TryEncrypt(RsaEncryption.Pkcs1, "data"u8, encrypted));
        Assert.True(Rsa.TryDecrypt(RsaEncryption.Pkcs1, encrypted, output, out var written));
        Assert.Equal("data"u8, output.AsSpan(0, written));

        byte[] wrong = [0, 1, .. Enumerable.Repeat((byte)0xFF, 249), 0, .. "data"u8];
        Assert.True(Rsa.TryEncrypt(RsaEncryption.Raw, wrong, encrypted));
        Assert.False(Rsa.TryDecrypt(RsaEncryption.Pkcs1, encrypted, output, out written));
        Assert.Equal(0, written);
        Assert.Equal(new byte[256], output);
        Assert.False(Rsa.TryDecrypt(RsaEncryption.Pkcs1, Enumerable.Repeat((byte)0xFF, 256).ToArray(), output, out _)); // not smaller than the modulus
    }

    [Fact]
    public void Many_threads_can_sign_with_one_key_and_different_schemes()
    {
        SignatureScheme[] schemes =
        [
            SignatureScheme.Pkcs1(DigestAlgorithm.Sha256),
            SignatureScheme.Pkcs1(DigestAlgorithm.Sha512),
            SignatureScheme.Pkcs1Raw,
            SignatureScheme.Pss(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, 32),
            SignatureScheme.Pss(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, 20),
        ];
        Parallel.For(0, 200, index =>
        {
            var scheme = schemes[index % schemes.Length];
            var hash = new byte[scheme.Digest?.Size ?? 40];
            hash[0] = (byte)index;
            var signature = new byte[256];
            Rsa.Sign(scheme, hash, signature);
            Assert.True(Rsa.Verify(scheme, hash, signature));
            Assert.False(Rsa.Verify(schemes[(index + 1) % schemes.Length], hash, signature));
        });
    }

    [Fact]
    public void Pairwise_test_stops_the_module_when_public_and_private_key_differ()
    {
        using var one = EvpKey.GenerateEc(EcCurve.P256);
        using var other = EvpKey.GenerateEc(EcCurve.P256);
        Assert.Throws<SelfTestException>(() => PairwiseConsistency.Test(one, other));
    }

    // RFC 8032 7.1, test 2.
    [Fact]
    public void Ed25519_gives_the_results_of_RFC_8032()
    {
        var seed = Convert.FromHexString("4CCD089B28FF96DA9DB6C346EC114E0F5B8A319F35ABA624DA8CF6ED4FB8A6FB");
        var (publicKey, signature) = (new byte[32], new byte[64]);
        Ed25519.DerivePublicKey(seed, publicKey);
        Ed25519.Sign(seed, [0x72], signature);
        Assert.Equal("3D4017C3E843895A92B70AA74D1B7EBC9C982CCF2EC4968CC0CD55F12AF4660C", Convert.ToHexString(publicKey));
        Assert.Equal(
            "92A009A9F0D4CAB8720E820B5F642540A2B27B5416503F8FB3762223EBDB69DA085AC1E43E15996E458F3613D0F11D8C387B2EAEB4302AEEB00D291612BB0C00",
            Convert.ToHexString(signature)
        );
        Assert.True(Ed25519.Verify(publicKey, [0x72], signature));
        Assert.False(Ed25519.Verify(publicKey, [0x73], signature));
        Assert.False(Ed25519.Verify(publicKey, [0x72], signature.AsSpan(1)));
    }

    private static EvpKey OpenAgain(EvpKey key, int changed)
    {
        string[] names = ["n", "e", "d", "rsa-factor1", "rsa-factor2", "rsa-exponent1", "rsa-exponent2", "rsa-coefficient1"];
        var numbers = names.Select(name => key.ReadNumber(name)).ToArray();
        if (changed >= 0)
        {
            numbers[changed].Span[3] ^= 4;
        }

        var opened = EvpKey.OpenRsaPrivate(
            numbers[0].Span,
            numbers[1].Span,
            numbers[2].Span,
            numbers[3].Span,
            numbers[4].Span,
            numbers[5].Span,
            numbers[6].Span,
            numbers[7].Span
        );
        Array.ForEach(numbers, number => number.Dispose());
        return opened;
    }
}
