using System.Collections.Concurrent;

namespace Strongroom.Deployment.Disk;

/// <summary>Gives a command the same input when it runs again after its approval. A pipe can be read only once.</summary>
public static class RepeatedInput
{
    private static readonly AsyncLocal<ConcurrentDictionary<(string Kind, string File), object>?> Cache = new();

    /// <summary>Caches each file that is read from now on, until the calling async method returns.</summary>
    public static void EnableCache() => Cache.Value ??= new();

    /// <summary>Reads a file. While a cache is active, reads it only once and reuses the result.</summary>
    /// <param name="kind">Part of the cache key, so that different readers of one file get their own results.</param>
    public static T Read<T>(string kind, string file, Func<string, T> read)
        where T : class => Cache.Value is { } cache ? (T)cache.GetOrAdd((kind, file), key => read(key.File)) : read(file);

    public static Task<string> ReadTextAsync(string file, CancellationToken cancel) => Read("text", file, path => SavedText.ReadFileAsync(path, cancel));
}
