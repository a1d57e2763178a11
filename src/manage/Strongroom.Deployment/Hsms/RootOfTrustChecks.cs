using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Hsms;

/// <summary>The warnings of <c>strongroom status</c> and <c>doctor</c> about roots of trust that protect less than they seem to.</summary>
public static class RootOfTrustChecks
{
    public static IEnumerable<DoctorFinding> Run(Layout layout)
    {
        foreach (var hsm in File.Exists(layout.DeploymentFile) ? DeploymentFile.Read(layout).Hsms : [])
        {
            var state = layout.Hsm(hsm.Id);
            string[] target = ["--cluster", hsm.Cluster, "--hsm", hsm.Hsm];
            var pcrs = RootsOfTrust.PcrsOf(state);
            if (pcrs is { Count: 0 })
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm} is bound to no PCR, so any system that boots on this machine can get its secret from the TPM",
                    OwnCommand.In(layout, "hsm set-root-of-trust", [.. target, "--pcrs", "7"])
                );
            }
            else if (pcrs?.Where(pcr => !pcr.Value).Select(pcr => pcr.Key).ToArray() is [_, ..] empty)
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm} is bound to PCR {string.Join(", ", empty)}, into which this machine measures nothing",
                    $"Choose other PCRs (docs/operate/roots-of-trust.md): {OwnCommand.In(layout, "hsm set-root-of-trust", [.. target, "--pcrs", "LIST"])}"
                );
            }

            if (hsm.RootOfTrust != RootsOfTrust.InFile && RootsOfTrust.FindRootKeyCopy(layout, hsm.Hsm) is { } copy)
            {
                yield return new DoctorFinding(
                    $"{copy} opens the earlier backups of {hsm.Hsm} without a passphrase or shares",
                    "Move it to another medium. Destroy it when those backups are deleted."
                );
            }

            if (RootsOfTrust.HasTpmLeftovers(state))
            {
                yield return new DoctorFinding(
                    $"{hsm.Hsm} has not removed an earlier secret from the TPM, so an earlier copy of its disk may still start",
                    $"The next start tries again, and logs the cause if it fails: {OwnCommand.In(layout, "hsm restart", target)}"
                );
            }
        }
    }
}
