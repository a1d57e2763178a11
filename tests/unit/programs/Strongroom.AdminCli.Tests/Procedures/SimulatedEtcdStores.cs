using Strongroom.Store;
using Strongroom.Store.Etcd;
using Strongroom.Store.Sqlite;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>
/// Keeps the stores of each <see cref="SimulatedEtcd"/> in SQLite files, which all its machines share. Opening a store needs a running member. An open
/// store keeps working, even without a majority.
/// </summary>
internal sealed class SimulatedEtcdStores(SimulatedEtcd etcd) : IStoreKind
{
    private readonly SqliteStoreKind _files = new();

    public bool Handles(string location) => true;

    public string? Folder(string location) => null;

    public string DescribeRemoval(string location) => $"rm {EtcdLocation.Parse(location).Name}.db";

    public async ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) =>
        await _files.ExistsAsync(await FindFileAsync(location, cancel), cancel);

    public async ValueTask CreateAsync(string location, CancellationToken cancel) => await _files.CreateAsync(await FindFileAsync(location, cancel), cancel);

    public async ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) =>
        await _files.OpenAsync(await FindFileAsync(location, cancel), cancel);

    // The real client also waits for a member that is starting.
    private async Task<string> FindFileAsync(string location, CancellationToken cancel)
    {
        var parsed = EtcdLocation.Parse(location);
        var folder = await Waiting.ForAsync(() => Task.Run(FindFolder, cancel), found => found is not null, _ => $"no member of {parsed} runs");
        return Path.Combine(Directory.CreateDirectory(folder!).FullName, $"{parsed.Name}.db");

        string? FindFolder() => parsed.Members.Select(etcd.FindStoreFolder).FirstOrDefault(found => found is not null);
    }
}
