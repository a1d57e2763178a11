using System.Security.Cryptography.X509Certificates;
using System.Text;
using Org.BouncyCastle.Math.EC.Rfc7748;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Strongroom.Pkcs11;

namespace Strongroom.KeyFiles;

/// <summary>A private key from a file, with the public key that was computed from it.</summary>
/// <param name="Type">The CKK_ number of RSA, EC, Edwards or Montgomery.</param>
/// <param name="PrivateKey">The key in PKCS#8. Disposing wipes it.</param>
/// <param name="PublicKey">The SubjectPublicKeyInfo.</param>
public sealed record FileKey(string Label, ulong Type, byte[] PrivateKey, byte[] PublicKey) : IDisposable
{
    private const string PssNote = "the file limits the key to RSA-PSS, but the HSM also signs with other paddings";

    internal const int MaxRsaBits = 8192;
    private const int Size25519 = 32;

    /// <summary>The HSM's curves, with the size of their secrets.</summary>
    internal static readonly Dictionary<string, int> Curves = new()
    {
        ["1.3.132.0.33"] = 28,
        ["1.2.840.10045.3.1.7"] = 32,
        ["1.3.132.0.34"] = 48,
        ["1.3.132.0.35"] = 66,
        ["1.3.132.0.10"] = 32,
    };

    /// <summary>Why the key must not be imported, or null.</summary>
    public string? Obstacle { get; internal init; }

    public bool IsForPss { get; init; }

    /// <summary>Whether the file has nothing that would show a damage of the secret.</summary>
    public bool IsUnchecked { get; internal init; }

    public string Kind =>
        Type switch
        {
            Ckk.Rsa => "RSA",
            Ckk.Ec => "EC",
            Ckk.EcEdwards => "Ed25519",
            _ => "X25519",
        };

    internal static FileKey Of(string label, AsymmetricAlgorithm key) =>
        new(label, key is RSA ? Ckk.Rsa : Ckk.Ec, key.ExportPkcs8PrivateKey(), key.ExportSubjectPublicKeyInfo()) { Obstacle = FindObstacle(key) };

    private static string? FindObstacle(AsymmetricAlgorithm key)
    {
        if (key is RSA { KeySize: var bits })
        {
            var isSupported = bits == MaxRsaBits || (bits is >= 2048 and <= 4096 && bits % 256 == 0);
            return isSupported ? null : $"the RSA key has {bits} bits; the HSM takes 2048 to 4096 bits in steps of 256, and 8192. Generate a new key";
        }

        var oid = (key as ECAlgorithm)?.ExportParameters(includePrivateParameters: false).Curve.Oid.Value;
        return oid is null || Curves.ContainsKey(oid) ? null : DescribeUnsupportedCurve(oid);
    }

    internal static string DescribeUnsupportedCurve(string? oid) =>
        $"the EC key is on {(oid is null ? "a curve without a name" : KeyFileException.NameOf(oid))}; the HSM takes P-224, P-256, P-384, P-521 and secp256k1. Generate a new key";

    /// <summary>Encodes the 32 bytes of an Ed25519 or X25519 key as RFC 8410 describes. .NET has no classes for these keys.</summary>
    internal static FileKey Of25519(string label, bool isEdwards, ReadOnlySpan<byte> secret)
    {
        if (secret.Length != Size25519)
        {
            throw new CryptographicException("a key of Curve25519 has 32 bytes");
        }

        var point = new byte[Size25519];
        if (isEdwards)
        {
            Ed25519.GeneratePublicKey(secret, point);
        }
        else
        {
            X25519.GeneratePublicKey(secret, point);
        }

        byte[] algorithm = [0x30, 5, 6, 3, 0x2B, 0x65, (byte)(isEdwards ? 0x70 : 0x6E)]; // OID 1.3.101.112 or .110

        // SEQUENCE { version 0, algorithm, OCTET STRING { OCTET STRING } }
        byte[] pkcs8 = [0x30, 46, 2, 1, 0, .. algorithm, 4, 34, 4, 32, .. secret];
        byte[] publicKeyInfo = [0x30, 42, .. algorithm, 3, 33, 0, .. point]; // SEQUENCE { algorithm, BIT STRING }
        return new(label, isEdwards ? Ckk.EcEdwards : Ckk.EcMontgomery, pkcs8, publicKeyInfo);
    }

    /// <summary>Reads unencrypted PKCS#8. Returns null if the key is damaged or of another type.</summary>
    public static FileKey? FromPkcs8(string label, ReadOnlyMemory<byte> pkcs8)
    {
        try
        {
            return DerFormats.Recognize(pkcs8) == DerFormat.Pkcs8 ? PrivateKeyDer.Read(label, pkcs8) : null;
        }
        catch (Exception unusable) when (unusable is KeyFileException || KeyFileReader.IsDamage(unusable))
        {
            return null;
        }
    }

    /// <summary>Reads the only private key of a text without a passphrase.</summary>
    /// <param name="type">The CKK_ number that the key must have.</param>
    /// <exception cref="CryptographicException">The text does not contain exactly one such key. The message names the cause.</exception>
    public static FileKey FromText(string text, ulong type)
    {
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => throw new KeyFileException("it is encrypted"), skipped.Add);
        reader.Read(path: "", Encoding.UTF8.GetBytes(text));
        return reader.Keys switch
        {
            [{ IsUnchecked: true, Obstacle: { } mismatch }] => throw new CryptographicException(mismatch),
            // The key is copied, because disposing the reader wipes its keys.
            [var key] when key.Type == type => key with { PrivateKey = [.. key.PrivateKey] },
            [var key] => throw new CryptographicException($"it is an {key.Kind} key"),
            [] when skipped is [var first, ..] => throw new CryptographicException(first.Reason),
            _ => throw new CryptographicException($"it contains {reader.Keys.Count} private keys"),
        };
    }

    /// <summary>Returns a certificate's public key in the form of <see cref="PublicKey"/>.</summary>
    /// <param name="keys">If the certificate encodes its EC key unusually, the matching one of these is used.</param>
    public static byte[] PublicKeyOf(X509Certificate2 certificate, IEnumerable<FileKey> keys)
    {
        var stated = certificate.PublicKey;
        var point = stated.EncodedKeyValue.RawData;
        var isUncompressedOnNamedCurve = point is [4, ..] && stated.EncodedParameters?.RawData is [6, ..]; // 6: OID
        if (stated.Oid.Value == Pkcs8.Ec && point.Length > 1 && !isUncompressedOnNamedCurve)
        {
            var isCompressed = point[0] is 2 or 3;
            var x = isCompressed ? point[1..] : point[1..((point.Length + 1) / 2)]; // prefix, X and maybe Y
            var keyWithSameX = keys.FirstOrDefault(key => key.Type == Ckk.Ec && key.PublicKey.AsSpan().IndexOf(x) >= 0);
            return keyWithSameX?.PublicKey ?? stated.ExportSubjectPublicKeyInfo();
        }

        if (stated.Oid.Value == Pkcs8.RsaPss)
        {
            stated = new(new Oid(Pkcs8.Rsa), new AsnEncodedData([5, 0]), stated.EncodedKeyValue); // 5, 0: NULL
        }

        return stated.ExportSubjectPublicKeyInfo();
    }

    /// <summary>Returns a copy for the import. The caller must dispose it.</summary>
    public ClearKey ToClearKey(params IEnumerable<string> notes)
    {
        var checkNote = IsUnchecked
            ? $"the file has no public key that would show a damage, so check that your public key in DER has the SHA-256 {Convert.ToHexStringLower(SHA256.HashData(PublicKey))}"
            : null;
        var keyNote = IsForPss ? PssNote : checkNote;
        return new(Cko.PrivateKey, Type, [.. PrivateKey]) { PublicKey = PublicKey, Notes = keyNote is null ? [.. notes] : [keyNote, .. notes] };
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(PrivateKey);

    public override string ToString() => Label;
}
