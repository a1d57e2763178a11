using System.Security.Cryptography;

namespace Strongroom.Kmip.Keys;

/// <summary>The kinds and formats of public and private keys.</summary>
public static class AsymmetricKeys
{
    // Another format adds at most a header and a public point.
    private const int MaxGrowth = 512;

    /// <summary>Returns the KMS key spec for a public or private key's attributes. Sets an EC key's length.</summary>
    public static string DeriveKeySpec(AttributeSet attributes)
    {
        var domain = attributes[KmipTag.CryptographicDomainParameters];
        if (domain?.Choice<Curve>(KmipTag.RecommendedCurve) is { } curve)
        {
            var curveBits = curve switch
            {
                Curve.P256 => 256,
                Curve.P384 => 384,
                _ => 521,
            };
            attributes.SetOrRequireSame(Ttlv.Of(KmipTag.CryptographicLength, curveBits));
        }

        if (domain?.FindNonNegative(KmipTag.Qlength) is { } length)
        {
            attributes.SetOrRequireSame(Ttlv.Of(KmipTag.CryptographicLength, length));
        }

        var bits = attributes.Require(KmipTag.CryptographicLength).Number;
        return attributes.Require(KmipTag.CryptographicAlgorithm).Choice<Algorithm>() switch
        {
            Algorithm.Rsa when bits is 2048 or 3072 or 4096 => $"RSA_{bits}",
            Algorithm.Ec or Algorithm.Ecdsa or Algorithm.Ecdh when bits is 256 or 384 or 521 => $"ECC_NIST_P{bits}",
            _ => throw Refusals.Invalid("The server generates pairs of RSA with 2048, 3072 or 4096 bits, and of P-256, P-384 and P-521."),
        };
    }

    /// <summary>Returns the content of a generated key. Clients expect RSA keys in PKCS#1.</summary>
    /// <param name="der">PKCS#8 or SubjectPublicKeyInfo.</param>
    public static Ttlv ContentOf(ReadOnlyMemory<byte> der, AttributeSet attributes, KmipBatch secrets)
    {
        var format = attributes.Type == ObjectType.PrivateKey ? KeyFormat.Pkcs8 : KeyFormat.X509;
        return IsRsa(attributes)
            ? ObjectContent.OfKey(KeyFormat.Pkcs1, Convert(attributes, format, der.Span, KeyFormat.Pkcs1, secrets), attributes)
            : ObjectContent.OfKey(format, der, attributes);
    }

    internal static bool IsRsa(AttributeSet attributes) => attributes[KmipTag.CryptographicAlgorithm]?.Number == (int)Algorithm.Rsa;

    internal static ReadOnlyMemory<byte> Convert(AttributeSet attributes, KeyFormat from, ReadOnlySpan<byte> material, KeyFormat to, KmipBatch secrets)
    {
        using AsymmetricAlgorithm key = IsRsa(attributes) ? RSA.Create() : ECDsa.Create();
        try
        {
            FindCodec(key, attributes.Type, from).Import(material, out _);
            var output = secrets.NewSecret(material.Length + MaxGrowth);
            return FindCodec(key, attributes.Type, to).Export(output, out var length) ? output.AsMemory(0, length) : throw ObjectContent.Unsupported(to);
        }
        catch (Exception unreadable) when (unreadable is CryptographicException or PlatformNotSupportedException)
        {
            throw Refusals.Of(Reason.CryptographicFailure, $"The object is not an RSA or EC key in the format {from}.");
        }
    }

    private static (Importer Import, Exporter Export) FindCodec(AsymmetricAlgorithm key, ObjectType type, KeyFormat format) =>
        (type, format, key) switch
        {
            (ObjectType.PrivateKey, KeyFormat.Pkcs1, RSA rsa) => (rsa.ImportRSAPrivateKey, rsa.TryExportRSAPrivateKey),
            (ObjectType.PrivateKey, KeyFormat.EcPrivateKey, ECDsa ec) => (ec.ImportECPrivateKey, ec.TryExportECPrivateKey),
            (ObjectType.PrivateKey, KeyFormat.Pkcs8, _) => (key.ImportPkcs8PrivateKey, key.TryExportPkcs8PrivateKey),
            (ObjectType.PublicKey, KeyFormat.Pkcs1, RSA rsa) => (rsa.ImportRSAPublicKey, rsa.TryExportRSAPublicKey),
            (ObjectType.PublicKey, KeyFormat.X509, _) => (key.ImportSubjectPublicKeyInfo, key.TryExportSubjectPublicKeyInfo),
            _ => throw ObjectContent.Unsupported(format),
        };

    private delegate void Importer(ReadOnlySpan<byte> source, out int read);

    private delegate bool Exporter(Span<byte> destination, out int written);
}
