using System.Security.Cryptography;

namespace Strongroom.Deployment.Regions;

/// <summary>Reads each file back after storing it, and fails if it differs. A store can confirm an upload and still damage it.</summary>
internal sealed class VerifiedRegionStore(IRegionStore store) : IRegionStore
{
    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) => store.ListAsync(cancel);

    public async Task PutAsync(string name, string file, CancellationToken cancel)
    {
        await store.PutAsync(name, file, cancel);
        var readBack = file + ".read-back";
        try
        {
            await store.GetAsync(name, readBack, cancel);
            if (await HashAsync(file, cancel) != await HashAsync(readBack, cancel))
            {
                throw new IOException($"The copy of {name} was damaged when it was read back.");
            }
        }
        finally
        {
            File.Delete(readBack);
        }
    }

    public Task GetAsync(string name, string file, CancellationToken cancel) => store.GetAsync(name, file, cancel);

    public Task DeleteAsync(string name, CancellationToken cancel) => store.DeleteAsync(name, cancel);

    public void Dispose() => store.Dispose();

    private static async Task<string> HashAsync(string file, CancellationToken cancel)
    {
        await using var content = File.OpenRead(file);
        return Convert.ToHexString(await SHA256.HashDataAsync(content, cancel));
    }
}
