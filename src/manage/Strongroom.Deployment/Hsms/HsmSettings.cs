using System.Net;
using System.Text;
using System.Text.Json;

namespace Strongroom.Deployment.Hsms;

/// <summary>The address and the root of trust in an HSM's hsm.json. The HSM reads the file when it starts, so it may still serve at another address.</summary>
internal static class HsmSettings
{
    private const string Address = "address";

    /// <returns>Null if the file does not exist or has no valid address.</returns>
    public static string? ReadAddress(Layout layout, HsmId hsm)
    {
        try
        {
            return IPAddress.TryParse(SavedJson.ReadNode(layout.HsmSettings(hsm))?[Address]?.GetValue<string>(), out var address) ? address.ToString() : null;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return null; // The HSM itself reports what is wrong with the file.
        }
    }

    public static bool HasFipsModule(Layout layout, HsmId hsm)
    {
        try
        {
            return SavedJson.ReadNode(layout.HsmSettings(hsm))?["fips"] is not null;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Replaces the address. Everything else stays, including an administrator's comments.</summary>
    /// <exception cref="DeploymentException">The file can't be read.</exception>
    public static void WriteAddress(Layout layout, HsmId hsm, IPAddress address) => Write(layout, hsm, Address, address.ToString());

    /// <summary>Replaces the name of the root of trust, in the same way as <see cref="WriteAddress"/>.</summary>
    public static void WriteRootOfTrust(Layout layout, HsmId hsm, string name) => Write(layout, hsm, "rootOfTrust", name);

    /// <summary>Replaces the location of the store, in the same way as <see cref="WriteAddress"/>.</summary>
    public static void WriteStore(Layout layout, HsmId hsm, string location) =>
        Write(layout, hsm, "store", JsonEncodedText.Encode(location, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value);

    private static void Write(Layout layout, HsmId hsm, string field, string value)
    {
        var file = layout.HsmSettings(hsm);
        try
        {
            var text = SavedText.ToUtf8(File.ReadAllBytes(file));
            var (start, end) = Find(text, field);
            PrivateFile.Write(file, $"{Encoding.UTF8.GetString(text.AsSpan(0, start))}\"{value}\"{Encoding.UTF8.GetString(text.AsSpan(end))}");
        }
        catch (Exception broken) when (broken is IOException or JsonException)
        {
            throw new DeploymentException($"{file} can't be changed: {broken.Message}", inner: broken);
        }
    }

    // The start and end of the value, including its quotation marks.
    private static (int Start, int End) Find(ReadOnlySpan<byte> text, string field)
    {
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 } && reader.ValueTextEquals(field))
            {
                reader.Read();
                return ((int)reader.TokenStartIndex, (int)reader.BytesConsumed);
            }
        }

        throw new JsonException($"it has no {field}");
    }
}
