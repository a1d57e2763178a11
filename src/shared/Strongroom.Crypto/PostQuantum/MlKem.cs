using Org.BouncyCastle.Crypto.Kems;
using Org.BouncyCastle.Crypto.Parameters;

namespace Strongroom.Crypto;

/// <summary>ML-KEM (FIPS 203). libcrypto computes it from version 3.5 on, BouncyCastle otherwise.</summary>
public static class MlKem
{
    /// <summary>Generates a shared secret, and a ciphertext from which the owner of the private key can recover it.</summary>
    /// <param name="publicKey">The encapsulation key.</param>
    /// <param name="ciphertext">Receives exactly <see cref="MlKemParameterSet.CiphertextSize"/> bytes.</param>
    /// <returns>The secret, 32 bytes. Null if the public key is invalid (FIPS 203 7.2).</returns>
    public static SecretBuffer? Encapsulate(MlKemParameterSet set, ReadOnlySpan<byte> publicKey, Span<byte> ciphertext)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(ciphertext.Length, set.CiphertextSize);
        using var native = NativePostQuantumKey.TryOpenPublic(set, publicKey);
        if (native is not null)
        {
            using var generated = SecretBuffer.Allocate(MlKemParameterSet.SecretSize);
            native.Encapsulate(ciphertext, generated.Span);
            return generated.Move();
        }

        if (set.OpenPublic(publicKey) is not { } key)
        {
            return null;
        }

        var encapsulator = new MLKemEncapsulator(set.Parameters);
        encapsulator.Init(new ParametersWithRandom(key, DrawnRandom.Instance));
        using var secret = SecretBuffer.Allocate(MlKemParameterSet.SecretSize);
        encapsulator.Encapsulate(ciphertext, secret.Span);
        return secret.Move();
    }

    /// <summary>Recovers the 32-byte secret. A wrong ciphertext gives a random-looking one (FIPS 203 6.3).</summary>
    /// <param name="secretKey">The seed or the expanded key.</param>
    /// <param name="ciphertext">Exactly <see cref="MlKemParameterSet.CiphertextSize"/> bytes.</param>
    public static SecretBuffer Decapsulate(MlKemParameterSet set, ReadOnlySpan<byte> secretKey, ReadOnlySpan<byte> ciphertext)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(ciphertext.Length, set.CiphertextSize);
        using var native = NativePostQuantumKey.TryOpen(set, secretKey);
        if (native is not null)
        {
            using var recovered = SecretBuffer.Allocate(MlKemParameterSet.SecretSize);
            native.Decapsulate(ciphertext, recovered.Span);
            return recovered.Move();
        }

        var decapsulator = new MLKemDecapsulator(set.Parameters);
        decapsulator.Init(set.Open(secretKey) ?? throw PostQuantumParameterSet.Malformed());
        using var secret = SecretBuffer.Allocate(MlKemParameterSet.SecretSize);
        decapsulator.Decapsulate(ciphertext, secret.Span);
        return secret.Move();
    }
}
