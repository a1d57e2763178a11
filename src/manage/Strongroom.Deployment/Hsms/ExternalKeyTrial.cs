using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Hsms;

/// <summary>Tries the external keys of HSMs. A running HSM does not use its key, so a lost key would otherwise show only at the next start.</summary>
internal static class ExternalKeyTrial
{
    /// <summary>Tries the HSM's external key. Returns the error; null if the key works, or if there is none.</summary>
    /// <param name="isUnattended">True for timers and scripts. It then tries no PIN that could lock a token.</param>
    public static async Task<string?> FindFaultAsync(Layout layout, HsmStatus hsm, CancellationToken cancel, bool isUnattended = false)
    {
        if (RootOfTrustFiles.ExternalKeyOf(layout.Hsm(hsm.Id)) is null)
        {
            return null;
        }

        // The program has its own time limit.
        string[] unattended = isUnattended ? ["--unattended"] : [];
        var start = HsmProgram.StartInfo(["try-external-key", "--state", layout.Hsm(hsm.Id), .. unattended]);
        var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, input: default, cancel);
        return exitCode == 0 ? null : errors.Replace("strongroom-hsm: ", "", StringComparison.Ordinal).Trim();
    }

    public static string HowToRepair(Layout layout, HsmStatus hsm) =>
        $"Remove the cause. If the key is lost, choose another one while the HSM is unsealed:\n    {OwnCommand.In(layout, "root-of-trust set", "--cluster", hsm.Cluster, "--hsm", hsm.Hsm, "--shares", "--external-key", "KEY")}";
}
