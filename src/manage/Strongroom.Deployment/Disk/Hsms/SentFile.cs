using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>
/// A file that people copy from one machine to another. It is not secret, but nobody may replace it on the way, because another application would bring the
/// cluster's keys to another HSM. So a person who gives this file to a command must also give its SHA-256, as the machine that wrote the file has shown it.
/// </summary>
internal static class SentFile
{
    private const long MaxFileLength = 1 << 20;

    /// <returns>The SHA-256 of the file in hex, as sha256sum prints it.</returns>
    public static string Write<T>(string path, T content, JsonTypeInfo<T> type)
    {
        PrivateFile.Write(path, Serialize(content, type), PrivateFile.Everyone);
        return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(path)));
    }

    public static string Serialize<T>(T content, JsonTypeInfo<T> type) => JsonSerializer.Serialize(content, type) + "\n";

    /// <exception cref="RefusalException">The file is not the one that was written, or has another kind of content.</exception>
    public static T Read<T>(string path, string sha256, JsonTypeInfo<T> type)
        where T : class
    {
        if (!File.Exists(path) || new FileInfo(path).Length > MaxFileLength)
        {
            throw new RefusalException(File.Exists(path) ? $"{path} is too large to be the file that the other machine wrote." : $"There is no file {path}.");
        }

        var bytes = SavedText.ReadBytes(path);
        if (!string.Equals(Convert.ToHexStringLower(SHA256.HashData(bytes)), sha256.Trim(), StringComparison.OrdinalIgnoreCase))
        {
            throw new RefusalException($"{path} is not the file that was written on the other machine: it has another SHA-256.", Problem.WrongFile);
        }

        return Parse(bytes, path, type);
    }

    /// <summary>Parses JSON from another machine. The caller must have checked its hash, or trust the channel.</summary>
    /// <param name="source">Names the content in a refusal.</param>
    public static T Parse<T>(byte[] bytes, string source, JsonTypeInfo<T> type)
        where T : class
    {
        if (bytes.Length > MaxFileLength)
        {
            throw new RefusalException($"{source} is too large to be the file that the other machine wrote.");
        }

        try
        {
            return JsonSerializer.Deserialize(bytes, type) ?? throw new JsonException("it is empty");
        }
        catch (JsonException broken)
        {
            throw new RefusalException($"{source} is of another kind, or of another version of strongroom: {broken.Message}", inner: broken);
        }
    }
}
