namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Lets a crypto user use a key. For the key's owner.</summary>
    public Task ShareKeyAsync(ulong key, string user, CancellationToken cancel = default) => CallAsync<ShareKeyRequest, ShareKeyReply>(new(key, user), cancel);

    /// <summary>Stops sharing a key with a user. For the key's owner. The user's next request is refused.</summary>
    public Task UnshareKeyAsync(ulong key, string user, CancellationToken cancel = default) =>
        CallAsync<UnshareKeyRequest, UnshareKeyReply>(new(key, user), cancel);

    /// <summary>Returns the key's owner, the users it is shared with, and how many approvals it needs.</summary>
    public Task<GetKeyInfoReply> GetKeyInfoAsync(ulong key, CancellationToken cancel = default) =>
        CallAsync<GetKeyInfoRequest, GetKeyInfoReply>(new(key), cancel);
}
