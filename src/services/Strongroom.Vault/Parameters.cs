using System.Globalization;
using Microsoft.AspNetCore.Http;
using Strongroom.Files;

namespace Strongroom.Vault;

/// <summary>Reads the members of a request as Vault does. Its own command line sends numbers and booleans as texts.</summary>
internal static class Parameters
{
    public static string? Text(this JsonObject request, string name) =>
        request[name] switch
        {
            null => null,
            JsonValue value when value.TryGetValue<string>(out var text) => text,
            _ => throw Invalid($"{name} is not a text"),
        };

    public static int? Number(this JsonObject request, string name)
    {
        if (request[name]?.ToString() is not { Length: > 0 } text)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw Invalid($"{name} is not a whole number");
    }

    public static bool Flag(this JsonObject request, string name) =>
        request[name]?.ToString() switch
        {
            null or "" or "0" or "false" => false,
            "1" or "true" => true,
            _ => throw Invalid($"{name} is neither true nor false"),
        };

    /// <summary>Returns the bytes of a member; null if it is absent or empty.</summary>
    public static byte[]? Base64(this JsonObject request, string name)
    {
        try
        {
            return request.Text(name) is { Length: > 0 } text ? TypedBase64.Decode(text) : null;
        }
        catch (FormatException)
        {
            throw Invalid($"failed to base64-decode {name}");
        }
    }

    /// <summary>Whether a member is set: it exists, and is not empty, false or zero.</summary>
    public static bool IsSet(this JsonObject request, string name) => request[name]?.ToString() is not (null or "" or "false" or "0" or "0s");

    public static VaultRefusal Invalid(string message) => new(StatusCodes.Status400BadRequest, message);
}
