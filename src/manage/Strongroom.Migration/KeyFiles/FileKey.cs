using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using Org.BouncyCastle.Math.EC.Rfc7748;
using Org.BouncyCastle.Math.EC.Rfc8032;
using Strongroom.Crypto;
using Strongroom.Migration.Pkcs11;

namespace Strongroom.Migration.KeyFiles;

/// <summary>A private key from a file.</summary>
/// <param name="Label">The label that it gets.</param>
/// <param name="Type">RSA, EC, Edwards or Montgomery.</param>
/// <param name="Pkcs8">The private key. Disposing wipes it.</param>
/// <param name="PublicKey">The SubjectPublicKeyInfo.</param>
internal sealed record FileKey(string Label, Ck.KeyType Type, byte[] Pkcs8, byte[] PublicKey) : IDisposable
{
    private const int Size25519 = 32;

    public string Kind =>
        Type switch
        {
            Ck.KeyType.Rsa => "RSA",
            Ck.KeyType.Ec => "EC",
            Ck.KeyType.Edwards => "Ed25519",
            _ => "X25519",
        };

    public static FileKey Of(string label, AsymmetricAlgorithm key) =>
        new(label, key is RSA ? Ck.KeyType.Rsa : Ck.KeyType.Ec, key.ExportPkcs8PrivateKey(), key.ExportSubjectPublicKeyInfo());

    /// <summary>Encodes the 32 bytes of an Ed25519 or X25519 key as RFC 8410 describes. .NET has no classes for these keys.</summary>
    public static FileKey Of25519(string label, bool isEdwards, ReadOnlySpan<byte> secret)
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
            isEdwards ? Ck.KeyType.Edwards : Ck.KeyType.Montgomery,
            [0x30, 46, 2, 1, 0, .. algorithm, 4, 34, 4, 32, .. secret],
            [0x30, 42, .. algorithm, 3, 33, 0, .. point]
        );
    }

    /// <summary>Reads an Ed25519 or X25519 key. Returns null for other keys.</summary>
    public static FileKey? Find25519(string label, Pkcs8PrivateKeyInfo info) =>
        info is { AlgorithmId.Value: ("1.3.101.112" or "1.3.101.110") and var oid, PrivateKeyBytes.Span: [4, Size25519, .. var secret] }
            ? Of25519(label, oid == "1.3.101.112", secret)
            : null;

    public void Dispose() => CryptographicOperations.ZeroMemory(Pkcs8);

    public override string ToString() => Label;
}
