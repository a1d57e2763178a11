using Strongroom.Faults;
using Strongroom.Store.Etcd;
using Strongroom.Store.Tests.Etcd;

[assembly: AssemblyFixture(typeof(SharedEtcd))]

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Three members of etcd, shared by all tests that do not damage them. They start with the first such test.</summary>
public sealed class SharedEtcd : IAsyncDisposable
{
    private readonly Lazy<Task<EtcdServers>> _servers = new(() => EtcdServers.StartAsync(3, ["--unsafe-no-fsync", .. RareElections]));

    /// <summary>Options of etcd. With the normal timeouts, a busy machine would cause elections of new leaders, and commits would get no reply.</summary>
    internal static string[] RareElections => ["--heartbeat-interval", "300", "--election-timeout", "3000"];

    internal Task<EtcdServers> Servers => _servers.Value;

    /// <summary>Opens a store whose writers skip the writer before them after <paramref name="maxLockTime"/>.</summary>
    internal static Task<EtcdStore> OpenAsync(string location, TimeSpan maxLockTime) =>
        EtcdStore.OpenAsync(EtcdLocation.Parse(location), new() { MaxLockTime = maxLockTime }, TestContext.Current.CancellationToken);

    /// <summary>Creates a separate store for one test.</summary>
    internal async Task<string> CreateAsync()
    {
        var location = (await Servers).Location($"test-{Guid.NewGuid():n}");
        await CreateAsync(new EtcdStoreKind(), location);
        return location;
    }

    /// <summary>Creates a store. If etcd gives no answer, this checks whether the store exists, and tries again.</summary>
    internal static async Task CreateAsync(EtcdStoreKind kind, string location)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                if (attempt == 1 || !await kind.ExistsAsync(location, TestContext.Current.CancellationToken))
                {
                    await kind.CreateAsync(location, TestContext.Current.CancellationToken);
                }

                return;
            }
            catch (IOException) when (attempt is > 1 and < 20)
            {
                // The earlier attempt has succeeded meanwhile, or etcd still gives no answer.
            }
            catch (StoreAwayException) when (attempt < 20)
            {
                // The members have just started, or the machine is busy.
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_servers.IsValueCreated && _servers.Value.IsCompletedSuccessfully)
        {
            await (await _servers.Value).DisposeAsync();
        }
    }
}
