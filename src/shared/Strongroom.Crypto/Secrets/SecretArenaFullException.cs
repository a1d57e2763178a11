namespace Strongroom.Crypto;

/// <summary>The arena has no free block of this size. Only the present request fails (CKR_DEVICE_MEMORY).</summary>
public sealed class SecretArenaFullException(int wanted, int used)
    : CryptoException($"The secret arena has no block of {wanted} bytes left; {used} of {SecretArena.Size} bytes are in use.");
