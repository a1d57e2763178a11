namespace Strongroom.Client;

public sealed partial class HsmClient
{
    /// <summary>Returns the cluster's id, the HSM's id, state and mode. No login needed.</summary>
    public Task<GetClusterInfoReply> GetClusterInfoAsync(CancellationToken cancel = default) =>
        CallAsync<GetClusterInfoRequest, GetClusterInfoReply>(new(), cancel);

    /// <summary>Sets the first admin's password with the one-time code from the cluster's creation. This activates the cluster.</summary>
    public Task ActivateAsync(ReadOnlyMemory<byte> code, ReadOnlyMemory<byte> password, CancellationToken cancel = default) =>
        CallAsync<ActivateRequest, ActivateReply>(new(code, password), cancel);

    /// <summary>Returns the cluster's settings.</summary>
    public Task<GetSettingsReply> GetSettingsAsync(CancellationToken cancel = default) => CallAsync<GetSettingsRequest, GetSettingsReply>(new(), cancel);

    /// <summary>Changes the setting for PKCS#1 v1.5 decryption. For admins.</summary>
    public Task SetSettingsAsync(bool pkcs1Decryption, CancellationToken cancel = default) =>
        CallAsync<SetSettingsRequest, SetSettingsReply>(new(pkcs1Decryption), cancel);

    /// <summary>Returns all settings by name. Without a login, returns only the public ones.</summary>
    public async Task<IReadOnlyList<WireSetting>> ListSettingsAsync(CancellationToken cancel = default) =>
        (await CallAsync<ListSettingsRequest, ListSettingsReply>(new(), cancel).InContext()).Settings;

    /// <summary>Changes the given settings: all of them or none. For admins.</summary>
    public Task ChangeSettingsAsync(IReadOnlyList<WireSetting> settings, CancellationToken cancel = default) =>
        CallAsync<ChangeSettingsRequest, ChangeSettingsReply>(new([.. settings]), cancel);

    /// <summary>Returns all users, ordered by name. No login needed.</summary>
    public async Task<IReadOnlyList<WireUser>> ListUsersAsync(CancellationToken cancel = default)
    {
        var users = new List<WireUser>();
        while (true)
        {
            var after = users.Count == 0 ? "" : users[^1].Name;
            var page = await CallAsync<ListUsersRequest, ListUsersReply>(new(after), cancel).InContext();
            users.AddRange(page.Users);
            if (!page.More || page.Users.Length == 0)
            {
                return users;
            }
        }
    }

    /// <summary>Creates a user. For admins.</summary>
    public Task CreateUserAsync(string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel = default) =>
        CallAsync<CreateUserRequest, CreateUserReply>(new(name, (ulong)role, password), cancel);

    /// <summary>Deletes a user that owns no keys. For admins.</summary>
    public Task DeleteUserAsync(string name, Role role, CancellationToken cancel = default) =>
        CallAsync<DeleteUserRequest, DeleteUserReply>(new(name, (ulong)role), cancel);

    /// <summary>Deletes a crypto-user and gives its keys and other objects to another one.</summary>
    /// <returns>The number of objects that the new owner received.</returns>
    public async Task<long> DeleteUserAsync(string name, string newOwner, CancellationToken cancel = default) =>
        (long)(await CallAsync<DeleteKeyOwnerRequest, DeleteKeyOwnerReply>(new(name, newOwner), cancel).InContext()).Objects;

    /// <summary>Starts to register a second factor. Its key must sign the returned 32 bytes as a digest.</summary>
    public async Task<ReadOnlyMemory<byte>> BeginMfaRegistrationAsync(string name, Role role, CancellationToken cancel = default) =>
        (await CallAsync<BeginMfaRegistrationRequest, BeginMfaRegistrationReply>(new(name, (ulong)role), cancel).InContext()).Challenge;

    /// <summary>Turns a user's second factor on or off. Allowed for the user and for admins.</summary>
    public async Task ChangeMfaAsync(ChangeMfaRequest change, CancellationToken cancel = default)
    {
        await CallAsync<ChangeMfaRequest, ChangeMfaReply>(change, cancel).InContext();

        // If the caller changed its own second factor, its login continues, but the old ticket is no longer valid.
        await RenewTicketAsync(cancel).InContext();
    }

    /// <summary>Sets a user's password. Allowed for the user and for admins. All logins of the user end.</summary>
    public Task ChangePasswordAsync(string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel = default) =>
        ChangePasswordAsync(name, role, password, withdrawApprovals: false, withdrawMultiFactor: false, cancel);

    /// <summary>Like the other overload, and can also remove the user's registered key for approvals or multi-factor logins.</summary>
    public Task ChangePasswordAsync(
        string name,
        Role role,
        ReadOnlyMemory<byte> password,
        bool withdrawApprovals,
        bool withdrawMultiFactor,
        CancellationToken cancel = default
    ) => CallAsync<ChangePasswordRequest, ChangePasswordReply>(new(name, (ulong)role, password, withdrawApprovals, withdrawMultiFactor), cancel);
}
