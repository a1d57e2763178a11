using System.Buffers;
using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Mechanisms;

namespace Strongroom.Hsm.Tests.Keys;

public sealed partial class KeyMaterialTests
{
    public static TheoryData<string> Kinds =>
        [
            "rsa private",
            "rsa public",
            "p256 private",
            "p256 public",
            "p384 private",
            "p384 public",
            "ml-dsa private",
            "ml-dsa public",
            "ml-kem private",
            "ml-kem public",
            "aes",
            "generic",
        ];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Key_is_restored_from_its_stored_form(string kind)
    {
        var key = Key(kind);
        using var encoded = key.Encode();
        using var opened = KeyEncoding.Open(encoded.Span);
        using var again = opened.Encode();
        Assert.Equal(encoded.Span.ToArray(), again.Span.ToArray());
        Assert.Equal((key.Class, key.Type, key.Bits), (opened.Class, opened.Type, opened.Bits));
        Assert.Equal(key.CheckValue(), opened.CheckValue());
        Assert.Equal(
            key.PublicAttributes().Select(attribute => (attribute.Type, Convert.ToHexString(attribute.Value.Span))),
            opened.PublicAttributes().Select(attribute => (attribute.Type, Convert.ToHexString(attribute.Value.Span)))
        );
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Truncated_or_extended_stored_form_is_refused(string kind)
    {
        using var encoded = Key(kind).Encode();
        var bytes = encoded.Span.ToArray();
        for (var length = 0; length < bytes.Length; length += length < 40 ? 1 : 37)
        {
            Assert.ThrowsAny<CryptoException>(() => KeyEncoding.Open(bytes.AsSpan(0, length)));
        }

        Assert.ThrowsAny<CryptoException>(() => KeyEncoding.Open([.. bytes, 0]));
        foreach (var (index, value) in new[] { (0, 2), (1, 0), (5, 0), (5, 9), (5, 255) })
        {
            var broken = (byte[])bytes.Clone();
            broken[index] = (byte)value;
            Assert.ThrowsAny<CryptoException>(() => KeyEncoding.Open(broken));
        }
    }

    // For the first value, the algorithm of RFC 8032, section 5.1.3, finds no x. The others are points of low order (RFC 7748, section 6.1,
    // for X25519).
    [Theory]
    [InlineData(KeyType.EcEdwards, "1900872077A0641BB1ED49CEEAA637E92CEBB84FFBDD253307957E0FA40FA9B2", false)]
    [InlineData(KeyType.EcEdwards, "0100000000000000000000000000000000000000000000000000000000000000", false)]
    [InlineData(KeyType.EcEdwards, "D75A980182B10AB7D54BFED3C964073A0EE172F3DAA62325AF021A68F707511A", true)]
    [InlineData(KeyType.EcMontgomery, "0000000000000000000000000000000000000000000000000000000000000000", false)]
    [InlineData(KeyType.EcMontgomery, "E0EB7A7C3B41B8AE1656E3FAF19FC46ADA098DEB9C32B1FD866205165F49B800", false)]
    [InlineData(KeyType.EcMontgomery, "8520F0098930A754748B7DDCB43EF75A0DBF3A0D26381AF4EBA4A98EAA9B4E6A", true)]
    public void Public_key_with_an_unusable_point_is_refused(KeyType type, string point, bool expected)
    {
        byte[] curve = [0x06, 0x03, 0x2B, 0x65, type == KeyType.EcEdwards ? (byte)0x70 : (byte)0x6E];
        var imported = KeyImport.FromTemplate(
            ObjectClass.PublicKey,
            type,
            [new(AttributeType.EcParams, curve), new(AttributeType.EcPoint, Convert.FromHexString(point))]
        );
        Assert.Equal(expected ? Rv.Ok : Rv.AttributeValueInvalid, imported.Rv);
        if (imported.IsOk)
        {
            imported.Value.Dispose();
        }
    }

    [Theory]
    [InlineData(1024, Rv.Ok)]
    [InlineData(1536, Rv.Ok)]
    [InlineData(1016, Rv.KeySizeRange)]
    public void Short_RSA_public_key_can_only_verify(int bits, Rv expected)
    {
        using var old = RSA.Create(bits);
        var numbers = old.ExportParameters(false);
        RawAttribute[] template = [new(AttributeType.Modulus, numbers.Modulus), new(AttributeType.PublicExponent, numbers.Exponent)];
        Assert.Equal(Rv.KeySizeRange, KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Rsa, template, ClusterMode.Fips).Rv);
        Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.PrivateKey, KeyType.Rsa, old.ExportPkcs8PrivateKey(), ClusterMode.NonFips).Rv);
        var imported = KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Rsa, template);
        Assert.Equal(expected, imported.Rv);
        if (!imported.IsOk)
        {
            return;
        }

        using var key = imported.Value;
        byte[] data = [1, 2, 3];
        TestKeys.Must(
            MechanismCatalog.Find(0x6)!,
            Use.Verify,
            new MechanismCall(0x6),
            key,
            data,
            old.SignData(data, HashAlgorithmName.SHA1, RSASignaturePadding.Pkcs1)
        );
        var pss = new MechanismCall(0x43, ParameterShape.Pss, Bits: 32, Hash: 0x250, Mgf: 2);
        TestKeys.Must(MechanismCatalog.Find(0x43)!, Use.Verify, pss, key, data, old.SignData(data, HashAlgorithmName.SHA256, RSASignaturePadding.Pss));
        Assert.Equal(data, TestKeys.Must(MechanismCatalog.Find(0x1)!, Use.VerifyRecover, new MechanismCall(0x1), key, Recoverable(old, data)));
        foreach (
            var mechanism in MechanismCatalog.All.Where(mechanism => mechanism.Supports(MechanismFlags.Encrypt) || mechanism.Supports(MechanismFlags.Wrap))
        )
        {
            Assert.False(mechanism.CheckKeyTypeAndSize(Use.Encrypt, key.Class, key.Type, key.Bits).IsOk);
            Assert.False(mechanism.CheckKeyTypeAndSize(Use.Wrap, key.Class, key.Type, key.Bits).IsOk);
        }
    }

    // Creates a signature (RFC 8017, section 8.2.1) of data that is not a DigestInfo, with BouncyCastle.
    private static byte[] Recoverable(RSA key, byte[] data)
    {
        var engine = new Org.BouncyCastle.Crypto.Encodings.Pkcs1Encoding(new Org.BouncyCastle.Crypto.Engines.RsaEngine());
        engine.Init(true, Org.BouncyCastle.Security.DotNetUtilities.GetRsaKeyPair(key.ExportParameters(true)).Private);
        return engine.ProcessBlock(data, 0, data.Length);
    }

    [Fact]
    public void Secret_above_the_limit_is_refused_because_of_its_length()
    {
        var imported = KeyImport.FromTemplate(ObjectClass.SecretKey, KeyType.GenericSecret, [new(AttributeType.Value, new byte[801])]);
        Assert.Equal(Rv.AttributeValueInvalid, imported.Rv);
        Assert.Contains("length", imported.Cause!.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Key_is_created_from_its_attributes(string kind)
    {
        var key = Key(kind);
        using var imported = KeyImport.FromTemplate(key.Class, key.Type, Attributes(key), ClusterMode.Fips).Value;
        using var expected = key.Encode();
        using var actual = imported.Encode();
        Assert.Equal(expected.Span.ToArray(), actual.Span.ToArray());
    }

    [Theory]
    [InlineData("rsa private", AttributeType.PrivateExponent)]
    [InlineData("rsa private", AttributeType.Modulus)]
    [InlineData("rsa public", AttributeType.PublicExponent)]
    [InlineData("p256 private", AttributeType.Value)]
    [InlineData("p256 private", AttributeType.EcParams)]
    [InlineData("p256 public", AttributeType.EcPoint)]
    [InlineData("ml-dsa public", AttributeType.ParameterSet)]
    [InlineData("ml-kem public", AttributeType.Value)]
    [InlineData("aes", AttributeType.Value)]
    public void Missing_component_is_named(string kind, AttributeType missing)
    {
        var key = Key(kind);
        var outcome = KeyImport.FromTemplate(key.Class, key.Type, [.. Attributes(key).Where(attribute => attribute.Type != missing)]);
        Assert.Equal((Rv.TemplateIncomplete, missing), (outcome.Rv, outcome.Cause!.Attribute));
    }

    [Theory]
    [InlineData("rsa private", AttributeType.Modulus)]
    [InlineData("rsa private", AttributeType.PrivateExponent)]
    [InlineData("rsa private", AttributeType.Prime1)]
    [InlineData("rsa private", AttributeType.Exponent2)]
    [InlineData("rsa private", AttributeType.Coefficient)]
    [InlineData("p256 private", AttributeType.EcPoint)]
    [InlineData("p256 public", AttributeType.EcPoint)]
    [InlineData("ml-dsa private", AttributeType.Seed)]
    [InlineData("ml-dsa private", AttributeType.Value)]
    [InlineData("ml-kem private", AttributeType.Seed)]
    [InlineData("ml-kem private", AttributeType.Value)]
    public void Inconsistent_components_are_refused(string kind, AttributeType changed)
    {
        var key = Key(kind);
        var attributes = Attributes(key);
        for (var index = 0; index < attributes.Length; index++)
        {
            if (attributes[index].Type == changed)
            {
                var value = attributes[index].Value.ToArray();
                value[^2] ^= 2;
                attributes[index] = new RawAttribute(changed, value);
            }
        }

        Assert.Equal(Rv.AttributeValueInvalid, KeyImport.FromTemplate(key.Class, key.Type, attributes).Rv);
    }

    [Theory]
    [InlineData(new byte[] { 1, 0, 0 }, ClusterMode.NonFips, Rv.AttributeValueInvalid)] // even
    [InlineData(new byte[] { 1 }, ClusterMode.NonFips, Rv.AttributeValueInvalid)]
    [InlineData(new byte[] { 0 }, ClusterMode.NonFips, Rv.AttributeValueInvalid)]
    [InlineData(new byte[] { }, ClusterMode.NonFips, Rv.AttributeValueInvalid)]
    [InlineData(new byte[] { 1, 0, 0, 0, 0, 0, 0, 0, 1 }, ClusterMode.NonFips, Rv.AttributeValueInvalid)]
    [InlineData(new byte[] { 3 }, ClusterMode.Fips, Rv.AttributeValueInvalid)]
    [InlineData(new byte[] { 3 }, ClusterMode.NonFips, Rv.Ok)]
    public void Weak_exponents_are_refused(byte[] exponent, ClusterMode mode, Rv expected)
    {
        var modulus = Attributes(TestKeys.Rsa.Public).Single(attribute => attribute.Type == AttributeType.Modulus);
        Assert.Equal(expected, KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Rsa, [modulus, new(AttributeType.PublicExponent, exponent)], mode).Rv);
    }

    [Fact]
    public void Private_scalar_of_zero_or_the_order_is_refused()
    {
        // The order of P-256, FIPS 186-4 D.1.2.3.
        var order = Convert.FromHexString("FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551");
        foreach (var scalar in new[] { order, new byte[32], [], [1, .. new byte[32]] })
        {
            var outcome = KeyImport.FromTemplate(
                ObjectClass.PrivateKey,
                KeyType.Ec,
                [new(AttributeType.EcParams, EcCurve.P256.Oid), new(AttributeType.Value, scalar)]
            );
            Assert.Equal(Rv.AttributeValueInvalid, outcome.Rv);
        }

        order[31] -= 1;
        using var largest = KeyImport
            .FromTemplate(ObjectClass.PrivateKey, KeyType.Ec, [new(AttributeType.EcParams, EcCurve.P256.Oid), new(AttributeType.Value, order)])
            .Value;
        Assert.Equal(256, largest.Bits);
    }

    [Fact]
    public void Unsupported_curve_is_refused_with_the_code_for_curves()
    {
        var brainpool = Convert.FromHexString("06092B2403030208010107");
        Assert.Equal(Rv.CurveNotSupported, KeyImport.FromTemplate(ObjectClass.PublicKey, KeyType.Ec, [new(AttributeType.EcParams, brainpool)]).Rv);
        var generation = MechanismCatalog.Find(0x1040)!;
        Assert.Equal(
            Rv.CurveNotSupported,
            generation.GenerateKeyPair(new MechanismCall(0x1040), [new(AttributeType.EcParams, brainpool)], ClusterMode.NonFips).Rv
        );
    }

    private static string Text(RawAttribute attribute) => $"{attribute.Type} {Convert.ToHexString(attribute.Value.Span)}";

    // FIPS mode refuses to import a key that is not approved, from a template or by unwrapping.
    [Fact]
    public void Unapproved_keys_are_refused_in_FIPS_mode()
    {
        using var koblitz = TestKeys.Pair(0x1040, new RawAttribute(AttributeType.EcParams, EcCurve.Secp256k1.Oid)).Private;
        foreach (var key in new[] { koblitz, TestKeys.X25519.Private })
        {
            Assert.Equal(Rv.CurveNotSupported, KeyImport.FromTemplate(key.Class, key.Type, Attributes(key), ClusterMode.Fips).Rv);
            using var wrapped = key.EncodeForWrapping().Value;
            Assert.Equal(Rv.WrappedKeyInvalid, KeyImport.FromUnwrapped(ObjectClass.PrivateKey, key.Type, wrapped.Span, ClusterMode.Fips).Rv);
            KeyImport.FromUnwrapped(ObjectClass.PrivateKey, key.Type, wrapped.Span, ClusterMode.NonFips).Value.Dispose();
        }
    }

    [Fact]
    public void Check_value_of_an_AES_key_follows_the_standard()
    {
        // The check value is the beginning of a block of zeros, encrypted with the key of FIPS 197, C.3.
        using var reader = Aes.Create();
        reader.Key = Enumerable.Range(0, 32).Select(value => (byte)value).ToArray();
        Assert.Equal(reader.EncryptEcb(new byte[16], PaddingMode.None).AsSpan(0, 3).ToArray(), TestKeys.Aes.CheckValue());
        Assert.Null(TestKeys.Generic.CheckValue());
        Assert.Equal(TestKeys.P256.Public.CheckValue(), TestKeys.P256.Private.CheckValue());
    }

    [Fact]
    public void Key_stays_open_until_its_last_reference_is_released()
    {
        var key = TestKeys.Secret(KeyType.Aes, new byte[16]);
        Assert.True(key.TryRetain());
        key.Dispose();
        Assert.Equal(16, key.Value.Length);
        key.Release();
        Assert.False(key.TryRetain());
        Assert.Throws<ObjectDisposedException>(() => key.Value.Length);
    }

    private static KeyMaterial Key(string kind) =>
        kind switch
        {
            "rsa private" => TestKeys.Rsa.Private,
            "rsa public" => TestKeys.Rsa.Public,
            "p256 private" => TestKeys.P256.Private,
            "p256 public" => TestKeys.P256.Public,
            "p384 private" => TestKeys.P384.Private,
            "p384 public" => TestKeys.P384.Public,
            "ml-dsa private" => TestKeys.MlDsa44.Private,
            "ml-dsa public" => TestKeys.MlDsa44.Public,
            "ml-kem private" => TestKeys.MlKem768.Private,
            "ml-kem public" => TestKeys.MlKem768.Public,
            "aes" => TestKeys.Aes,
            _ => TestKeys.Generic,
        };

    // Returns all attributes that describe the key's value, to import it with C_CreateObject.
    private static RawAttribute[] Attributes(KeyMaterial key)
    {
        var attributes = key.PublicAttributes().ToList();
        foreach (var type in Enum.GetValues<AttributeType>().Where(type => attributes.TrueForAll(attribute => attribute.Type != type)))
        {
            var output = new ArrayBufferWriter<byte>();
            if (key.Read(type, output).IsOk)
            {
                attributes.Add(new RawAttribute(type, output.WrittenMemory));
            }
        }

        return [.. attributes];
    }
}
