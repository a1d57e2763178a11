namespace Strongroom.Hsm.KeyLifecycle;

/// <summary>A shared secret for the owner of a private key.</summary>
/// <param name="Ciphertext">The private key recovers the secret from this.</param>
/// <param name="Key">The secret, as a key in this HSM.</param>
public readonly record struct Encapsulation(ReadOnlyMemory<byte> Ciphertext, ObjectHandle Key);
