using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Ceremony;
using Strongroom.Deployment.Reporting;

namespace Strongroom.AdminCli.Quickstart;

/// <summary>Creates the roots of a development deployment on the machine where the HSMs run.</summary>
internal static class DevelopmentCeremony
{
    public static void Hold(Layout layout)
    {
        var roots = new CeremonyRoots(layout.Ceremony);
        if (!roots.Exist)
        {
            roots.Create("Strongroom development", [], TimeProvider.System.GetUtcNow());
            Screen.Done($"a development ceremony ran on this machine: two roots in {layout.Ceremony}");
        }
    }
}
