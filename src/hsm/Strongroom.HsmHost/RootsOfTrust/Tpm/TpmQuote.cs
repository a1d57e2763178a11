namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>A TPM's signed statement about the boot of its machine.</summary>
/// <param name="Statement">The TPMS_ATTEST.</param>
/// <param name="Signature">ECDSA with SHA-256, in DER.</param>
/// <param name="Key">The public key as SubjectPublicKeyInfo.</param>
/// <param name="Pcrs">The values of the quoted PCRs, in ascending order.</param>
internal sealed record TpmQuote(byte[] Statement, byte[] Signature, byte[] Key, byte[] Pcrs);
