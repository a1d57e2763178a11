using System.Text.Json.Nodes;

namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>
/// The public facts in an HSM's root.json, and the other files of its root of trust. Only HSMs that use shares or a TPM, or whose root of trust was changed,
/// have a root.json. Only the HSM verifies it.
/// </summary>
public static class RootOfTrustFiles
{
    /// <summary>Returns the id of the set of shares that opens an HSM, or null if it has none.</summary>
    public static string? ReadShareSetId(string stateDirectory) => ReadString(stateDirectory, file => file["shares"]?["set"]?["id"]);

    /// <summary>Returns the ARN of an HSM's external key, or its URI without the paths. Returns null if it has none.</summary>
    public static string? ExternalKeyOf(string stateDirectory) => ReadString(stateDirectory, file => file["external"]?["key"]?["name"])?.Split('?')[0];

    /// <summary>Returns the share-set.json of an HSM's shares, or null if it has none.</summary>
    internal static string? ReadShareSetJson(string stateDirectory) => ReadAs(stateDirectory, file => file["shares"]?["set"]?.ToJsonString());

    /// <summary>Returns the names of all holders of an HSM's shares and the number that is needed, or null if it has no shares.</summary>
    public static (string[] Holders, int Threshold)? HoldersOf(string stateDirectory) =>
        ReadAs<(string[], int)?>(stateDirectory, file =>
            file["shares"]?["set"] is { } shareSet && shareSet["holders"] is JsonArray holders
                ? ([.. holders.Select(holder => (string?)holder?["name"] ?? "")], (int?)shareSet["threshold"] ?? 0)
                : null
        );

    /// <summary>Returns the PCRs that bind an HSM's key, and whether each is measured. Null without a TPM.</summary>
    public static IReadOnlyDictionary<string, bool>? PcrsOf(string stateDirectory) =>
        ReadAs(stateDirectory, file => file["tpm"]?["pcrs"]?.AsObject().ToDictionary(pcr => pcr.Key, pcr => IsMeasured(pcr.Value)));

    // A PCR without a measurement has the same value in all bytes.
    private static bool IsMeasured(JsonNode? pcr) => Convert.FromBase64String((string?)pcr ?? "").Distinct().Count() > 1;

    /// <summary>Whether an HSM has recorded a key or counter in a TPM that it has not removed yet.</summary>
    public static bool HasTpmLeftovers(string stateDirectory)
    {
        try
        {
            return Directory.EnumerateFiles(stateDirectory, "tpm-entry-*.json").Any();
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false; // The HSM itself reports what is wrong with its directory.
        }
    }

    /// <summary>Whether an HSM was zeroized, so that it never starts again.</summary>
    public static bool IsZeroized(string stateDirectory) => File.Exists(Path.Combine(stateDirectory, "zeroized"));

    /// <summary>Returns the copy of an HSM's root.key that opens the backups of the CloudHSM API, or null if there is none.</summary>
    public static string? FindRootKeyCopy(Layout layout, string hsm) => File.Exists(layout.RootKeyCopy(hsm)) ? layout.RootKeyCopy(hsm) : null;

    /// <summary>Counts an HSM's wrapping keys. A change of the root of trust adds one if it replaces the cluster key.</summary>
    internal static int CountWrappingKeys(string stateDirectory) => Directory.GetFiles(stateDirectory, "wrapping-key*.sealed").Length;

    /// <summary>Returns a public value that changes with each change of an HSM's root of trust. Null if the HSM has no root.json.</summary>
    public static string? VersionOf(string stateDirectory) => ReadString(stateDirectory, file => file["tag"]);

    /// <summary>Returns the name of an HSM's root of trust. Null if the HSM has no root.json.</summary>
    internal static string? NameOf(string stateDirectory) => ReadString(stateDirectory, file => file["rootOfTrust"]);

    /// <summary>Whether a TPM may still have a key or counter of the HSM.</summary>
    internal static bool OccupiesTpm(string stateDirectory) =>
        ReadTpmDevice(stateDirectory) is not null || File.Exists(Path.Combine(stateDirectory, "left-in-tpm.json")) || HasTpmLeftovers(stateDirectory);

    internal static string? ReadTpmDevice(string stateDirectory) => ReadString(stateDirectory, file => file["tpm"]?["device"]);

    internal static string? VariablesFileOf(string stateDirectory) => ReadString(stateDirectory, file => file["external"]?["key"]?["variablesFile"]);

    public static string ResolveSetFile(string path) => Directory.Exists(path) ? Path.Combine(path, "share-set.json") : path;

    /// <summary>Returns the id in a share-set.json, or null if it can't be read. The path can also name its folder.</summary>
    internal static string? ReadSetId(string path) => IfPresent.ReadPartIfValid(ResolveSetFile(path), file => file["id"]?.GetValue<string>());

    /// <summary>Returns the text and the id of a share-set.json. The path can also name its folder.</summary>
    /// <exception cref="RefusalException">The file is not a set of shares.</exception>
    internal static (string Json, string Id) ReadSet(string path)
    {
        var json = IfPresent.ReadPartIfValid(ResolveSetFile(path), file =>
            file["publicKey"] is not null && file["holders"] is JsonArray ? file.ToJsonString() : null
        );
        if (json is null || ReadSetId(path) is not { } id)
        {
            throw new RefusalException($"{ResolveSetFile(path)} can't be read, or is not the share-set.json that `strongroom shares create` wrote.");
        }

        return (json, id);
    }

    /// <summary>Writes the public description of a new share set for <c>strongroom-hsm</c>. Returns its path.</summary>
    internal static string WriteNextSet(Layout layout, string json)
    {
        var file = Path.Combine(layout.Root, "next-share-set.json");
        PrivateFile.Write(file, json);
        return file;
    }

    internal static void ShredRootKey(string stateDirectory) => Array.ForEach(Directory.GetFiles(stateDirectory, "root.*"), PrivateFile.Shred);

    private static string? ReadString(string stateDirectory, Func<JsonNode, JsonNode?> field) =>
        ReadAs(stateDirectory, file => field(file)?.GetValue<string>());

    // Reads a part of root.json. Returns the default if the file is missing or damaged, which the HSM itself reports.
    private static T? ReadAs<T>(string stateDirectory, Func<JsonNode, T?> field) => IfPresent.ReadPartIfValid(Path.Combine(stateDirectory, "root.json"), field);
}
