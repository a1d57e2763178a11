using System.Diagnostics;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Metrics;
using Strongroom.Store.Trust;

namespace Strongroom.Deployment.Hsms;

/// <summary>The names of the roots of trust, what each of them needs, and how one is destroyed.</summary>
public static class RootsOfTrust
{
    public const string InFile = "file";
    public const string Passphrase = "passphrase";
    public const string Shares = "shares";
    public const string Tpm = "tpm2";
    public const string TpmAndPassphrase = "tpm2+passphrase";

    public static IReadOnlyList<string> All { get; } = [.. Enum.GetValues<RootOfTrustKind>().Select(RootOfTrustKinds.Name)];

    /// <summary>Whether a key in a device or in another KMS unseals the HSM.</summary>
    public static bool IsExternal(string? name) => RootOfTrustKinds.Find(name)?.HasExternalKey() == true;

    public static bool HasPassphrase(string name) => name is Passphrase or TpmAndPassphrase;

    /// <summary>Whether a person must unseal the HSM after every start.</summary>
    public static bool NeedsPerson(string name) => name is not (InFile or Tpm) && !IsExternal(name);

    /// <summary>Whether an HSM that reports the state Sealed will continue without a person.</summary>
    public static bool IsStarting(HsmReport hsm)
    {
        var unsealsItself = !NeedsPerson(hsm.RootOfTrust) && hsm.SealedReason != SealedReason.RecoveryShares;
        return hsm.IsRestarting || hsm.RootOfTrust == InFile || unsealsItself;
    }

    /// <summary>Writes an HSM's present root of trust into strongroom.json and hsm.json. The caller must have the deployment's lock.</summary>
    public static void UpdateSettings(Layout layout, HsmRecord hsm)
    {
        var id = hsm.Id;
        if (RootOfTrustFiles.NameOf(layout.Hsm(id)) is { } name && All.Contains(name))
        {
            HsmSettings.WriteRootOfTrust(layout, id, name);
            HsmRecord Update(HsmRecord listed) => listed.Hsm == hsm.Hsm ? listed with { RootOfTrust = name } : listed;
            DeploymentFile.Change(layout, record => record with { Hsms = [.. record.Hsms.Select(Update)] });
        }
    }

    /// <summary>Does what <see cref="ReleaseTpm"/> does, and overwrites the files that contain the HSM's root key.</summary>
    internal static async Task DestroyAsync(string stateDirectory, CancellationToken cancel)
    {
        using var process = StartTpmRelease(stateDirectory);
        await (process?.WaitForExitAsync(cancel) ?? Task.CompletedTask);
        RootOfTrustFiles.ShredRootKey(stateDirectory);
    }

    /// <summary>
    /// Removes an HSM's key and counter from its TPM, which has room for only a few. Call this before the state directory is deleted. If the TPM
    /// does not answer, the HSM's program prints what is left, and the deletion continues.
    /// </summary>
    internal static void ReleaseTpm(string stateDirectory)
    {
        using var process = StartTpmRelease(stateDirectory);
        process?.WaitForExit();
    }

    // Starts the process that removes the HSM's data from the TPM. Returns null if the HSM has none there.
    private static Process? StartTpmRelease(string stateDirectory) =>
        RootOfTrustFiles.OccupiesTpm(stateDirectory)
            ? Process.Start(HsmProgram.StartInfo(["zeroize", "--state", stateDirectory, "--hsm", Path.GetFileName(stateDirectory)]))!
            : null;
}
