using System.Diagnostics;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Disk;

/// <summary>Remembers the content of a file that the servers' loops read many times a second. Thread-safe.</summary>
/// <typeparam name="T">Callers must not change it.</typeparam>
internal sealed class ParsedFile<T>(JsonTypeInfo<T> type)
    where T : class
{
    // Two writes in quick succession can have the same date. So only content that was read well after a date first appeared is reused.
    private static readonly TimeSpan SettlesWithin = TimeSpan.FromSeconds(2);

    private volatile Cached? _cached;

    /// <summary>Parses the file, or returns the cached content if date, size and mode are unchanged.</summary>
    public T? Read(FileInfo file)
    {
        var stamp = (file.FullName, file.LastWriteTimeUtc, file.Length, file.UnixFileMode);
        var cached = _cached is { } last && last.Stamp == stamp ? last : new(stamp, Stopwatch.GetTimestamp(), Content: null);
        if (cached.Content is { } cachedContent)
        {
            return cachedContent;
        }

        // The content is cached only after the stamp has stayed the same for a while (see SettlesWithin).
        // Links are never cached, because their date does not change with their target.
        var isSettled = Stopwatch.GetElapsedTime(cached.Since) > SettlesWithin && file.LinkTarget is null;
        var content = SavedJson.Read(file.FullName, type);
        _cached = cached with { Content = isSettled ? content : null };
        return content;
    }

    private sealed record Cached((string, DateTime, long, UnixFileMode) Stamp, long Since, T? Content);
}
