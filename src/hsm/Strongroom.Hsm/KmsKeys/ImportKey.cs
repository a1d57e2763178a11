namespace Strongroom.Hsm.KmsKeys;

/// <summary>A key pair for importing key material of a KMS key. The customer wraps the key material with the public key.</summary>
/// <param name="Token">Contains the private key, encrypted for this cluster.</param>
/// <param name="PublicKey">SubjectPublicKeyInfo.</param>
public sealed record ImportKey(ReadOnlyMemory<byte> Token, ReadOnlyMemory<byte> PublicKey, DateTimeOffset Until);
