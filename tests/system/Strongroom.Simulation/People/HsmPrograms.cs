namespace Strongroom.Simulation.People;

/// <summary>Two programs that use the cluster as different crypto users, and a third client that tries passwords.</summary>
internal sealed class HsmPrograms(Site site)
{
    public static readonly string[] Users = ["owner", "partner"];

    private readonly List<HsmClient> _clients = [];

    public HsmSession Owner { get; private set; } = null!;

    public HsmSession Partner { get; private set; } = null!;

    public HsmClient Visitor { get; private set; } = null!;

    /// <summary>With several machines, a client stays with the HSMs of this one, so that the checks reach each machine.</summary>
    public async Task<HsmClientOptions> OptionsAsync() =>
        await site.Clusters.ClientOptionsAsync(site.Cluster, CancellationToken.None) with
        {
            Connections = 1,
            ReachWithin = TimeSpan.FromSeconds(5),
            FollowCluster = !site.HasSharedStores,
        };

    public async Task ConnectAsync()
    {
        if (_clients.Count == 0)
        {
            var options = await OptionsAsync();
            _clients.AddRange(new(options), new(options), new(options));
            try
            {
                (Owner, Partner, Visitor) = (await OpenAsync(0), await OpenAsync(1), _clients[2]);
            }
            catch
            {
                // A program that can't log in ends.
                await DisconnectAsync();
                throw;
            }
        }

        async Task<HsmSession> OpenAsync(int user)
        {
            await _clients[user].LoginAsync(UserType.User, Users[user], Admins.Password);
            return await _clients[user].OpenSessionAsync(readWrite: true);
        }
    }

    /// <summary>After the end of a login, a search would just find no keys.</summary>
    public Task RequireLoginsAsync() =>
        Task.WhenAll(_clients.Take(Users.Length).Select(client => client.CallAsync<RenewTicketRequest, RenewTicketReply>(new())));

    public async Task DisconnectAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        _clients.Clear();
    }
}
