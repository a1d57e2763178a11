using System.Buffers;
using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Mechanisms;

namespace Strongroom.Hsm.Tests.Keys;

// Private keys in PKCS#8.
public sealed partial class KeyMaterialTests
{
    [Fact]
    public void Unwrapping_refuses_a_padded_AES_128_key_as_a_triple_DES_key()
    {
        byte[] key = Convert.FromHexString("0123456789abcdeffedcba9876543210");
        byte[] padded = [.. key, 8, 8, 8, 8, 8, 8, 8, 8];
        Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.SecretKey, KeyType.Des3, padded, ClusterMode.NonFips).Rv);

        byte[] twoKeys = [.. key, .. key[..8]];
        using var accepted = KeyImport.FromUnwrapped(ObjectClass.SecretKey, KeyType.Des3, twoKeys, ClusterMode.NonFips).Value;
        Assert.Equal(KeyType.Des3, accepted.Type);
    }

    [Theory]
    [InlineData("rsa private", KeyType.Rsa)]
    [InlineData("p384 private", KeyType.Ec)]
    [InlineData("ml-dsa private", KeyType.MlDsa)]
    [InlineData("ml-kem private", KeyType.MlKem)]
    public void Private_key_is_exported_and_imported_as_Pkcs8(string kind, KeyType type)
    {
        var key = Key(kind);
        using var encoded = key.EncodeForWrapping().Value;
        using var back = KeyImport.FromUnwrapped(ObjectClass.PrivateKey, type, encoded.Span, ClusterMode.NonFips).Value;
        using var expected = key.Encode();
        using var actual = back.Encode();
        Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());

        // SoftHSM pads the encoding with zeros to whole blocks before it wraps it. Up to seven zeros are accepted, no other padding.
        using var padded = KeyImport.FromUnwrapped(ObjectClass.PrivateKey, type, (byte[])[.. encoded.Span, 0, 0, 0, 0, 0, 0, 0], ClusterMode.NonFips).Value;
        Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.PrivateKey, type, (byte[])[.. encoded.Span, 0, 1], ClusterMode.NonFips).Rv);
        Assert.Equal(
            Rv.WrappedKeyInvalid,
            KeyImport.FromUnwrapped(ObjectClass.PrivateKey, type, (byte[])[.. encoded.Span, 0, 0, 0, 0, 0, 0, 0, 0], ClusterMode.NonFips).Rv
        );

        Assert.Equal(
            Rv.WrappedKeyInvalid,
            KeyImport.FromUnwrapped(ObjectClass.PrivateKey, type == KeyType.Rsa ? KeyType.Ec : KeyType.Rsa, encoded.Span, ClusterMode.NonFips).Rv
        );
        Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.SecretKey, KeyType.Aes, encoded.Span, ClusterMode.NonFips).Rv);

        using var stranger = RSA.Create(1024);
        Assert.Equal(
            Rv.WrappedKeyInvalid,
            KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Rsa, stranger.ExportPkcs8PrivateKey(), ClusterMode.NonFips).Rv
        );
    }

    // Created with: openssl ec -conv_form compressed
    [Fact]
    public void Key_with_a_compressed_point_is_the_same_key()
    {
        const string Scalar = "C0667BDD833957E0E8EB791A4C63B4D87E52C27DCFE6998CD657B408DB988AE0";
        const string Compressed = "0285C160BB0BD557B077FB5DC75B3B9B2C748A33C29A494D329D66A982498FA563";
        var pkcs8 = Convert.FromHexString("3067020100301306072A8648CE3D020106082A8648CE3D030107044D304B0201010420" + Scalar + "A124032200" + Compressed);
        RawAttribute curve = new(AttributeType.EcParams, EcCurve.P256.Oid);
        using var expected = KeyImport.FromTemplate(ObjectClass.PrivateKey, KeyType.Ec, [curve, new(AttributeType.Value, Convert.FromHexString(Scalar))]).Value;
        using var unwrapped = KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Ec, pkcs8, ClusterMode.Fips).Value;
        Assert.Equal(Attributes(expected).Select(Text), Attributes(unwrapped).Select(Text));

        foreach (var value in new[] { Convert.FromHexString(Compressed), EcPoint.ToOctetString(Convert.FromHexString(Compressed)) })
        {
            using var imported = KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Ec, [curve, new(AttributeType.EcPoint, value)]).Value;
            Assert.Equal(expected.PublicAttributes().Select(Text), imported.PublicAttributes().Select(Text));
        }

        // No point of P-256 has the x-coordinate 2^256 - 1.
        Assert.Equal(
            Rv.AttributeValueInvalid,
            KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Ec, [curve, new(AttributeType.EcPoint, (byte[])[2, .. Enumerable.Repeat((byte)255, 32)])]).Rv
        );
    }

    // X9.62, section 4.3.6: the first byte is 06 or 07, depending on the last bit of y. Then both coordinates follow.
    [Fact]
    public void Key_with_a_hybrid_point_is_the_same_key_unless_the_point_contradicts_itself()
    {
        byte[] point = ((EcKey)TestKeys.P256.Public).Evp.ReadPoint();
        RawAttribute curve = new(AttributeType.EcParams, EcCurve.P256.Oid);
        byte[] hybrid = [(byte)(6 + (point[^1] & 1)), .. point[1..]],
            contradicts = [(byte)(7 - (point[^1] & 1)), .. point[1..]];
        using var imported = KeyImport
            .FromTemplate(ObjectClass.PublicKey, KeyType.Ec, [curve, new(AttributeType.EcPoint, EcPoint.ToOctetString(hybrid))])
            .Value;
        Assert.Equal(point, ((EcKey)imported).Evp.ReadPoint());
        Assert.Equal(Rv.AttributeValueInvalid, KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Ec, [curve, new(AttributeType.EcPoint, contradicts)]).Rv);
    }

    // RFC 9881, section 6: a private key that was imported without its seed is wrapped in its expanded form. If it has both, they must
    // match.
    [Theory]
    [InlineData("ml-dsa private")]
    [InlineData("ml-kem private")]
    public void Private_key_without_its_seed_is_the_same_key(string kind)
    {
        var key = (PostQuantumKey)Key(kind);
        using var expanded = (PostQuantumKey)
            KeyImport.FromTemplate(key.Class, key.Type, [.. Attributes(key).Where(attribute => attribute.Type != AttributeType.Seed)]).Value;
        Assert.Equal(key.PublicKey, expanded.PublicKey);
        Assert.Equal(Rv.AttributeTypeInvalid, expanded.Read(AttributeType.Seed, new ArrayBufferWriter<byte>()).Rv);
        using var wrapped = expanded.EncodeForWrapping().Value;
        using var back = KeyImport.FromUnwrapped(ObjectClass.PrivateKey, key.Type, wrapped.Span, ClusterMode.NonFips).Value;
        using var expected = expanded.Encode();
        using var actual = back.Encode();
        Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());
        wrapped.Span[^100] ^= 1;
        Assert.Equal(
            Rv.WrappedKeyInvalid,
            KeyImport.FromUnwrapped(ObjectClass.PrivateKey, key.Type == KeyType.MlDsa ? KeyType.MlKem : KeyType.MlDsa, wrapped.Span, ClusterMode.NonFips).Rv
        );
        for (var length = 0; length < wrapped.Length; length += length < 40 ? 1 : 331)
        {
            Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.PrivateKey, key.Type, wrapped.Span[..length], ClusterMode.NonFips).Rv);
        }
    }
}
