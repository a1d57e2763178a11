using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Hsms.Fips;

/// <summary>Names the FIPS provider for this machine's HSMs in FIPS mode, and for those that are created later.</summary>
public sealed class FipsChoice(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
{
    public async Task RunAsync(FipsFiles fips, CancellationToken cancel)
    {
        if (await fips.FindFaultAsync(layout, cancel) is { } fault)
        {
            throw new RefusalException($"Nothing was changed: {fault}.");
        }

        layout.Create();
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var deployment = DeploymentFile.Read(layout);
        fips.SaveForMachine(layout);
        progress.Done($"new HSMs in FIPS mode will use {fips.Module}, and new clusters in FIPS mode will require a FIPS provider");
        var fipsClusters = deployment.Clusters.Where(cluster => cluster.Mode != "NON_FIPS").Select(cluster => cluster.Cluster);
        foreach (var hsm in deployment.Hsms.Where(hsm => fipsClusters.Contains(hsm.Cluster)))
        {
            HsmSettings.WriteFips(layout, hsm.Id, fips);
            progress.Done($"{hsm.Hsm} uses this module from its next start. To restart it:");
            progress.Command(OwnCommand.In(layout, "hsm restart", "--cluster", hsm.Cluster, hsm.Hsm));
        }

        foreach (var cluster in deployment.Clusters.Where(cluster => cluster.Mode == "NON_FIPS"))
        {
            progress.Warning($"{cluster.Cluster} is not in FIPS mode, so its HSMs can't use a FIPS provider.");
        }
    }
}
