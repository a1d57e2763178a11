using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Disk;

/// <summary>For files and folders that may be missing. Lists are then empty, and a text is null.</summary>
internal static class IfPresent
{
    public static string[] ListFiles(string folder, string pattern = "*") => Directory.Exists(folder) ? Directory.GetFiles(folder, pattern) : [];

    public static string[] ListFolders(string folder, string pattern = "*") => Directory.Exists(folder) ? Directory.GetDirectories(folder, pattern) : [];

    public static string? ReadText(string file) => File.Exists(file) ? File.ReadAllText(file) : null;

    /// <summary>Returns null if the file is missing or can't be read.</summary>
    public static string? ReadTextIfReadable(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static string[] ReadLines(string file) => File.Exists(file) ? File.ReadAllLines(file) : [];

    /// <summary>For a file whose content can be built again. Returns null if it is missing, or is not valid.</summary>
    public static T? ReadJsonIfValid<T>(string file, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return File.Exists(file) ? SavedJson.Read(file, type) : null;
        }
        catch (Exception unread) when (unread is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Returns a part of a JSON file. Null if the file is missing, can't be read, or has another structure.</summary>
    public static T? ReadPartIfValid<T>(string file, Func<JsonNode, T?> select)
    {
        try
        {
            return File.Exists(file) && SavedJson.ReadNode(file) is { } content ? select(content) : default;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException or FormatException)
        {
            return default;
        }
    }

    /// <summary>Unlike <see cref="File.Delete"/>, this also succeeds if the file's folder is missing.</summary>
    public static void DeleteFile(string file)
    {
        if (File.Exists(file))
        {
            File.Delete(file);
        }
    }

    public static void DeleteFileDurably(string file)
    {
        if (File.Exists(file))
        {
            File.Delete(file);
            DiskSync.DirectoryOf(file);
        }
    }

    public static void DeleteFolder(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
