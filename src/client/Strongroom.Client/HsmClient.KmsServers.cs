namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Returns the public key that identifies an instance to the cluster.</summary>
    /// <param name="instanceKey">The private key, as in <see cref="HsmClientOptions.InstanceKey"/>.</param>
    public static byte[] PublicKeyOf(ReadOnlyMemory<byte> instanceKey)
    {
        using var pair = new InstanceKeyPair(instanceKey);
        return pair.PublicKey;
    }

    /// <summary>Lets a KMS server use key tokens in the cluster. For admins. Repeating it changes nothing.</summary>
    /// <param name="name">Letters, digits and the characters ._-</param>
    /// <param name="publicKey">The public key of the server's instance.</param>
    public Task EnrolKmsServerAsync(string name, ReadOnlyMemory<byte> publicKey, CancellationToken cancel = default) =>
        CallAsync<EnrolKmsServerRequest, EnrolKmsServerReply>(new(name, publicKey), cancel);

    /// <summary>Refuses a KMS server from its next request on. For admins.</summary>
    public Task WithdrawKmsServerAsync(string name, CancellationToken cancel = default) =>
        CallAsync<WithdrawKmsServerRequest, WithdrawKmsServerReply>(new(name), cancel);

    /// <summary>Returns the epochs of the KMS's key tokens, oldest first. For admins.</summary>
    public async Task<IReadOnlyList<WireTokenEpoch>> ListTokenEpochsAsync(CancellationToken cancel = default) =>
        (await CallAsync<ListTokenEpochsRequest, ListTokenEpochsReply>(new(), cancel).InContext()).Epochs;

    /// <summary>Returns the enrolled KMS servers. For admins.</summary>
    public async Task<IReadOnlyList<WireKmsServer>> ListKmsServersAsync(CancellationToken cancel = default) =>
        (await CallAsync<ListKmsServersRequest, ListKmsServersReply>(new(), cancel).InContext()).Servers;

    /// <summary>Creates an address to which other clusters can send multi-Region KMS keys until the returned time. For admins.</summary>
    public async Task<(ReadOnlyMemory<byte> Address, DateTimeOffset Until)> MakeKeyAddressAsync(CancellationToken cancel = default)
    {
        var made = await CallAsync<MakeKeyAddressRequest, MakeKeyAddressReply>(new(), cancel).InContext();
        return (made.Address.ToArray(), DateTimeOffset.FromUnixTimeSeconds((long)made.Until));
    }

    /// <summary>Allows multi-Region KMS keys to be sent to another cluster and received from it. For admins.</summary>
    /// <param name="name">Letters, digits and the characters ._-</param>
    /// <param name="address">The address that the other cluster has created.</param>
    public Task EnrolKeyPartnerAsync(string name, ReadOnlyMemory<byte> address, CancellationToken cancel = default) =>
        CallAsync<EnrolKeyPartnerRequest, EnrolKeyPartnerReply>(new(name, address), cancel);

    /// <summary>Ends the exchange of KMS keys with another cluster. For admins.</summary>
    public Task WithdrawKeyPartnerAsync(string name, CancellationToken cancel = default) =>
        CallAsync<WithdrawKeyPartnerRequest, WithdrawKeyPartnerReply>(new(name), cancel);

    /// <summary>Returns the partner clusters for KMS keys, and this cluster's public key. For admins.</summary>
    public Task<ListKeyPartnersReply> ListKeyPartnersAsync(CancellationToken cancel = default) =>
        CallAsync<ListKeyPartnersRequest, ListKeyPartnersReply>(new(), cancel);
}
