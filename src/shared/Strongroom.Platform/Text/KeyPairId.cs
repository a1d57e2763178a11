using System.Security.Cryptography;

namespace Strongroom.Files;

/// <summary>The default CKA_ID of a key pair and its certificates. Programs such as OpenSSH find a public key's private key by this id.</summary>
public static class KeyPairId
{
    private const int Length = 20;

    private static ReadOnlySpan<byte> ProvisionalPrefix => "sr:no-id"u8;

    /// <param name="publicKeyInfo">The SubjectPublicKeyInfo in DER.</param>
    public static byte[] Of(ReadOnlySpan<byte> publicKeyInfo) => SHA256.HashData(publicKeyInfo)[..Length];

    /// <summary>
    /// Returns an id for the template of a key whose public key is not known yet. The HSM replaces it with <see cref="Of"/> before it stores
    /// the key, so no second request is needed. HSMs of 0.11.0 keep the id, which is why it is random.
    /// </summary>
    public static byte[] CreateProvisional() => [.. ProvisionalPrefix, .. RandomNumberGenerator.GetBytes(Length - ProvisionalPrefix.Length)];

    public static bool IsProvisional(ReadOnlySpan<byte> id) => id.Length == Length && id.StartsWith(ProvisionalPrefix);
}
