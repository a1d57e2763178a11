using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Strongroom.Faults;

/// <summary>
/// Builds host.c with faults linked in: a program that runs strongroom-hsm.dll and intercepts its calls to libc. That assembly is the tests' build, since the
/// installed HSM is compiled ahead of time and has no assembly to run.
/// </summary>
internal static class HostProgram
{
    /// <summary>Where .NET is installed.</summary>
    public static string Runtime => Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));

    /// <summary>Builds it.</summary>
    /// <param name="output">the program's path</param>
    /// <param name="fault">the fault's file, beside host.c</param>
    /// <param name="settings">what the fault is given as macros</param>
    /// <returns>the command that precedes the HSM's own arguments</returns>
    public static string[] Build(string output, string fault, params (string Name, string Value)[] settings) => Build(output, [fault], settings);

    /// <summary>The same with several faults.</summary>
    public static string[] Build(string output, string[] faults, params (string Name, string Value)[] settings)
    {
        var resolver = Path.Combine(Runtime, "host", "fxr", Environment.Version.ToString(), "libhostfxr.so");
        using var compiler = Process.Start(
            "cc",
            [
                "-O1",
                "-rdynamic",
                "-pthread",
                "-o",
                output,
                .. faults.Prepend("host.c").Select(name => Path.Combine(Repository.Folder, "tests", "support", "faults", name)),
                "-ldl",
                "-Wl,--no-as-needed",
                "-lm", // SQLite expects that the program has loaded libm, as .NET's own host does
                Define("HOSTFXR", resolver),
                Define("DOTNET_ROOT_DIRECTORY", Runtime),
                .. settings.Select(setting => Define(setting.Name, setting.Value)),
            ]
        );
        compiler.WaitForExit();
        Assert.Equal(0, compiler.ExitCode);
        return [output, Path.Combine(Repository.Folder, "artifacts", "bin", "Strongroom.HsmHost", "release", "strongroom-hsm.dll")];
    }

    private static string Define(string name, string value) => $"-D{name}=\"{value}\"";
}
