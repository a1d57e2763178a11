using Strongroom.Files;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>Encrypts and decrypts with symmetric keys. Their material can be in the KMS's own HSMs or in a custom key store.</summary>
internal sealed class SymmetricEncryption(KeyFleet fleet, KeyStoreConnections stores)
{
    public async Task<ReadOnlyMemory<byte>> EncryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        key.Key.Store is null
            ? await fleet.EncryptAsync(key, context, data, cancel)
            : await (await stores.GetOrOpenAsync(key.Key, cancel)).EncryptAsync(key, context, data, cancel);

    public async Task<ReadOnlyMemory<byte>> DecryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> ciphertext, CancellationToken cancel) =>
        key.Key.Store is null
            ? await fleet.DecryptAsync(key, context, ciphertext, cancel)
            : await (await stores.GetOrOpenAsync(key.Key, cancel)).DecryptAsync(key, context, ciphertext, cancel);

    /// <summary>Generates a data key and encrypts it. The plaintext is returned only if `reveal` is true.</summary>
    public async Task<(ReadOnlyMemory<byte> Ciphertext, ReadOnlyMemory<byte> Plaintext)> GenerateDataKeyAsync(
        KeyFleet.Sealed key,
        byte[] context,
        int length,
        bool reveal,
        CancellationToken cancel
    )
    {
        if (key.Key.Store is null)
        {
            return await fleet.GenerateDataKeyAsync(key, context, length, reveal, cancel);
        }

        var store = await stores.GetOrOpenAsync(key.Key, cancel);
        var dataKey = await (key.Key.Origin == KeyRecord.InCluster ? store.GenerateRandomAsync(length, cancel) : fleet.GenerateRandomAsync(length, cancel));
        using var clearedOnExit = new ClearedBytes(dataKey);
        return (await store.EncryptAsync(key, context, dataKey, cancel), reveal ? dataKey.ToArray() : default);
    }

    /// <summary>Decrypts data and encrypts it again with another key. If both keys belong to the KMS's own HSMs, this happens inside an HSM.</summary>
    public async Task<ReadOnlyMemory<byte>> ReEncryptAsync(
        KeyFleet.Sealed from,
        byte[] context,
        ReadOnlyMemory<byte> ciphertext,
        KeyFleet.Sealed to,
        byte[] toContext,
        CancellationToken cancel
    )
    {
        if (from.Key.Store is null && to.Key.Store is null)
        {
            return await fleet.ReEncryptAsync(from, context, ciphertext, to, toContext, cancel);
        }

        using var plaintext = new ClearedBytes(await DecryptAsync(from, context, ciphertext, cancel));
        return await EncryptAsync(to, toContext, plaintext.Bytes, cancel);
    }
}
