using System.Runtime.CompilerServices;

[assembly: SystemTest(Needs.Processes)]

namespace Strongroom.Testing.Tests;

internal static class BuiltPrograms
{
    [ModuleInitializer]
    public static void PutOnPath() =>
        Environment.SetEnvironmentVariable("PATH", $"{Repository.Folder}/artifacts/strongroom:{Environment.GetEnvironmentVariable("PATH")}");
}
