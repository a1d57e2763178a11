using System.Security.Cryptography;
using Strongroom.Audit;
using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.Identity;

/// <summary>Signs the heads of the audit log with the HSM's identity key, which the hardware ceremony certified.</summary>
internal sealed class IdentitySigner(EvpKey key) : IAuditSigner
{
    private readonly KeySignatures _signatures = new(key);

    public AuditDigest PublicKeySha256 { get; } = AuditDigest.From(SHA256.HashData(key.SubjectPublicKeyInfo()));

    public byte[] Sign(ReadOnlySpan<byte> data) => _signatures.SignData(data.ToArray(), _signatures.Hash);

    public bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        using var publicKey = ECDsa.Create();
        publicKey.ImportSubjectPublicKeyInfo(key.SubjectPublicKeyInfo(), out _);
        return publicKey.VerifyData(data, signature, _signatures.Hash, DSASignatureFormat.Rfc3279DerSequence);
    }
}
