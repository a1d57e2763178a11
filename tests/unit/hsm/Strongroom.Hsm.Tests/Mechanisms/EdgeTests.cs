using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.Aes;
using Strongroom.Hsm.Mechanisms.Rsa;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Inputs at and above a mechanism's limits. The HSM must refuse them and never throw an exception.</summary>
public sealed class EdgeTests
{
    [Theory]
    [InlineData(0, Rv.DataLenRange)]
    [InlineData(1, Rv.Ok)]
    [InlineData(245, Rv.Ok)]
    [InlineData(246, Rv.DataLenRange)]
    [InlineData(4096, Rv.DataLenRange)]
    public void RSA_PKCS1_accepts_11_bytes_less_than_the_modulus(int length, Rv expected) =>
        Judge(0x1, TestKeys.Rsa.Private, TestKeys.Rsa.Public, length, expected);

    [Theory]
    [InlineData(0, Rv.DataLenRange)]
    [InlineData(31, Rv.DataLenRange)]
    [InlineData(32, Rv.Ok)]
    [InlineData(33, Rv.DataLenRange)]
    public void RSA_PSS_needs_a_digest_of_the_hash_functions_length(int length, Rv expected) =>
        Judge(0xD, TestKeys.Rsa.Private, TestKeys.Rsa.Public, length, expected);

    [Theory]
    [InlineData(0, Rv.DataLenRange)]
    [InlineData(1, Rv.Ok)]
    [InlineData(20, Rv.Ok)]
    [InlineData(64, Rv.Ok)]
    [InlineData(65, Rv.DataLenRange)]
    public void ECDSA_accepts_digests_up_to_64_bytes(int length, Rv expected) => Judge(0x1041, TestKeys.P256.Private, TestKeys.P256.Public, length, expected);

    // PKCS#11 3.2, section 6.3.1: r and s have the same length, without leading zeros that both share.
    [Fact]
    public void ECDSA_accepts_signatures_without_leading_zeros()
    {
        var (mechanism, call, hash) = (MechanismCatalog.Find(0x1041)!, new MechanismCall(0x1041), new byte[32]);
        var keys = TestKeys.Pair(0x1040, new RawAttribute(AttributeType.EcParams, EcCurve.P521.Oid));
        byte[] signature;
        do
        {
            signature = TestKeys.Must(mechanism, Use.Sign, call, keys.Private, hash); // in one of four signatures, r or s begins with 0
        } while (signature[0] != 0 || signature[66] != 0);

        byte[] shorter = [.. signature[1..66], .. signature[67..]];
        TestKeys.Must(mechanism, Use.Verify, call, keys.Public, hash, shorter);
        shorter[5] ^= 1;
        Assert.Equal(Rv.SignatureInvalid, TestKeys.Try(mechanism, Use.Verify, call, keys.Public, hash, shorter, out _));
        Assert.Equal(Rv.SignatureLenRange, TestKeys.Try(mechanism, Use.Verify, call, keys.Public, hash, shorter[1..], out _));
    }

    [Fact]
    public void ECDSA_uses_the_leftmost_bits_of_a_long_digest()
    {
        var hash = SHA512.HashData("data"u8);
        var mechanism = MechanismCatalog.Find(0x1041)!;
        var signature = TestKeys.Must(mechanism, Use.Sign, new MechanismCall(0x1041), TestKeys.P256.Private, hash);
        TestKeys.Must(mechanism, Use.Verify, new MechanismCall(0x1041), TestKeys.P256.Public, hash[..32], signature);
    }

    [Theory]
    [InlineData(0x1082, 15)]
    [InlineData(0x1082, 17)]
    [InlineData(0x1085, 0)]
    [InlineData(0x1085, 15)]
    [InlineData(0x1085, 33)]
    [InlineData(0x1087, 0)]
    [InlineData(0x1087, 15)]
    [InlineData(0x2109, 0)]
    [InlineData(0x2109, 16)]
    [InlineData(0x2109, 23)]
    [InlineData(0x210B, 8)]
    [InlineData(0x210B, 70_000)]
    public void Ciphertext_with_an_impossible_length_is_refused_because_of_its_length(ulong number, int length)
    {
        var mechanism = MechanismCatalog.Find(number)!;
        Assert.Equal(Rv.EncryptedDataLenRange, TestKeys.Try(mechanism, Use.Decrypt, TestKeys.Call(mechanism), TestKeys.Aes, new byte[length], null, out _));
    }

    [Theory]
    [InlineData(0x1082, 17)]
    [InlineData(0x1085, 0)]
    [InlineData(0x1085, 17)]
    public void Multi_part_ciphertext_with_an_impossible_length_is_refused_because_of_its_length(ulong number, int length)
    {
        var mechanism = MechanismCatalog.Find(number)!;
        using var operation = mechanism.Begin(Use.Decrypt, TestKeys.Call(mechanism), TestKeys.Aes, ClusterMode.NonFips).Value;
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        Assert.True(operation.Update(new byte[length], output).IsOk);
        Assert.Equal(Rv.EncryptedDataLenRange, operation.Finish(default, output).Rv);
    }

    [Fact]
    public void Counter_of_128_bits_wraps_around_as_in_OpenSSL()
    {
        var mechanism = MechanismCatalog.Find(0x1086)!;
        var call = new MechanismCall(0x1086, ParameterShape.Ctr, Iv: Enumerable.Repeat((byte)0xFF, 16).ToArray(), Bits: 128);
        using var aes = Aes.Create();
        aes.Key = TestKeys.Aes.Value.ToArray();
        byte[] keyStream = aes.EncryptEcb([.. Enumerable.Repeat((byte)0xFF, 16), .. new byte[16]], PaddingMode.None);
        Assert.Equal(keyStream, TestKeys.Must(mechanism, Use.Encrypt, call, TestKeys.Aes, new byte[32]));
        Assert.Equal(new byte[32], TestKeys.Must(mechanism, Use.Decrypt, call, TestKeys.Aes, keyStream));

        // PKCS#11 3.2, 6.13.7: a counter of fewer bits must not wrap around.
        Assert.Equal(Rv.DataLenRange, TestKeys.Try(mechanism, Use.Encrypt, call with { Bits = 127 }, TestKeys.Aes, new byte[32], null, out _));
        Assert.Equal(Rv.EncryptedDataLenRange, TestKeys.Try(mechanism, Use.Decrypt, call with { Bits = 127 }, TestKeys.Aes, new byte[32], null, out _));
    }

    // SP 800-56B 7.1.1 and 7.1.2: 0, 1 and n - 1 encrypt to themselves.
    [Fact]
    public void Raw_RSA_refuses_numbers_that_encrypt_to_themselves_in_FIPS_mode()
    {
        var mechanism = MechanismCatalog.Find(0x3)!;
        using var modulus = ((RsaKey)TestKeys.Rsa.Private).Evp.ReadNumber("n", 256);
        var n = new System.Numerics.BigInteger(modulus.Span, isUnsigned: true);
        var last = (n - 1).ToByteArray(isUnsigned: true, isBigEndian: true);
        var before = (n - 2).ToByteArray(isUnsigned: true, isBigEndian: true);
        foreach (
            var (number, expected) in new (byte[], bool)[]
            {
                (new byte[256], false),
                ([.. new byte[255], 1], false),
                (last, false),
                ([.. new byte[255], 2], true),
                (before, true),
            }
        )
        {
            Assert.Equal(
                expected ? Rv.Ok : Rv.EncryptedDataInvalid,
                TestKeys.Try(mechanism, Use.Decrypt, new MechanismCall(3), TestKeys.Rsa.Private, number, null, out _, ClusterMode.Fips)
            );
            Assert.Equal(
                expected ? Rv.Ok : Rv.DataInvalid,
                TestKeys.Try(mechanism, Use.Encrypt, new MechanismCall(3), TestKeys.Rsa.Public, number, null, out _, ClusterMode.Fips)
            );
            Assert.Equal(
                expected || !FipsProvider.IsLoaded ? Rv.Ok : Rv.EncryptedDataInvalid,
                TestKeys.Try(mechanism, Use.Decrypt, new MechanismCall(3), TestKeys.Rsa.Private, number, null, out _)
            );
        }
    }

    [Fact]
    public void Multi_part_GCM_decryption_returns_no_plaintext_before_the_tag_is_verified()
    {
        var mechanism = MechanismCatalog.Find(0x1087)!;
        var ciphertext = TestKeys.Must(mechanism, Use.Encrypt, TestKeys.Call(mechanism), TestKeys.Aes, new byte[100]);
        ciphertext[3] ^= 1;
        using var operation = mechanism.Begin(Use.Decrypt, TestKeys.Call(mechanism), TestKeys.Aes, ClusterMode.NonFips).Value;
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        Assert.True(operation.Update(ciphertext, output).IsOk);
        Assert.Equal(0, output.WrittenCount);
        Assert.Equal(Rv.EncryptedDataInvalid, operation.Finish(default, output).Rv);
        Assert.Equal(0, output.WrittenCount);
    }

    [Fact]
    public void Multi_part_CCM_accepts_at_most_one_mebibyte()
    {
        var mechanism = MechanismCatalog.Find(0x1088)!;
        using var operation = mechanism.Begin(Use.Decrypt, TestKeys.Call(mechanism), TestKeys.Aes, ClusterMode.NonFips).Value;
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        Assert.True(operation.Update(new byte[1 << 20], output).IsOk);
        Assert.True(operation.Update(new byte[16], output).IsOk); // the tag
        Assert.Equal(Rv.EncryptedDataLenRange, operation.Update(new byte[1], output).Rv);
        using var encryption = mechanism.Begin(Use.Encrypt, TestKeys.Call(mechanism), TestKeys.Aes, ClusterMode.NonFips).Value;
        Assert.True(encryption.Update(new byte[1 << 20], output).IsOk);
        Assert.Equal(Rv.DataLenRange, encryption.Update(new byte[1], output).Rv);
    }

    [Fact]
    public void Ed25519ph_accepts_parts_of_any_length()
    {
        var mechanism = MechanismCatalog.Find(0x1057)!;
        var call = new MechanismCall(0x1057, ParameterShape.Eddsa, Iv: "context"u8.ToArray(), Bits: 1);
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        using var operation = mechanism.Begin(Use.Sign, call, TestKeys.Ed25519.Private, ClusterMode.NonFips).Value;
        Assert.True(operation.Update(new byte[1 << 20], output).IsOk);
        Assert.True(operation.Update(new byte[1 << 20], output).IsOk);
        Assert.True(operation.Finish(default, output).IsOk);
        Assert.Equal(TestKeys.Must(mechanism, Use.Sign, call, TestKeys.Ed25519.Private, new byte[2 << 20]), output.WrittenSpan.ToArray());
    }

    [Fact]
    public void DigestKey_accepts_secret_keys_and_refuses_key_pairs()
    {
        var mechanism = MechanismCatalog.Find(0x250)!;
        using var operation = mechanism.Begin(Use.Digest, new MechanismCall(0x250), null, ClusterMode.NonFips).Value;
        var output = new System.Buffers.ArrayBufferWriter<byte>();
        Assert.True(operation.Update("before"u8, output).IsOk);
        Assert.True(operation.Update(TestKeys.Generic).IsOk);
        Assert.Equal(Rv.KeyIndigestible, operation.Update(TestKeys.Rsa.Private).Rv);
        Assert.True(operation.Finish(default, output).IsOk);
        Assert.Equal(SHA256.HashData([.. "before"u8, .. TestKeys.Generic.Value]), output.WrittenSpan.ToArray());
    }

    [Fact]
    public void Key_wrap_refuses_keys_that_are_not_a_multiple_of_8_bytes()
    {
        using var odd = TestKeys.Secret(KeyType.GenericSecret, new byte[17]);
        var (wrap, padded) = (MechanismCatalog.Find(0x2109)!, MechanismCatalog.Find(0x210B)!);
        Assert.Equal(Rv.KeyNotWrappable, wrap.Wrap(new MechanismCall(0x2109), TestKeys.Aes, odd, ClusterMode.NonFips).Rv);
        var wrapped = padded.Wrap(new MechanismCall(0x210B), TestKeys.Aes, odd, ClusterMode.NonFips).Value;
        using var back = padded
            .Unwrap(
                new MechanismCall(0x210B),
                TestKeys.Aes,
                wrapped.Bytes.Span,
                new KeyTarget(ObjectClass.SecretKey, KeyType.GenericSecret),
                ClusterMode.NonFips
            )
            .Value;
        Assert.Equal(136, back.Bits);
    }

    [Fact]
    public void Private_keys_can_be_wrapped_with_every_mechanism_that_accepts_their_length()
    {
        foreach (var mechanism in MechanismCatalog.All.Where(mechanism => mechanism.Supports(MechanismFlags.Wrap) && FipsProvider.Offers(mechanism, Use.Wrap)))
        {
            foreach (var key in new[] { TestKeys.Rsa.Private, TestKeys.P256.Private })
            {
                var (under, with) = (TestKeys.For(mechanism, Use.Wrap)!, TestKeys.For(mechanism, Use.Unwrap)!);
                var wrapped = mechanism.Wrap(TestKeys.Call(mechanism), under, key, ClusterMode.NonFips);
                if (!wrapped.IsOk)
                {
                    Assert.Equal(Rv.KeyNotWrappable, wrapped.Rv);
                    Assert.True(mechanism is AesKeyWrap or RsaPkcsOaep or RsaPkcs, mechanism.Name);
                    continue;
                }

                using var back = mechanism
                    .Unwrap(TestKeys.Call(mechanism), with, wrapped.Value.Bytes.Span, new KeyTarget(ObjectClass.PrivateKey, key.Type), ClusterMode.NonFips)
                    .Value;
                using var expected = key.Encode();
                using var actual = back.Encode();
                Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());
            }
        }
    }

    [Fact]
    public void Unwrap_refuses_an_RSA_key_with_a_weak_exponent_in_FIPS_mode()
    {
        FipsProvider.SkipUnless(isApproved: false);
        var parameters = WeakExponent();
        using var stranger = RSA.Create();
        stranger.ImportParameters(parameters);
        var encoded = stranger.ExportPkcs8PrivateKey();
        Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Rsa, encoded, ClusterMode.Fips).Rv);
        using var taken = KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Rsa, encoded, ClusterMode.NonFips).Value;
        Assert.Equal(2048, taken.Bits);
    }

    private static RSAParameters WeakExponent()
    {
        using var key = EvpKey.GenerateRsa(2048, [5]);
        byte[] Read(string name, int length)
        {
            using var number = key.ReadNumber(name, length);
            number.Span.Reverse();
            return number.Span.ToArray();
        }

        return new RSAParameters
        {
            Modulus = Read("n", 256),
            Exponent = [5],
            D = Read("d", 256),
            P = Read("rsa-factor1", 128),
            Q = Read("rsa-factor2", 128),
            DP = Read("rsa-exponent1", 128),
            DQ = Read("rsa-exponent2", 128),
            InverseQ = Read("rsa-coefficient1", 128),
        };
    }

    private static void Judge(ulong number, KeyMaterial signer, KeyMaterial verifier, int length, Rv expected)
    {
        var mechanism = MechanismCatalog.Find(number)!;
        var call = TestKeys.Call(mechanism);
        var data = Enumerable.Repeat((byte)1, length).ToArray();
        Assert.Equal(expected, TestKeys.Try(mechanism, Use.Sign, call, signer, data, null, out var signature));
        var checkedAgainst = expected == Rv.Ok ? signature : new byte[mechanism.Check(Use.Sign, call, signer, ClusterMode.NonFips).Value.Fixed];
        Assert.Equal(expected, TestKeys.Try(mechanism, Use.Verify, call, verifier, data, checkedAgainst, out _));
    }
}
