using System.ComponentModel;

namespace Strongroom.Client;

/// <summary>
/// A PKCS#11 session. It works with keys as the instance's logged-in user. Handles are 64-bit numbers that are valid in the whole cluster.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HsmSession : IAsyncDisposable
{
    private const int PageSize = 4096;

    internal HsmSession(HsmClient client, ulong id)
    {
        Client = client;
        Id = id;
    }

    /// <summary>The client that opened the session.</summary>
    public HsmClient Client { get; }

    /// <summary>The session's number in the protocol. Odd if the session is read-write.</summary>
    public ulong Id { get; }

    /// <summary>C_GenerateKey. Returns the handle.</summary>
    public Task<ulong> GenerateKeyAsync(WireMechanism mechanism, WireAttribute[] template, CancellationToken cancel = default) =>
        GenerateKeyAsync(mechanism, template, KeyTerms.None, cancel);

    /// <summary>Like the other overload. The key can be shared or need approvals from the moment it exists.</summary>
    public async Task<ulong> GenerateKeyAsync(WireMechanism mechanism, WireAttribute[] template, KeyTerms terms, CancellationToken cancel = default)
    {
        var request = new GenerateKeyRequest(Id, Client.NextCreationNumber(), mechanism, template, terms.Users, terms.ManageQuorum, terms.UseQuorum);
        return (await Client.CallAsync<GenerateKeyRequest, GenerateKeyReply>(request, cancel).InContext()).Handle;
    }

    /// <summary>C_GenerateKeyPair. Returns both handles.</summary>
    public Task<GenerateKeyPairReply> GenerateKeyPairAsync(
        WireMechanism mechanism,
        WireAttribute[] publicTemplate,
        WireAttribute[] privateTemplate,
        CancellationToken cancel = default
    ) => GenerateKeyPairAsync(mechanism, publicTemplate, privateTemplate, KeyTerms.None, cancel);

    /// <summary>Like the other overload. The private key can be shared or need approvals from the moment it exists.</summary>
    public Task<GenerateKeyPairReply> GenerateKeyPairAsync(
        WireMechanism mechanism,
        WireAttribute[] publicTemplate,
        WireAttribute[] privateTemplate,
        KeyTerms terms,
        CancellationToken cancel = default
    ) =>
        Client.CallAsync<GenerateKeyPairRequest, GenerateKeyPairReply>(
            new(Id, Client.NextCreationNumber(), mechanism, publicTemplate, privateTemplate, terms.Users, terms.ManageQuorum, terms.UseQuorum),
            cancel
        );

    /// <summary>C_CreateObject. Returns the handle.</summary>
    public async Task<ulong> CreateObjectAsync(WireAttribute[] template, CancellationToken cancel = default) =>
        (await Client.CallAsync<CreateObjectRequest, CreateObjectReply>(new(Id, Client.NextCreationNumber(), template), cancel).InContext()).Handle;

    /// <summary>C_DestroyObject.</summary>
    public Task DestroyObjectAsync(ulong handle, CancellationToken cancel = default) =>
        Client.CallAsync<DestroyObjectRequest, DestroyObjectReply>(new(Id, Client.NextCreationNumber(), handle), cancel);

    /// <summary>Returns the data of C_GetTokenInfo.</summary>
    public Task<GetTokenInfoReply> GetTokenAsync(CancellationToken cancel = default) => Client.CallAsync<GetTokenInfoRequest, GetTokenInfoReply>(new(), cancel);

    /// <summary>Returns all matching handles: own objects first, then shared ones, then all others.</summary>
    public async Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] template, CancellationToken cancel = default)
    {
        var handles = new List<ulong>();
        while (true)
        {
            var after = handles.LastOrDefault(); // 0 for the first page
            var request = new FindObjectsRequest(Id, template, after, PageSize, []);
            var page = await Client.CallAsync<FindObjectsRequest, FindObjectsReply>(request, cancel).InContext();
            handles.AddRange(page.Handles);
            if (!page.More || page.Handles.Length == 0)
            {
                return handles;
            }
        }
    }

    /// <summary>Returns one page of the keys that match a query, with attributes.</summary>
    /// <param name="query">The query in reverse Polish notation. Empty: every key.</param>
    /// <param name="after">0 for the first page, else the last handle of the previous page.</param>
    /// <param name="skip">Number of matches to skip.</param>
    /// <param name="limit">Maximum number of keys to return, up to 4096.</param>
    /// <param name="count">Whether to count all matches.</param>
    /// <param name="types">The attributes to return.</param>
    public Task<SearchKeysReply> SearchAsync(
        WireQueryTerm[] query,
        ulong after,
        ulong skip,
        ulong limit,
        bool count,
        ulong[] types,
        CancellationToken cancel = default
    ) => Client.CallAsync<SearchKeysRequest, SearchKeysReply>(new(Id, query, after, skip, limit, count, types), cancel);

    /// <summary>Whether the client is still logged in. After a login has ended, searches succeed, but find only public objects.</summary>
    public async Task<bool> IsLoggedInAsync(CancellationToken cancel = default)
    {
        const ulong ReadOnlyPublicSession = 0;
        const ulong ReadWritePublicSession = 2;
        var info = await Client.CallAsync<GetSessionInfoRequest, GetSessionInfoReply>(new(Id), cancel).InContext();
        return info.State is not (ReadOnlyPublicSession or ReadWritePublicSession);
    }

    /// <summary>C_GetAttributeValue. Each result has its own return value.</summary>
    public async Task<WireAttributeResult[]> GetAttributesAsync(ulong handle, ulong[] types, CancellationToken cancel = default) =>
        (await Client.CallAsync<GetAttributesRequest, GetAttributesReply>(new(Id, handle, types), cancel).InContext()).Results;

    /// <summary>C_SetAttributeValue.</summary>
    public Task SetAttributesAsync(ulong handle, WireAttribute[] template, CancellationToken cancel = default) =>
        Client.CallAsync<SetAttributesRequest, SetAttributesReply>(new(Id, handle, template), cancel);

    /// <summary>Encrypts, decrypts, signs or digests data in one request. Returns the output, and the IV if the HSM generated one.</summary>
    public Task<PerformReply> PerformAsync(Use use, WireMechanism mechanism, ulong key, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        Client.CallAsync<PerformRequest, PerformReply>(new(Id, (ulong)use, mechanism, key, data, Signature: null), cancel);

    /// <summary>Like <see cref="PerformAsync"/>, on behalf of a request to another service. The audit log contains that request's id.</summary>
    public async Task<PerformReply> PerformForAsync(
        Guid request,
        Use use,
        WireMechanism mechanism,
        ulong key,
        ReadOnlyMemory<byte> data,
        CancellationToken cancel = default
    )
    {
        var call = new PerformForRequest(request.ToString("D"), Id, (ulong)use, mechanism, key, data);
        var reply = await Client.CallAsync<PerformForRequest, PerformForReply>(call, cancel).InContext();
        return new PerformReply(reply.Data, reply.Iv);
    }

    /// <summary>Signs data. The mechanism decides whether and how the data is hashed.</summary>
    public async Task<ReadOnlyMemory<byte>> SignAsync(WireMechanism mechanism, ulong key, ReadOnlyMemory<byte> data, CancellationToken cancel = default) =>
        (await PerformAsync(Use.Sign, mechanism, key, data, cancel).InContext()).Data;

    /// <summary>Verifies a signature. If it is not valid, the HSM refuses with CKR_SIGNATURE_INVALID.</summary>
    public Task VerifyAsync(
        WireMechanism mechanism,
        ulong key,
        ReadOnlyMemory<byte> data,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel = default
    ) => Client.CallAsync<PerformRequest, PerformReply>(new(Id, (ulong)Use.Verify, mechanism, key, data, signature), cancel);

    /// <summary>C_WrapKey.</summary>
    public Task<WrapKeyReply> WrapKeyAsync(WireMechanism mechanism, ulong wrappingKey, ulong key, CancellationToken cancel = default) =>
        Client.CallAsync<WrapKeyRequest, WrapKeyReply>(new(Id, mechanism, wrappingKey, key), cancel);

    /// <summary>C_UnwrapKey. Returns the handle.</summary>
    public Task<ulong> UnwrapKeyAsync(
        WireMechanism mechanism,
        ulong unwrappingKey,
        ReadOnlyMemory<byte> wrapped,
        WireAttribute[] template,
        CancellationToken cancel = default
    ) => UnwrapKeyAsync(mechanism, unwrappingKey, wrapped, template, KeyTerms.None, cancel);

    /// <summary>Like the other overload. The key can be shared or need approvals from the moment it exists.</summary>
    public async Task<ulong> UnwrapKeyAsync(
        WireMechanism mechanism,
        ulong unwrappingKey,
        ReadOnlyMemory<byte> wrapped,
        WireAttribute[] template,
        KeyTerms terms,
        CancellationToken cancel = default
    )
    {
        var creation = Client.NextCreationNumber();
        var request = new UnwrapKeyRequest(Id, creation, mechanism, unwrappingKey, wrapped, template, terms.Users, terms.ManageQuorum, terms.UseQuorum);
        return (await Client.CallAsync<UnwrapKeyRequest, UnwrapKeyReply>(request, cancel).InContext()).Handle;
    }

    /// <summary>C_DeriveKey. Returns the handle.</summary>
    public async Task<ulong> DeriveKeyAsync(WireMechanism mechanism, ulong baseKey, WireAttribute[] template, CancellationToken cancel = default) =>
        (
            await Client.CallAsync<DeriveKeyRequest, DeriveKeyReply>(new(Id, Client.NextCreationNumber(), mechanism, baseKey, template), cancel).InContext()
        ).Handle;

    /// <summary>Returns the HSM's statement about a key, signed with the HSM's identity key and the cluster's key.</summary>
    /// <param name="handle">The key's handle.</param>
    /// <param name="nonce">At most 64 bytes, or null.</param>
    public Task<AttestKeyReply> AttestAsync(ulong handle, ReadOnlyMemory<byte>? nonce, CancellationToken cancel = default) =>
        Client.CallAsync<AttestKeyRequest, AttestKeyReply>(new(Id, handle, nonce), cancel);

    /// <summary>Closes the session.</summary>
    public async ValueTask DisposeAsync() => await Client.CallAsync<CloseSessionRequest, CloseSessionReply>(new(Id)).InContext();
}
