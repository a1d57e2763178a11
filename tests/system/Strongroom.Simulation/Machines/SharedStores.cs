using System.Collections.Concurrent;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Store;
using Strongroom.Store.Sqlite;

namespace Strongroom.Simulation.Machines;

/// <summary>
/// Takes etcd's place for several machines in one process. Each store is a SQLite database on the simulated disk, so crashes and old copies include it.
/// </summary>
/// <param name="etcd">Certificates that the programs can read. Nothing listens at the address.</param>
internal sealed class SharedStores(EtcdAccess etcd) : IStoreKind
{
    private readonly SqliteStoreKind _files = new();
    private readonly ConcurrentDictionary<string, Host> _hostsByKey = [];

    /// <summary>Gives a machine its own key file. The file's name in a location shows which machine connects.</summary>
    public EtcdAccess AccessOf(Host host)
    {
        var key = $"{etcd.Key}.{host.Name}";
        File.Copy(etcd.Key, key, overwrite: true);
        _hostsByKey[key] = host;
        return etcd with { Key = key };
    }

    /// <summary>Does what <c>etcdctl del --prefix NAME/</c> does.</summary>
    public static void Delete(string name) => Array.ForEach(Directory.GetFiles(EtcdServer.Data, $"{name}.db*"), File.Delete);

    public bool Takes(string location) => true;

    public string? Folder(string location) => null;

    public string Removal(string location) => _files.Removal(FileOf(location));

    public ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) => _files.ExistsAsync(Reach(location), cancel);

    public ValueTask CreateAsync(string location, CancellationToken cancel) => _files.CreateAsync(Reach(location), cancel);

    public async ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) =>
        new StoreLink(await _files.OpenAsync(Reach(location), cancel), HostOf(location));

    private static string FileOf(string location) => Path.Combine(EtcdServer.Data, $"{Path.GetFileName(location.Split('?')[0])}.db");

    private Host HostOf(string location) => _hostsByKey[EtcdAccess.Parse(location)!.Key];

    private string Reach(string location) => StoreLink.Reach(HostOf(location), FileOf(location));
}
