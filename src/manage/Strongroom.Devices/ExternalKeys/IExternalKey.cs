namespace Strongroom.Devices.ExternalKeys;

/// <summary>A key outside the deployment that encrypts the secret which unseals an HSM.</summary>
internal interface IExternalKey
{
    Task<byte[]> WrapAsync(byte[] secret, CancellationToken cancel);

    Task<byte[]> UnwrapAsync(byte[] wrapped, CancellationToken cancel);
}
