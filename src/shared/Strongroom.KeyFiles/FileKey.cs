using System.Formats.Asn1;
using System.Security.Cryptography.Pkcs;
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
    private const int Size25519 = 32;

    public string Kind =>
        Type switch
        {
            Ckk.Rsa => "RSA",
            Ckk.Ec => "EC",
            Ckk.EcEdwards => "Ed25519",
            _ => "X25519",
        };

    internal static FileKey Of(string label, AsymmetricAlgorithm key) =>
        new(label, key is RSA ? Ckk.Rsa : Ckk.Ec, key.ExportPkcs8PrivateKey(), key.ExportSubjectPublicKeyInfo());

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

        byte[] algorithm = [0x30, 5, 6, 3, 0x2B, 0x65, (byte)(isEdwards ? 0x70 : 0x6E)];
        return new(
            label,
            isEdwards ? Ckk.EcEdwards : Ckk.EcMontgomery,
            Pkcs8.Encode(isEdwards ? Pkcs8.Ed25519 : Pkcs8.X25519, [], secret),
            [0x30, 42, .. algorithm, 3, 33, 0, .. point]
        );
    }

    /// <summary>Reads unencrypted PKCS#8. Returns null if the key is damaged or of another type.</summary>
    public static FileKey? FromPkcs8(string label, ReadOnlyMemory<byte> pkcs8)
    {
        return Try(() => Import(RSA.Create())) ?? Try(() => Import(ECDsa.Create())) ?? Try(Find25519);

        FileKey Import(AsymmetricAlgorithm key)
        {
            using (key)
            {
                key.ImportPkcs8PrivateKey(pkcs8.Span, out _);
                return Of(label, key);
            }
        }

        FileKey? Find25519() =>
            Pkcs8PrivateKeyInfo.Decode(pkcs8, out _, skipCopy: true)
                is { AlgorithmId.Value: (Pkcs8.Ed25519 or Pkcs8.X25519) and var oid, PrivateKeyBytes.Span: [4, Size25519, .. var secret] }
                ? Of25519(label, oid == Pkcs8.Ed25519, secret)
                : null;
    }

    /// <summary>Reads the unencrypted RSA or EC key of a PEM text.</summary>
    /// <exception cref="CryptographicException">The text does not contain exactly one such key.</exception>
    public static FileKey FromPem(string text, bool isRsa)
    {
        using var pem = new PemFile(text);
        var blocks = pem.Blocks.FindAll(block => block.Label == "PRIVATE KEY" || block.Label == (isRsa ? "RSA PRIVATE KEY" : "EC PRIVATE KEY"));
        var key = blocks is [var only] ? FromDer("", only.Der, () => []) : null;
        if (key?.Type == (isRsa ? Ckk.Rsa : Ckk.Ec))
        {
            return key;
        }

        key?.Dispose();
        throw new CryptographicException("it does not contain exactly one private key of this type");
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(PrivateKey);

    public override string ToString() => Label;

    /// <summary>Reads a private key in any format of DER. Returns null if the passphrase is wrong, or if the key is damaged or of another type.</summary>
    internal static FileKey? FromDer(string label, ReadOnlyMemory<byte> der, Func<char[]> passphrase)
    {
        byte[]? pkcs8 = null;
        var key = Try(() => FromPkcs8(label, pkcs8 = Pkcs8.FromDer(label, der, encrypted => EncryptedPkcs8.Decrypt(encrypted, passphrase()))));
        CryptographicOperations.ZeroMemory(pkcs8);
        return key;
    }

    private static FileKey? Try(Func<FileKey?> read)
    {
        try
        {
            return read();
        }
        catch (Exception other)
            when (other is CryptographicException or AsnContentException or KeyFileException or ArgumentException or PlatformNotSupportedException)
        {
            return null;
        }
    }
}
