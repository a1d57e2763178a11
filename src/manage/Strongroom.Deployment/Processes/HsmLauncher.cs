using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Setup.Development;

namespace Strongroom.Deployment.Processes;

/// <summary>
/// Starts an HSM process with an environment that contains only the variables set here. Other variables, such as DOTNET_*, LD_* or OPENSSL_CONF, could load
/// code into the process, or open its diagnostic port to every program of the same user.
/// </summary>
internal static class HsmLauncher
{
    public static ChildProgram Program(Layout layout, HsmId hsm, bool endsWithParent = false)
    {
        string[] parentOption = endsWithParent ? ["--exit-with-parent"] : [];
        string[] developmentOption = endsWithParent && DevelopmentMode.IsOn(layout) ? ["--development"] : [];
        string[] arguments = ["run", "--state", layout.Hsm(hsm), .. parentOption, .. developmentOption];
        return new(hsm.Value, InstalledPrograms.Hsm, arguments, CleanEnvironment(), layout.HsmLog(hsm))
        {
            EndsWithParent = endsWithParent,
            Socket = layout.ControlSocket(hsm),
        };
    }

    public static IReadOnlyDictionary<string, string> CleanEnvironment()
    {
        var clean = new Dictionary<string, string>
        {
            ["PATH"] = SystemPrograms.SearchPath,
            ["HOME"] = "/nonexistent",
            ["LANG"] = "C",
            ["GLIBC_TUNABLES"] = "glibc.malloc.tcache_count=0",
            ["DOTNET_EnableDiagnostics"] = "0",
            ["DOTNET_gcServer"] = "0",
            ["DOTNET_TieredPGO"] = "1",
        };
        if (SystemPrograms.FindForeignRuntime() is { } runtime)
        {
            clean["DOTNET_ROOT"] = runtime;
        }

        return clean;
    }
}
