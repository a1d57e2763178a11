namespace Strongroom.Store.Sqlite;

/// <summary>Stores in SQLite databases. The location is the path of the database file.</summary>
public sealed class SqliteStoreKind : IStoreKind
{
    public bool Handles(string location) => !location.Contains("://", StringComparison.Ordinal);

    public ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) => ValueTask.FromResult(File.Exists(location));

    public string? Folder(string location) => Path.GetDirectoryName(Path.GetFullPath(location));

    public string DescribeRemoval(string location) => $"rm {location}*";

    public ValueTask CreateAsync(string location, CancellationToken cancel)
    {
        Directory.CreateDirectory(Folder(location)!);
        SqliteStore.Create(location);
        return ValueTask.CompletedTask;
    }

    public async ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) =>
        await SqliteStore.OpenAsync(location, new SqliteStoreOptions(), cancel);
}
