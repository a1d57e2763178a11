namespace Strongroom.Tests;

/// <summary>A directory of its own for a test, removed with all that is in it.</summary>
public sealed class TemporaryDirectory : IDisposable
{
    public TemporaryDirectory() => Path = Directory.CreateTempSubdirectory("strongroom-").FullName;

    private TemporaryDirectory(string parent) => Path = Directory.CreateDirectory($"{parent}/strongroom-{Guid.NewGuid():N}").FullName;

    public string Path { get; }

    public string this[string name] => System.IO.Path.Combine(Path, name);

    /// <summary>For a program that a test deletes while it runs. TMPDIR may be in /dev/shm, whose files the product takes for shared memory.</summary>
    public static TemporaryDirectory ForPrograms() => new(parent: "/tmp");

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
