using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Files;

/// <summary>
/// The address at which an HSM of a cluster serves. Each HSM keeps the list in its state directory, so that programs on its machine can find the cluster's
/// other HSMs while it is sealed or stopped.
/// </summary>
/// <param name="Hsm">hsm-…</param>
/// <param name="Address">IP address</param>
/// <param name="Port">the port for applications</param>
public sealed record HsmPlace(string Hsm, string Address, int Port, string Zone)
{
    /// <summary>An HSM that starts with this file in its state directory gives up all other HSMs, as soon as admins accept its store.</summary>
    public const string RecoveryFileName = "recovered";

    private const string FileName = "members.json";

    /// <summary>Reads the list in an HSM's state directory.</summary>
    /// <returns>empty if it is missing or damaged: the HSM writes it again</returns>
    public static HsmPlace[] Read(string state)
    {
        var file = Path.Combine(state, FileName);
        try
        {
            return File.Exists(file) ? SavedJson.Read(file, HsmPlaceJson.Default.HsmPlaceArray) ?? [] : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    /// <summary>Writes the list if it has changed.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Keep(string state, HsmPlace[] places)
    {
        if (!Read(state).SequenceEqual(places))
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(places, HsmPlaceJson.Default.HsmPlaceArray);
            DurableFile.Replace(Path.Combine(state, FileName), json, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(HsmPlace[]))]
internal sealed partial class HsmPlaceJson : JsonSerializerContext;
