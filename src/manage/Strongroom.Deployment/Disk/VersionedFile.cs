using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Disk;

/// <summary>Reads the JSON files that have a format number. Invalid JSON causes a refusal.</summary>
internal static class VersionedFile
{
    public static T? Read<T>(string path, JsonTypeInfo<T> type) => ReadOrRefuse(path, () => SavedJson.Read(path, type));

    public static T? Read<T>(string path, ParsedFile<T> cache)
        where T : class => ReadOrRefuse(path, () => cache.Read(new(path)));

    /// <summary>The refusal for a record that has a newer format, or lacks a member.</summary>
    public static RefusalException Unusable(string path, int? format, int newestFormat) =>
        format > newestFormat ? new($"{path} has format {format}; this version knows {newestFormat}.", Problem.NewerFormat) : new($"{path} is incomplete.");

    public static RefusalException Unreadable(string path, JsonException error) => new($"{path} can't be read: {error.Message}", inner: error);

    private static T ReadOrRefuse<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (JsonException error)
        {
            throw Unreadable(path, error);
        }
    }
}
