using Strongroom.Client;
using Strongroom.Client.Keys;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Client;

/// <summary>A cluster that the tests of a class share. Each test has its own user.</summary>
public sealed class TwoHsms : IAsyncLifetime
{
    public const string Password = "userpassword";

    internal TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await TestCluster.StartAsync(2);

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    internal async Task<string> AddUserAsync()
    {
        var user = $"user{Guid.NewGuid():N}"[..20];
        await AsAdminAsync(admin => admin.CreateUserAsync(user, Role.CryptoUser, TestCluster.UserPassword));
        return user;
    }

    internal async Task AsAdminAsync(Func<HsmClient, Task> operation)
    {
        await using var admin = await Cluster.AdminAsync(Cluster.Nodes[0]);
        await operation(admin);
    }

    /// <summary>Returns a key store that uses only one HSM.</summary>
    internal Task<HsmKeyStore> OpenAsync(string user, int hsm = 0) => HsmKeyStore.OpenAsync(Cluster.Options(Cluster.Nodes[hsm]), user, Password);

    internal async Task<HsmSession> OpenSessionAsync(string user)
    {
        var client = Cluster.Client(Cluster.Nodes[0]);
        await client.LoginAsync(UserType.User, user, TestCluster.UserPassword);
        return await client.OpenSessionAsync(readWrite: true);
    }
}
