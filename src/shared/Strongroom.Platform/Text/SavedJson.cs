using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Files;

/// <summary>
/// Reads JSON files that people have written, in any encoding of <see cref="SavedText"/>, with comments and trailing commas. A repeated
/// member is refused. Errors are <see cref="JsonException"/>s that name line and member in words that the users of the file know.
/// So callers can show these messages.
/// </summary>
public static class SavedJson
{
    // Far more than people write, because a deployment's own lists are also read here.
    private const int MaxMiB = 64;

    private static readonly JsonDocumentOptions NodeOptions = new()
    {
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
        MaxDepth = 64,
    };

    // The generated contexts have fixed options. These are the same options with changes for files that people write.
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonSerializerOptions> OptionsForFiles = [];

    /// <summary>Reads a file.</summary>
    /// <returns>null if the content of the file is <c>null</c></returns>
    /// <exception cref="JsonException">The content does not fit the type, or is not valid text. The message says where and
    /// why.</exception>
    /// <exception cref="IOException">The file can't be read, or has more than 64 MiB.</exception>
    public static T? Read<T>(string path, JsonTypeInfo<T> type) => Parse(ReadText(path), type);

    /// <summary>Parses the text of a file.</summary>
    /// <inheritdoc cref="Read"/>
    public static T? Parse<T>(string text, JsonTypeInfo<T> type)
    {
        ArgumentNullException.ThrowIfNull(type);
        var options = OptionsForFiles.GetValue(type.Options, given => new(given)
            {
                AllowDuplicateProperties = false,
                AllowTrailingCommas = true,
                ReadCommentHandling = JsonCommentHandling.Skip,
            });
        try
        {
            return JsonSerializer.Deserialize(text, options.GetTypeInfo<T>());
        }
        catch (JsonException error)
        {
            throw JsonFault.Explain(error, text);
        }
    }

    /// <summary>Reads a file without a fixed structure.</summary>
    /// <inheritdoc cref="Read"/>
    public static JsonNode? ReadNode(string path) => ParseNode(ReadText(path));

    /// <summary>Parses the text of a file without a fixed structure.</summary>
    /// <inheritdoc cref="Read"/>
    public static JsonNode? ParseNode(string text)
    {
        try
        {
            return JsonNode.Parse(text, documentOptions: NodeOptions);
        }
        catch (JsonException error)
        {
            throw JsonFault.Explain(error, text);
        }
    }

    // The message omits the file's name, which callers add.
    private static string ReadText(string path)
    {
        var saved = SavedText.ReadBytes(path, MaxMiB);
        return SavedText.FaultOf(saved) is { } fault ? throw new JsonException(fault) : SavedText.Decode(saved);
    }
}
