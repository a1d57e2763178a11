using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.HsmHost.Identity;

/// <summary>Signs X.509 requests and certificates with ECDSA (RFC 5758). The key stays in libcrypto.</summary>
internal sealed class KeySignatures(EvpKey key) : X509SignatureGenerator
{
    // The AlgorithmIdentifiers from RFC 5758 3.2. ECDSA has no parameters.
    private static readonly byte[] EcdsaWithSha256 = [0x30, 0x0A, 0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x04, 0x03, 0x02];
    private static readonly byte[] EcdsaWithSha384 = [0x30, 0x0A, 0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x04, 0x03, 0x03];

    private readonly bool _isP384 = key.Curve == EcCurve.P384;

    public HashAlgorithmName Hash => _isP384 ? HashAlgorithmName.SHA384 : HashAlgorithmName.SHA256;

    public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) => _isP384 ? EcdsaWithSha384 : EcdsaWithSha256;

    public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm)
    {
        var algorithm = _isP384 ? DigestAlgorithm.Sha384 : DigestAlgorithm.Sha256;
        Span<byte> digest = stackalloc byte[algorithm.Size];
        Digest.Compute(algorithm, data, digest);
        Span<byte> signature = stackalloc byte[key.SignatureSize];
        key.Sign(SignatureScheme.Ecdsa, digest, signature);
        var der = new byte[EcdsaSignature.MaxDerSize(signature.Length / 2)]; // The signature's halves are r and s.
        var derLength = EcdsaSignature.ToDer(signature, der);
        return der[..derLength];
    }

    protected override PublicKey BuildPublicKey() => PublicKey.CreateFromSubjectPublicKeyInfo(key.SubjectPublicKeyInfo(), out _);
}
