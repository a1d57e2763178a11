namespace Strongroom.Hsm.Membership;

/// <summary>The certificate that all HSMs of a cluster present to clients, with its key.</summary>
/// <param name="SealedKey">The cluster's private key for TLS. It is encrypted a second time inside its record, so that it is only decrypted
/// into locked memory.</param>
/// <param name="Certificate">PEM, signed by the customer's CA.</param>
/// <param name="CustomerCa">PEM of that CA, issuing CA first.</param>
public sealed record ClusterCertificate(ReadOnlyMemory<byte> SealedKey, string Certificate, string CustomerCa)
{
    /// <summary>The purpose with which TLS keys are encrypted.</summary>
    public const string SealingPurpose = "tls";

    /// <summary>The name that is authenticated with an encrypted TLS key.</summary>
    public const string SealedName = "cluster-tls-key";
}
