using System.Net;
using System.Text.Json;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>The members of an HSM's hsm.json that commands change. The HSM reads the file when it starts, so it may still serve at another address.</summary>
internal static class HsmSettings
{
    private const string Address = "address";

    /// <returns>Null if the file does not exist or has no valid address. The HSM itself reports that.</returns>
    public static string? ReadAddress(Layout layout, HsmId hsm)
    {
        var text = IfPresent.ReadPartIfValid(layout.HsmSettings(hsm), settings => settings[Address]?.GetValue<string>());
        return IPAddress.TryParse(text, out var address) ? address.ToString() : null;
    }

    /// <summary>Adds or replaces the FIPS provider, in the same way as <see cref="WriteAddress"/>.</summary>
    public static void WriteFips(Layout layout, HsmId hsm, FipsFiles fips) => WriteJson(layout, hsm, "fips", fips.ToJson().ToJsonString(), mayAdd: true);

    /// <summary>Replaces the address. Everything else stays, including an administrator's comments.</summary>
    /// <exception cref="RefusalException">The file can't be read.</exception>
    public static void WriteAddress(Layout layout, HsmId hsm, IPAddress address) => Write(layout, hsm, Address, address.ToString());

    /// <summary>Replaces the name of the root of trust, in the same way as <see cref="WriteAddress"/>.</summary>
    public static void WriteRootOfTrust(Layout layout, HsmId hsm, string name) => Write(layout, hsm, "rootOfTrust", name);

    /// <summary>Replaces the location of the store, in the same way as <see cref="WriteAddress"/>.</summary>
    public static void WriteStore(Layout layout, HsmId hsm, string location) =>
        Write(layout, hsm, "store", JsonEncodedText.Encode(location, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value);

    private static void Write(Layout layout, HsmId hsm, string field, string value) => WriteJson(layout, hsm, field, $"\"{value}\"", mayAdd: false);

    private static void WriteJson(Layout layout, HsmId hsm, string field, string json, bool mayAdd)
    {
        var file = layout.HsmSettings(hsm);
        try
        {
            SettingFile.WriteMemberJson(file, field, json, mayAdd);
        }
        catch (Exception broken) when (broken is IOException or JsonException)
        {
            throw new RefusalException($"{file} can't be changed: {broken.Message}", inner: broken);
        }
    }
}
