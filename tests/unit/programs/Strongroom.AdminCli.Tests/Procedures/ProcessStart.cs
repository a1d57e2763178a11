using System.Runtime.CompilerServices;

namespace Strongroom.AdminCli.Tests.Procedures;

internal static class ProcessStart
{
    [ModuleInitializer]
    public static void Run()
    {
        // Coverlet starts a second process for the tests. It does not measure what its own process has loaded.
        var arguments = Environment.GetCommandLineArgs();
        if (!arguments.Contains("--coverlet") || arguments.Contains("--internal-testhostcontroller-pid"))
        {
            ApplySettings();
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void ApplySettings() => ProcessSettings.Apply();
}
