namespace Strongroom.Hsm.KmsState;

/// <summary>
/// 32 secret bytes that the cluster stores for its KMS. They are encrypted a second time inside their record, so that they are only
/// decrypted into locked memory.
/// </summary>
/// <param name="Epoch">The epoch of key tokens to which the key belongs; 0 for the secret that never changes.</param>
internal sealed record KmsSecret(ulong Epoch, ReadOnlyMemory<byte> Sealed);
