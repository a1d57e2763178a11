namespace Strongroom.Deployment.Regions;

/// <summary>A store in a folder, for example on a disk that other machines have mounted too.</summary>
internal sealed class FolderRegionStore(string folder) : IRegionStore
{
    private const string Draft = ".storing";

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<string>>([
            .. Directory.EnumerateFiles(folder).Select(file => Path.GetFileName(file)).Where(name => !name.EndsWith(Draft, StringComparison.Ordinal)),
        ]);

    public async Task PutAsync(string name, string file, CancellationToken cancel)
    {
        var target = Path.Combine(folder, name);
        await DurableCopy.WriteAsync(file, target + Draft, cancel);
        DurableFile.Rename(target + Draft, target);
    }

    public Task GetAsync(string name, string file, CancellationToken cancel) => DurableCopy.WriteAsync(Path.Combine(folder, name), file, cancel);

    public Task DeleteAsync(string name, CancellationToken cancel)
    {
        File.Delete(Path.Combine(folder, name));
        DiskSync.Directory(folder);
        return Task.CompletedTask;
    }

    public void Dispose() { }
}
