using System.Formats.Asn1;

namespace Strongroom.Hsm.Keys;

/// <summary>
/// Imports keys from the attributes of a template (C_CreateObject) or from unwrapped bytes. A private key is accepted only if its numbers
/// are consistent.
/// </summary>
public static class KeyImport
{
    private const int WrapBlock = 8;

    /// <summary>Creates a key from the components in a template.</summary>
    /// <param name="template">The whole template. Attributes that are not components are ignored.</param>
    /// <param name="mode">The cluster's mode. FIPS mode refuses RSA exponents below 65537, and curves and key types that are not approved.
    /// Keys that are already stored can be opened in both modes.</param>
    /// <returns>The key. The caller must dispose it. Checking an RSA private key takes tens of milliseconds.</returns>
    public static Outcome<KeyMaterial> FromTemplate(
        ObjectClass objectClass,
        KeyType type,
        ReadOnlySpan<RawAttribute> template,
        ClusterMode mode = ClusterMode.NonFips
    ) =>
        (objectClass, type) switch
        {
            (ObjectClass.SecretKey, _) => ImportSecret(type, template),
            (not (ObjectClass.PublicKey or ObjectClass.PrivateKey), _) => KeyRefusals.TypeUnknown,
            (_, KeyType.Rsa) => RsaImport.FromTemplate(objectClass, template, mode),
            (_, KeyType.Ec) => EcImport.FromTemplate(objectClass, template, mode),
            (_, KeyType.EcEdwards or KeyType.EcMontgomery) => RawImport.FromTemplate(objectClass, type, template, mode),
            (_, KeyType.MlDsa or KeyType.MlKem) => PostQuantumImport.FromTemplate(objectClass, type, template),
            _ => KeyRefusals.TypeUnknown,
        };

    /// <summary>Creates a key from unwrapped bytes.</summary>
    /// <param name="objectClass">CKA_CLASS of the template: secret or private key.</param>
    /// <param name="bytes">The value of the key, or PKCS#8.</param>
    /// <returns>The key. Every error in the bytes gives the same refusal, so that it reveals nothing about them.</returns>
    public static Outcome<KeyMaterial> FromUnwrapped(ObjectClass objectClass, KeyType type, ReadOnlySpan<byte> bytes, ClusterMode mode)
    {
        if (objectClass == ObjectClass.SecretKey)
        {
            return IsSecretType(type) && SecretKey.IsLengthValid(type, bytes.Length) && !IsPaddedToDes3(type, bytes)
                ? new SecretKey(type, SecretBuffer.CopyOf(bytes))
                : KeyRefusals.WrappedInvalid;
        }

        bytes = WithoutPadding(bytes);
        if (objectClass == ObjectClass.PrivateKey && type is (KeyType.MlDsa or KeyType.MlKem))
        {
            return PostQuantumPkcs8.Read(type, bytes) is { } postQuantumKey ? postQuantumKey : KeyRefusals.WrappedInvalid;
        }

        if (objectClass != ObjectClass.PrivateKey || EvpKey.FromPkcs8(bytes) is not { } key)
        {
            return KeyRefusals.WrappedInvalid;
        }

        var actualType = key switch
        {
            { Raw: { } raw } => RawKey.TypeOf(raw),
            { Curve: null } => KeyType.Rsa,
            _ => KeyType.Ec,
        };
        bool isAllowed = type == actualType && (type != KeyType.Rsa || RsaImport.IsAllowed(key, mode));
        bool isCurveRefused = mode == ClusterMode.Fips && !IsCurveApproved(key);
        if (!isAllowed || isCurveRefused || !key.IsConsistent())
        {
            key.Dispose();
            return KeyRefusals.WrappedInvalid;
        }

        return type switch
        {
            KeyType.Rsa => new RsaKey(ObjectClass.PrivateKey, key),
            KeyType.Ec => new EcKey(ObjectClass.PrivateKey, key),
            _ => new RawKey(ObjectClass.PrivateKey, key),
        };
    }

    public static bool IsSecretType(KeyType type) => ObjectRules.Find(ObjectClass.SecretKey, type) is not null;

    // For CKM_AES_KEY_WRAP_PAD, SoftHSM 2.6 pads the PKCS#8 key with zeros to a multiple of 8 bytes.
    // The DER length shows where the key ends.
    private static ReadOnlySpan<byte> WithoutPadding(ReadOnlySpan<byte> pkcs8)
    {
        bool isDer = AsnDecoder.TryReadEncodedValue(pkcs8, AsnEncodingRules.DER, out _, out _, out _, out int length);
        bool isPadded = isDer && pkcs8.Length - length < WrapBlock && !pkcs8[length..].ContainsAnyExcept((byte)0);
        return isPadded ? pkcs8[..length] : pkcs8;
    }

    // Detects an attack: wrap an AES-128 key with PKCS#7 padding, then unwrap it without padding as a triple DES key.
    // The third DES key is then the known padding. A meet-in-the-middle attack finds the other two in about 2^57 steps.
    private static bool IsPaddedToDes3(KeyType type, ReadOnlySpan<byte> bytes) =>
        type == KeyType.Des3 && System.Security.Cryptography.CryptographicOperations.FixedTimeEquals(bytes[^WrapBlock..], [8, 8, 8, 8, 8, 8, 8, 8]);

    // Also true for an RSA key, which has no curve.
    private static bool IsCurveApproved(EvpKey key) => key.Curve is not { Approved: false } && key.Raw != RawCurve.X25519;

    private static Outcome<KeyMaterial> ImportSecret(KeyType type, ReadOnlySpan<RawAttribute> template)
    {
        if (!IsSecretType(type))
        {
            return KeyRefusals.TypeUnknown;
        }

        if (!template.TryFind(AttributeType.Value, out var value))
        {
            return KeyRefusals.ComponentMissing.On(AttributeType.Value);
        }

        return SecretKey.IsLengthValid(type, value.Length) ? new SecretKey(type, SecretBuffer.CopyOf(value)) : KeyRefusals.ValueLength.On(AttributeType.Value);
    }
}
