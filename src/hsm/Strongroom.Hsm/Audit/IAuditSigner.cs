using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>The functions of the HSM's identity key that the audit log needs.</summary>
public interface IAuditSigner
{
    /// <summary>SHA-256 of the key's SubjectPublicKeyInfo.</summary>
    AuditDigest PublicKeySha256 { get; }

    /// <summary>Signs with ECDSA and SHA-384; the result is DER. Called about once a second.</summary>
    byte[] Sign(ReadOnlySpan<byte> data);

    /// <summary>Whether <see cref="Sign"/> has returned this signature for the data.</summary>
    bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature);
}
