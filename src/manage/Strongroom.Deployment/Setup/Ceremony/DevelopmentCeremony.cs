using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>Creates the roots of a development deployment on the machine where the HSMs run.</summary>
public static class DevelopmentCeremony
{
    public static void CreateMissingRoots(Layout layout, IProgress<ProgressReport> progress, TimeProvider time)
    {
        var roots = new CeremonyRoots(layout.Ceremony);
        if (!roots.Exist)
        {
            roots.Create("Strongroom development", [], time.GetUtcNow());
            progress.Done($"a development ceremony ran on this machine: two identity CAs in {layout.Ceremony}");
        }
    }
}
