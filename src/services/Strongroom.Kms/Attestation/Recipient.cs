using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Kms.Attestation;

/// <summary>The program for which an answer is encrypted.</summary>
/// <param name="prove">Verifies the program's attestation document and returns the public key in it.</param>
internal sealed class Recipient(Func<PublicKey> prove)
{
    private PublicKey? _key;

    /// <summary>The program's public key. It is available only if the attestation document is valid.</summary>
    /// <exception cref="AwsException">The document is refused, or this server has no root certificate to verify it.</exception>
    public PublicKey Key => _key ??= prove();

    /// <exception cref="AwsException">The document is refused, or this server has no root certificate to verify it.</exception>
    public void VerifyAttestation() => _ = Key;
}
