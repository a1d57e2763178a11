namespace Strongroom.Store.Tests;

/// <summary>A temporary directory that is deleted after the test, or an existing one that is kept.</summary>
internal sealed class TestFolder(string? existing = null) : IDisposable
{
    public string Path { get; } = existing ?? Directory.CreateTempSubdirectory("strongroom-store-").FullName;

    public string File(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose()
    {
        if (existing is null)
        {
            Directory.Delete(Path, recursive: true);
        }
    }
}
