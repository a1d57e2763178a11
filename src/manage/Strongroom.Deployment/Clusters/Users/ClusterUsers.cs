using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Users;

/// <summary>Manages the users of one cluster, with the permissions of the user who is logged in.</summary>
/// <param name="client">A client that is logged in. It is disposed together with this object.</param>
public sealed class ClusterUsers(HsmClient client) : IAsyncDisposable
{
    /// <summary>Works without a login. Then only <see cref="ListAsync"/> is possible.</summary>
    public static async Task<ClusterUsers> ConnectAnonymouslyAsync(ClusterControl clusters, DeployedCluster cluster, CancellationToken cancel) =>
        new(await clusters.ConnectAsync(cluster, cancel));

    /// <summary>The approvals of other admins for one change of users.</summary>
    public AdminApprovals Approvals => new(client, QuorumService.User);

    public async Task<UserDescription[]> ListAsync(CancellationToken cancel) =>
        [.. (await client.ListUsersAsync(cancel)).Select(user => new UserDescription(user.Name, RoleName.Of((Role)user.Role), user.Locked))];

    public Task CreateAsync(string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        client.CreateUserAsync(name, role, password, cancel);

    public Task DeleteAsync(string name, Role role, CancellationToken cancel) => client.DeleteUserAsync(name, role, cancel);

    /// <summary>Deletes a crypto-user, and gives its keys and other objects to another crypto-user.</summary>
    /// <returns>How many objects the new owner has received.</returns>
    public Task<long> DeleteAsync(string name, string newOwner, CancellationToken cancel) => client.DeleteUserAsync(name, newOwner, cancel);

    /// <inheritdoc cref="KeyInheritance.FindConflictAsync"/>
    public Task<string?> FindConflictAsync(string name, string newOwner, CancellationToken cancel) =>
        KeyInheritance.FindConflictAsync(client, name, newOwner, cancel);

    public Task ChangePasswordAsync(string name, Role role, ReadOnlyMemory<byte> password, CancellationToken cancel) =>
        client.ChangePasswordAsync(name, role, password, cancel);

    public ValueTask DisposeAsync() => client.DisposeAsync();
}
