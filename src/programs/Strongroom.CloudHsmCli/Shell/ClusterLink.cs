using System.Reflection;
using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Logins;

namespace Strongroom.CloudHsmCli.Shell;

/// <summary>The connection to a cluster, with its login and its session. Each is created when it is first needed.</summary>
internal sealed class ClusterLink(ClusterConfiguration configuration) : IAsyncDisposable
{
    // An HSM that does not answer within this time counts as down. The limit is short because a person or a script is waiting.
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(5);

    private HsmSession? _session;

    public ClusterConfiguration Configuration { get; } = configuration;

    public HsmClient Client { get; } = new(BuildClientOptions(configuration, configuration.Hsms));

    public Identity? Login { get; private set; }

    /// <summary>Creates a client that connects to only one of the cluster's HSMs.</summary>
    /// <param name="reachWithin">The time limit for connecting. Null: the same as for the cluster.</param>
    public HsmClient CreateClientFor(HostAndPort hsm, TimeSpan? reachWithin = null) =>
        new(BuildClientOptions(Configuration, [hsm]) with { FollowCluster = false, ReachWithin = reachWithin ?? ReachWithin });

    /// <summary>Returns the read-write session in which this program manages keys.</summary>
    public async Task<HsmSession> SessionAsync(CancellationToken cancel) => _session ??= await Client.OpenSessionAsync(readWrite: true, cancel);

    public async Task LogInAsync(Credentials credentials, CancellationToken cancel)
    {
        await Client.LoginAsync(credentials.Identity.UserType, credentials.Identity.Name, credentials.Password, cancel);
        Login = credentials.Identity;
    }

    public async Task LogInAsync(Credentials credentials, ReadOnlyMemory<byte> challenge, ReadOnlyMemory<byte> signature, CancellationToken cancel)
    {
        await Client.LoginWithMfaAsync(credentials.Identity.UserType, credentials.Identity.Name, credentials.Password, challenge, signature, cancel);
        Login = credentials.Identity;
    }

    public async Task LogOutAsync(CancellationToken cancel)
    {
        Login = null;
        _session = null;
        await Client.LogoutAsync(cancel);
    }

    // Closing the connection also ends the session and the login.
    public ValueTask DisposeAsync() => Client.DisposeAsync();

    private static HsmClientOptions BuildClientOptions(ClusterConfiguration cluster, IReadOnlyList<HostAndPort> hsms) =>
        new()
        {
            ClusterId = cluster.ClusterId,
            Hsms = HostAndPort.ResolveAny(hsms),
            Zone = cluster.Zone,
            Trust = cluster.LoadTrust(),
            ClientCertificate = cluster.LoadClientCertificate(),
            Application = $"cloudhsm-cli/{Assembly.GetExecutingAssembly().GetName().Version?.ToString(3)}",
            ReachWithin = ReachWithin,
            TriesAgain = cluster.TriesAgain,
        };
}
