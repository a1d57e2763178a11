using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// An AES key in the HSMs for authenticated encryption. Unlike <see cref="AesGcm"/>, it takes no nonce: the HSM generates one, so a program
/// can't use the same nonce twice by mistake.
/// </summary>
public sealed class HsmAesGcm
{
    private const ulong TagBits = 128;

    // Nonce, the longest plaintext, and tag.
    private const int MaxCiphertextLength = 12 + ProtocolLimits.Data + 16;

    private readonly HsmKey _key;

    internal HsmAesGcm(HsmKey key) => _key = key;

    /// <summary>Strongroom.AspNetCore 0.11.0 uses this property, so it must not change.</summary>
    internal ulong Handle => _key.Handle;

    /// <summary>Encrypts data.</summary>
    /// <param name="plaintext">Up to 1 MiB.</param>
    /// <param name="associatedData">Data that the ciphertext is bound to. The ciphertext does not contain it, and decryption needs the same
    /// value. Together with the plaintext, up to 1 MiB and 63 KiB.</param>
    /// <returns>Nonce (12 bytes), ciphertext and tag (16 bytes).</returns>
    /// <exception cref="CryptographicException">The input is too long.</exception>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> EncryptAsync(ReadOnlyMemory<byte> plaintext, ReadOnlyMemory<byte> associatedData = default, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => _key.PerformAsync(Use.Encrypt, GcmWith(associatedData), plaintext, cancel));

    /// <summary>Decrypts the result of <see cref="EncryptAsync"/>.</summary>
    /// <exception cref="AuthenticationTagMismatchException">The ciphertext was changed, or belongs to another key or to other associated data.</exception>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves.</exception>
    /// <exception cref="HsmKeyRefusedException">The HSM does not permit the use of the key.</exception>
    public Task<byte[]> DecryptAsync(ReadOnlyMemory<byte> ciphertext, ReadOnlyMemory<byte> associatedData = default, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(() => DecryptInHsmAsync(ciphertext, associatedData, cancel));

    /// <summary>See <see cref="EncryptAsync"/>.</summary>
    public byte[] Encrypt(ReadOnlyMemory<byte> plaintext, ReadOnlyMemory<byte> associatedData = default) =>
        OwnThreads.RunBlocking(() => _key.PerformAsync(Use.Encrypt, GcmWith(associatedData), plaintext, default));

    /// <summary>See <see cref="DecryptAsync"/>.</summary>
    public byte[] Decrypt(ReadOnlyMemory<byte> ciphertext, ReadOnlyMemory<byte> associatedData = default) =>
        OwnThreads.RunBlocking(() => DecryptInHsmAsync(ciphertext, associatedData, default));

    private Task<byte[]> DecryptInHsmAsync(ReadOnlyMemory<byte> ciphertext, ReadOnlyMemory<byte> associatedData, CancellationToken cancel)
    {
        if (ciphertext.Length > MaxCiphertextLength)
        {
            return Task.FromException<byte[]>(
                new AuthenticationTagMismatchException($"The ciphertext is too long: {ciphertext.Length} bytes, at most {MaxCiphertextLength}.")
            );
        }

        var fitsInOneRequest = associatedData.Length <= ProtocolLimits.Data - ciphertext.Length;
        var gcm = GcmWith(associatedData);
        return fitsInOneRequest ? _key.PerformAsync(Use.Decrypt, gcm, ciphertext, cancel) : _key.DecryptInPartsAsync(gcm, ciphertext, cancel);
    }

    private static WireMechanism GcmWith(ReadOnlyMemory<byte> associatedData) => new(Ckm.CloudhsmAesGcm, (ulong)Shape.Gcm, Aad: associatedData, Bits: TagBits);
}
