using System.Formats.Asn1;

namespace Strongroom.Client;

/// <summary>
/// A user's own private key for quorum approvals and for logins with a second factor. It signs values of 32 bytes as <c>openssl pkeyutl -sign</c> does: RSA
/// (PKCS#1 v1.5) and P-256 (ECDSA, DER) as a SHA-256 digest, Ed25519 as the message.
/// </summary>
public sealed class ApprovalKey : IDisposable
{
    /// <summary>Bytes of what is signed.</summary>
    public const int ValueSize = 32;

    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string EcOid = "1.2.840.10045.2.1";
    private const string Ed25519Oid = "1.3.101.112";

    private readonly IDisposable _key;
    private readonly Func<byte[], byte[]> _sign;

    private ApprovalKey(IDisposable key, byte[] publicKey, Func<byte[], byte[]> sign)
    {
        _key = key;
        PublicKey = publicKey;
        _sign = sign;
    }

    /// <summary>SubjectPublicKeyInfo, as it is registered with the cluster.</summary>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Opens a key of RSA, P-256 or Ed25519.</summary>
    /// <param name="pkcs8">PrivateKeyInfo (RFC 5958), not encrypted</param>
    /// <exception cref="CryptographicException">It is not a key of these kinds.</exception>
    public static ApprovalKey FromPkcs8(ReadOnlySpan<byte> pkcs8)
    {
        var (algorithm, key) = ParsePkcs8(pkcs8.ToArray());
        switch (algorithm)
        {
            case RsaOid:
                var rsa = RSA.Create();
                rsa.ImportPkcs8PrivateKey(pkcs8, out _);
                return new ApprovalKey(rsa, rsa.ExportSubjectPublicKeyInfo(), value =>
                    rsa.SignHash(value, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
                );
            case EcOid:
                var ec = ECDsa.Create();
                ec.ImportPkcs8PrivateKey(pkcs8, out _);
                var curve = ec.ExportParameters(includePrivateParameters: false).Curve;
                return curve.Oid.Value == ECCurve.NamedCurves.nistP256.Oid.Value
                    ? new ApprovalKey(ec, ec.ExportSubjectPublicKeyInfo(), value => ec.SignHash(value, DSASignatureFormat.Rfc3279DerSequence))
                    : throw new CryptographicException("The key's curve is not P-256.");
            case Ed25519Oid:
                var pair = new InstanceKeyPair(new AsnReader(key, AsnEncodingRules.DER).ReadOctetString());

                // The DER header of an Ed25519 SubjectPublicKeyInfo (RFC 8410, section 4).
                byte[] prefix = [0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00];
                return new ApprovalKey(pair, [.. prefix, .. pair.PublicKey], value => pair.Sign(value));
            default:
                throw new CryptographicException("The key is not of RSA, P-256 or Ed25519.");
        }
    }

    /// <summary>Signs a quorum token or a challenge.</summary>
    /// <param name="value">32 bytes</param>
    public byte[] Sign(byte[] value)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentOutOfRangeException.ThrowIfNotEqual(value.Length, ValueSize);
        return _sign(value);
    }

    /// <inheritdoc/>
    public void Dispose() => _key.Dispose();

    private static (string Algorithm, byte[] Key) ParsePkcs8(byte[] pkcs8)
    {
        try
        {
            var info = new AsnReader(pkcs8, AsnEncodingRules.DER).ReadSequence();
            _ = info.ReadInteger(); // the version
            return (info.ReadSequence().ReadObjectIdentifier(), info.ReadOctetString());
        }
        catch (AsnContentException error)
        {
            throw new CryptographicException("These bytes are not a private key.", error);
        }
    }
}
