namespace Strongroom.Kms;

/// <summary>Stores the instance key by which the HSMs recognise a KMS server.</summary>
public interface IServerIdentity
{
    /// <summary>Generates a new key, has it enrolled, and then stores it as the server's identity.</summary>
    /// <param name="enrol">Enrols the public key as the server's next identity.</param>
    Task RotateAsync(Func<byte[], Task> enrol, CancellationToken cancel);

    /// <summary>Returns the instance key that has this public key, after it is durably stored as the server's identity. Null if it is unknown.</summary>
    Task<byte[]?> AdoptAsync(ReadOnlyMemory<byte> publicKey, CancellationToken cancel);
}
