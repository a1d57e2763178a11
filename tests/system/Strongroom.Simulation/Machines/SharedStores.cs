using System.Collections.Concurrent;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Store.Sqlite;
using Strongroom.Tests;

namespace Strongroom.Simulation.Machines;

/// <summary>
/// Takes etcd's place for several machines in one process. Each store is a SQLite database on the simulated disk, so crashes and old copies include it.
/// </summary>
internal sealed class SharedStores : IStoreKind
{
    private readonly SqliteStoreKind _files = new();
    private readonly ConcurrentDictionary<string, Host> _hostsByName = [];

    /// <summary>From now on, the stores in etcd are these, and <see cref="SimulatedEtcd"/> answers for the members.</summary>
    /// <param name="scripts">The folder with the scripts that replace etcd's programs.</param>
    public static SharedStores ReplaceEtcd(string scripts)
    {
        var stores = new SharedStores();
        SystemPrograms.SearchPath = $"{scripts}:{SystemPrograms.SearchPath}";
        MemberView.Simulated = new SimulatedEtcd { IsCutOff = stores.IsCutOff };
        EtcdStoreKind.Simulated = stores;
        return stores;
    }

    public void Add(Host host) => _hostsByName[host.Name] = host;

    /// <summary>Does what <c>etcdctl del --prefix NAME/</c> does.</summary>
    public static void Delete(string name) => Array.ForEach(Directory.GetFiles(EtcdServer.Data, $"{name}.db*"), File.Delete);

    public bool Handles(string location) => true;

    public string? Folder(string location) => null;

    public string DescribeRemoval(string location) => _files.DescribeRemoval(FileOf(location));

    public ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) => _files.ExistsAsync(Reach(location), cancel);

    public ValueTask CreateAsync(string location, CancellationToken cancel) => _files.CreateAsync(Reach(location), cancel);

    public async ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) =>
        new StoreLink(await _files.OpenAsync(Reach(location), cancel), HostOf(location));

    private static string FileOf(string location) => Path.Combine(EtcdServer.Data, $"{Path.GetFileName(location.Split('?')[0])}.db");

    private bool IsCutOff(string address) => _hostsByName.Any(host => host.Value.IsCutOff && $"{host.Value.Address}" == address);

    // A location names a key file in the folder of the machine that connects.
    private Host HostOf(string location) => _hostsByName[Path.GetRelativePath(Disk.Root, EtcdAccess.Parse(location)!.Key).Split('/')[0]];

    private string Reach(string location) => StoreLink.Reach(HostOf(location), FileOf(location));
}
