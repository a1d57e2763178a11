using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.ControlPlane.Deployment;
using Strongroom.ControlPlane.Supervision;
using Strongroom.Files;

namespace Strongroom.ControlPlane.Hsms;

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

    public static IReadOnlyList<string> All { get; } = [InFile, Passphrase, Shares, Tpm, TpmAndPassphrase];

    public static bool HasPassphrase(string name) => name is Passphrase or TpmAndPassphrase;

    /// <summary>Whether a person must unseal the HSM after every start.</summary>
    public static bool NeedsPerson(string name) => name is not (InFile or Tpm);

    /// <summary>Whether an HSM that reports the state Sealed will continue without a person.</summary>
    /// <param name="name">The HSM's root of trust.</param>
    /// <param name="cause">The reason that the HSM gives for being sealed.</param>
    public static bool IsStarting(string name, string cause) =>
        name == InFile || (name == Tpm && cause?.Contains("recovery shares", StringComparison.Ordinal) != true);

    /// <summary>Whether an HSM's counters show that recovery shares opened it, or that its TPM has failed since.</summary>
    public static bool IsTpmUnused(IReadOnlyDictionary<string, ulong> counters) => counters.GetValueOrDefault("strongroom_tpm_unused") != 0;

    /// <summary>Returns the id of the set of shares that opens an HSM, or null if it has none.</summary>
    public static string? SetOf(string stateDirectory) => Read(stateDirectory, file => file["shares"]?["set"]?["id"]);

    /// <summary>Writes an HSM's present root of trust into strongroom.json and hsm.json. The caller must have the deployment's turn.</summary>
    public static void Follow(Layout layout, HsmRecord hsm)
    {
        ArgumentNullException.ThrowIfNull(layout);
        ArgumentNullException.ThrowIfNull(hsm);
        var id = HsmId.Parse(hsm.Hsm);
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
    public static string? FindRootKeyCopy(Layout layout, string hsm) =>
        new Backups.RootKeyCopies(layout).FileOf(hsm) is var copy && File.Exists(copy) ? copy : null;

    /// <summary>
    /// Removes an HSM's key and counter from its TPM, which has room for only a few. Call this before the state directory is deleted. If the TPM
    /// does not answer, the HSM's program prints what is left, and the deletion continues.
    /// </summary>
    internal static async Task ReleaseTpmAsync(string stateDirectory, CancellationToken cancel)
    {
        if (Read(stateDirectory, file => file["tpm"]?["device"]) is not null)
        {
            using var process = Process.Start(HsmProgram.StartInfo(["zeroize", "--state", stateDirectory, "--hsm", Path.GetFileName(stateDirectory)]))!;
            await process.WaitForExitAsync(cancel).ConfigureAwait(false);
        }
    }

    private static string? Read(string stateDirectory, Func<JsonNode, JsonNode?> field)
    {
        try
        {
            var path = Path.Combine(stateDirectory, "root.json");
            return File.Exists(path) && SavedJson.ReadNode(path) is { } file ? field(file)?.GetValue<string>() : null;
        }
        catch (Exception broken) when (broken is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException)
        {
            return null; // The HSM itself reports what is wrong with the file.
        }
    }
}
