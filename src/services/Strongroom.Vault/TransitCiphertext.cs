using System.Globalization;
using Strongroom.Files;

namespace Strongroom.Vault;

/// <summary>A ciphertext as Vault's clients have it: vault:v, the version of the key, a colon, and the bytes in base64.</summary>
/// <param name="OfKms">the ciphertext of the KMS: the value itself, or the data key of <paramref name="Value"/></param>
/// <param name="Value">null if the KMS has encrypted the value directly</param>
internal sealed record TransitCiphertext(int Version, byte[] OfKms, SealedValue? Value)
{
    private const string Prefix = "vault:v";

    /// <exception cref="VaultRefusal">The request has no ciphertext of this engine.</exception>
    public static TransitCiphertext Read(JsonObject item)
    {
        if (item.Text("ciphertext") is not { } given || !given.StartsWith(Prefix, StringComparison.Ordinal))
        {
            throw Parameters.Invalid("invalid ciphertext: no prefix");
        }

        var text = given.AsSpan(Prefix.Length);
        var colon = text.IndexOf(':');
        if (colon < 0 || !int.TryParse(text[..colon], NumberStyles.None, CultureInfo.InvariantCulture, out var version))
        {
            throw Parameters.Invalid("invalid ciphertext: version number could not be decoded");
        }

        byte[] bytes;
        try
        {
            bytes = TypedBase64.Decode(text[(colon + 1)..].ToString());
        }
        catch (FormatException)
        {
            throw Parameters.Invalid("invalid ciphertext: could not decode base64");
        }

        var value = SealedValue.Read(bytes);
        return new TransitCiphertext(version, value?.Key ?? bytes, value);
    }

    public JsonObject ToAnswer()
    {
        var bytes = Value is null ? OfKms : (Value with { Key = OfKms }).Write();
        return new() { ["ciphertext"] = $"{Prefix}{Version}:{Convert.ToBase64String(bytes)}", ["key_version"] = Version };
    }
}
