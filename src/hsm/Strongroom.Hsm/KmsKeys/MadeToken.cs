namespace Strongroom.Hsm.KmsKeys;

/// <summary>A new key token.</summary>
/// <param name="Token">The encrypted key. The KMS stores it.</param>
/// <param name="MaterialId">The id of the key material, 32 bytes.</param>
/// <param name="PublicKey">SubjectPublicKeyInfo of a key pair; empty for symmetric and HMAC keys.</param>
public sealed record MadeToken(ReadOnlyMemory<byte> Token, ReadOnlyMemory<byte> MaterialId, ReadOnlyMemory<byte> PublicKey);
