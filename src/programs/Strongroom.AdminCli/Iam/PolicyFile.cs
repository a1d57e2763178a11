using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Policies;

namespace Strongroom.AdminCli.Iam;

/// <summary>
/// Reads a policy document from a file. Like all JSON files here, it may contain comments and trailing commas. The stored policy
/// contains none, because AWS clients could not read it.
/// </summary>
internal static class PolicyFile
{
    // In bytes. White space and comments do not count towards the length of a policy, so the file can be much longer.
    private const int MaxFileLength = 1 << 20;

    // Letters such as ü are not escaped, because escape sequences would count towards the policy's maximum length.
    private static readonly JsonSerializerOptions UnescapedJson = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, WriteIndented = true };

    /// <summary>Returns the file's text. Comments and trailing commas are removed, if it has any.</summary>
    /// <exception cref="RefusalException">The file does not exist, is too long, is not text, or is not JSON.</exception>
    public static async Task<string> ReadAsync(string file, CancellationToken cancel)
    {
        if (!File.Exists(file))
        {
            throw new RefusalException($"{file} does not exist.");
        }

        if (new FileInfo(file).Length > MaxFileLength)
        {
            throw new RefusalException($"{file} is too long for a policy, which has at most {Policy.MaxDocumentLength} characters.");
        }

        var text = await RepeatedInput.ReadTextAsync(file, cancel);
        try
        {
            var document = SavedJson.ParseNode(text);
            return document is null || IsStrictJson(text) ? text : document.ToJsonString(UnescapedJson);
        }
        catch (JsonException malformed)
        {
            throw new RefusalException($"{file}, {malformed.Message}.", inner: malformed);
        }
    }

    // Whether strict JSON readers, such as those in AWS clients, accept the text too.
    private static bool IsStrictJson(string text)
    {
        try
        {
            JsonNode.Parse(text);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
