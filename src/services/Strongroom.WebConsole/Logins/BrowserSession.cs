using System.Collections.Concurrent;
using System.Security.Cryptography;
using Strongroom.WebConsole.Clusters;

namespace Strongroom.WebConsole.Logins;

/// <summary>A browser's login. Requests of several tabs use it at the same time, so each field is replaced as a whole.</summary>
/// <param name="method">How the person logged in, for the trail.</param>
/// <param name="life">The session ends after this time, even if it is used.</param>
internal sealed class BrowserSession(Person person, string method, DateTimeOffset began, TimeSpan life)
{
    public const string ByAddress = "one-time address";
    public const string ByPassword = "password and TOTP";
    public const string ByProvider = "OpenID Connect";

    private Html? _message;
    private volatile string? _chosenRegion;

    public Person Person => person;

    public string Method => method;

    public DateTimeOffset Began => began;

    public TimeSpan Lifetime => life;

    /// <summary>Names the session in lists. It is not a secret.</summary>
    public string Id { get; } = RandomNumberGenerator.GetHexString(16, lowercase: true);

    /// <summary>The browser's IP address at the login.</summary>
    public string Client { get; init; } = "";

    /// <summary>After a company login, the roles of all of the person's groups, each with the time at which its session would end.</summary>
    public (Person Person, DateTimeOffset End)[] Roles { get; set; } = [];

    /// <summary>The region of addresses that name none.</summary>
    public required string Region
    {
        get => _chosenRegion ?? field;
        init;
    }

    public bool HasChangedRegion => _chosenRegion is not null;

    public byte[] NewTotpKey { get; set; } = Totp.NewKey();

    /// <summary>The logins to clusters, by cluster id.</summary>
    public ConcurrentDictionary<string, ClusterLogin> Clusters { get; } = new();

    public void ChangeRegion(string region) => _chosenRegion = region;

    public void SetMessage(Html message) => _message = message;

    public Html? TakeMessage() => Interlocked.Exchange(ref _message, null);

    public async Task LogOutOfClusterAsync(string cluster)
    {
        if (Clusters.TryRemove(cluster, out var login))
        {
            await login.DisposeAsync();
        }
    }
}
