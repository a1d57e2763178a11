using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Processes;
using Strongroom.Store.Trust;

namespace Strongroom.Deployment.Hsms;

/// <summary>
/// The names of the roots of trust, and the public facts in an HSM's root.json. Only HSMs that use shares or a TPM, or whose root of trust was
/// changed, have that file. Only the HSM verifies it.
/// </summary>
public static class RootsOfTrust
{
    public const string InFile = "file";
    public const string Passphrase = "passphrase";
    public const string Shares = "shares";
    public const string Tpm = "tpm2";
    public const string TpmAndPassphrase = "tpm2+passphrase";

    /// <summary>An HSM has this counter while it must still replace the cluster key after a change of its root of trust.</summary>
    internal const string UnfinishedChange = "strongroom_former_root_opens_store";

    public static IReadOnlyList<string> All { get; } = [.. Enum.GetValues<RootOfTrustKind>().Select(RootOfTrustKinds.Name)];

    /// <summary>Whether a key in a device or in another KMS unseals the HSM.</summary>
    public static bool IsExternal(string? name) => RootOfTrustKinds.Find(name)?.HasExternalKey() == true;

    public static bool HasPassphrase(string name) => name is Passphrase or TpmAndPassphrase;

    /// <summary>Whether a person must unseal the HSM after every start.</summary>
    public static bool NeedsPerson(string name) => name is not (InFile or Tpm) && !IsExternal(name);

    /// <summary>Whether an HSM that reports the state Sealed will continue without a person.</summary>
    /// <param name="name">The HSM's root of trust.</param>
    /// <param name="cause">The reason that the HSM gives for being sealed.</param>
    public static bool IsStarting(string name, string cause) =>
        name == InFile || (!NeedsPerson(name) && cause?.Contains("recovery shares", StringComparison.Ordinal) != true);

    /// <summary>Whether an HSM's counters show that recovery shares opened it, or that its TPM has failed since.</summary>
    public static bool IsTpmUnused(IReadOnlyDictionary<string, ulong> counters) => counters.GetValueOrDefault("strongroom_tpm_unused") != 0;

    /// <summary>Returns the id of the set of shares that opens an HSM, or null if it has none.</summary>
    public static string? SetOf(string stateDirectory) => Read(stateDirectory, file => file["shares"]?["set"]?["id"]);

    /// <summary>Returns the ARN of an HSM's external key, or its URI without the paths. Returns null if it has none.</summary>
    public static string? ExternalKeyOf(string stateDirectory) => Read(stateDirectory, file => file["external"]?["key"]?["name"])?.Split('?')[0];

    /// <summary>Returns the share-set.json of an HSM's shares, or null if it has none.</summary>
    internal static string? SetFileOf(string stateDirectory) => ReadAs(stateDirectory, file => file["shares"]?["set"]?.ToJsonString());

    /// <summary>Returns the names of all holders of an HSM's shares and the number that is needed, or null if it has no shares.</summary>
    public static (string[] Holders, int Threshold)? HoldersOf(string stateDirectory) =>
        ReadAs(stateDirectory, file =>
            file["shares"]?["set"] is { } set && set["holders"] is JsonArray holders
                ? Tuple.Create(holders.Select(holder => (string?)holder?["name"] ?? "").ToArray(), (int?)set["threshold"] ?? 0)
                : null
        )
            ?.ToValueTuple();

    /// <summary>
    /// Returns the PCRs to which an HSM's key is bound, and for each whether the machine has measured anything into it. Returns null if the HSM
    /// uses no TPM.
    /// </summary>
    public static IReadOnlyDictionary<string, bool>? PcrsOf(string stateDirectory) =>
        ReadAs(stateDirectory, file =>
            file["tpm"]?["pcrs"]?.AsObject().ToDictionary(pcr => pcr.Key, pcr => Convert.FromBase64String((string?)pcr.Value ?? "").Distinct().Count() > 1)
        );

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

    /// <summary>Writes an HSM's present root of trust into strongroom.json and hsm.json. The caller must have the deployment's turn.</summary>
    public static void Follow(Layout layout, HsmRecord hsm)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ArgumentNullException.ThrowIfNull(hsm);
        var id = hsm.Id;
        if (Read(layout.Hsm(id), file => file["rootOfTrust"]) is { } name && All.Contains(name))
        {
            HsmSettings.WriteRootOfTrust(layout, id, name);
            DeploymentFile.Change(layout, deployment =>
                deployment with
                {
                    Hsms = [.. deployment.Hsms.Select(known => known.Hsm == hsm.Hsm ? known with { RootOfTrust = name } : known)],
                }
            );
        }
    }

    /// <summary>Returns the copy of an HSM's root.key that opens the backups of the CloudHSM API, or null if there is none.</summary>
    public static string? FindRootKeyCopy(Layout layout, string hsm) => File.Exists(layout.RootKeyCopy(hsm)) ? layout.RootKeyCopy(hsm) : null;

    /// <summary>The number grows with each change of the root of trust that also replaces the cluster key.</summary>
    internal static int CountWrappingKeys(string stateDirectory) => Directory.GetFiles(stateDirectory, "wrapping-key*.sealed").Length;

    /// <summary>Returns a public value that changes with each change of an HSM's root of trust. Null if the HSM has no root.json.</summary>
    internal static string? VersionOf(string stateDirectory) => Read(stateDirectory, file => file["tag"]);

    /// <summary>Does what <see cref="ReleaseTpm"/> does, and overwrites the files that contain the HSM's root key.</summary>
    internal static async Task DestroyAsync(string stateDirectory, CancellationToken cancel)
    {
        using var process = StartRelease(stateDirectory);
        await (process?.WaitForExitAsync(cancel) ?? Task.CompletedTask);
        Array.ForEach(Directory.GetFiles(stateDirectory, "root.*"), PrivateFile.Shred);
    }

    /// <summary>
    /// Removes an HSM's key and counter from its TPM, which has room for only a few. Call this before the state directory is deleted. If the TPM
    /// does not answer, the HSM's program prints what is left, and the deletion continues.
    /// </summary>
    internal static void ReleaseTpm(string stateDirectory)
    {
        using var process = StartRelease(stateDirectory);
        process?.WaitForExit();
    }

    private static Process? StartRelease(string stateDirectory) =>
        Read(stateDirectory, file => file["tpm"]?["device"]) is not null
        || File.Exists(Path.Combine(stateDirectory, "left-in-tpm.json"))
        || HasTpmLeftovers(stateDirectory)
            ? ChildProcess.Start(HsmProgram.StartInfo(["zeroize", "--state", stateDirectory, "--hsm", Path.GetFileName(stateDirectory)]))
            : null;

    private static string? Read(string stateDirectory, Func<JsonNode, JsonNode?> field) => ReadAs(stateDirectory, file => field(file)?.GetValue<string>());

    private static T? ReadAs<T>(string stateDirectory, Func<JsonNode, T?> field)
        where T : class
    {
        try
        {
            var path = Path.Combine(stateDirectory, "root.json");
            return File.Exists(path) && SavedJson.ReadNode(path) is { } file ? field(file) : null;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException or FormatException)
        {
            return null; // The HSM itself reports what is wrong with the file.
        }
    }
}
