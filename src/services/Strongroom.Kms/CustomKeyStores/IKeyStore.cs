using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CustomKeyStores;

/// <summary>A connected custom key store. It reports failures as AWS's errors.</summary>
internal interface IKeyStore : IAsyncDisposable
{
    /// <summary>Whether this connection no longer works and must be replaced. The store may now be reached in another way.</summary>
    bool IsLost { get; }

    /// <summary>Creates or checks the key that a new KMS key uses in the store.</summary>
    /// <param name="caller">The ARN of the calling user or role, for the store's own log.</param>
    /// <param name="key">The new KMS key. For a cluster, it already has the material that it will use. For a proxy, it has none yet.</param>
    Task<Material> PrepareKeyAsync(string request, string caller, KeyRecord key, CancellationToken cancel);

    /// <summary>Encrypts data and returns the complete ciphertext for clients.</summary>
    Task<ReadOnlyMemory<byte>> EncryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> data, CancellationToken cancel);

    Task<ReadOnlyMemory<byte>> DecryptAsync(KeyFleet.Sealed key, byte[] context, ReadOnlyMemory<byte> ciphertext, CancellationToken cancel);

    Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel);

    /// <summary>Deletes everything that the KMS has created in the store for a key. Called when the KMS key is deleted.</summary>
    Task DeleteKeyAsync(KeyRecord key, CancellationToken cancel);

    /// <summary>Checks whether the store's keys can be used. If not, the exception contains the cause for the log. It is not one of AWS's errors.</summary>
    Task CheckHealthAsync(CancellationToken cancel);
}
