using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>A session's login to a cluster. The console keeps the HSM's ticket in memory, but not the password.</summary>
internal sealed class ClusterLogin(HsmClient client, string user, Role role) : IAsyncDisposable
{
    /// <summary>A person needs this permission for a cluster to log in to it, and to stay logged in.</summary>
    public const string Permission = "cloudhsm:ClusterLogin";

    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LeaveWithin = TimeSpan.FromSeconds(2);

    public HsmClient Client => client;

    public string User => user;

    public Role Role { get; set; } = role;

    /// <summary>Whether the user is an admin or an auditor. Both log in as the security officer, and can read all keys and logs.</summary>
    public bool IsOfficer => Role is Role.Admin or Role.Auditor;

    public required string Region { get; init; }

    /// <summary>The calls of the request that began the login. They check the permission while the person sends no request.</summary>
    public required PersonCalls Calls { get; init; }

    public UserType UserType => IsOfficer ? UserType.So : UserType.User;

    /// <summary>The challenge that a user with a second factor must sign. Null when the login is complete.</summary>
    public byte[]? Challenge { get; set; }

    public static async Task<HsmClient> ConnectAsync(Visit visit, ShownCluster cluster)
    {
        visit.RequireClusterAccess();
        var options = await ClusterAccess.AskAsync(visit.Site.Control, cluster.Id, visit.Cancel);
        return new HsmClient(options with { Application = "strongroom-console", Connections = 1, ReachWithin = ReachWithin });
    }

    /// <summary>Returns the session's complete login to a cluster, or null.</summary>
    public static ClusterLogin? Find(Visit visit, string cluster)
    {
        visit.RequireClusterAccess();
        return visit.Session.Clusters.GetValueOrDefault(cluster) is { Challenge: null } login ? login : null;
    }

    /// <summary>Returns the cluster that the request names, and the session's login to it.</summary>
    public static async Task<(ShownCluster Cluster, ClusterLogin Login)> RequireAsync(Visit visit)
    {
        var cluster = await ShownCluster.ReadAsync(visit);
        var login = Find(visit, cluster.Id) ?? throw new RefusedException($"You are not logged in to {cluster.Id}. Log in to it in a new tab, then try again.");
        visit.EventDetails[nameof(User)] = login.User;
        return (cluster, login);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            using var deadline = new CancellationTokenSource(LeaveWithin);
            await client.LogoutAsync(deadline.Token);
        }
        catch (Exception gone) when (gone is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or OperationCanceledException)
        {
            // A failed logout is harmless: only this client has the login's ticket, and it is disposed next.
        }

        await client.DisposeAsync();
    }
}
