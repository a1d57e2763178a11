using System.Runtime.InteropServices;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>Finds the programs of other packages on this machine.</summary>
internal static class SystemPrograms
{
    /// <summary>The folders in which programs are searched. Only tests change it, to replace etcd.</summary>
    public static string SearchPath { get; set; } = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    public static string? Find(string name) => SearchPath.Split(':').Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    public static string? FindSetpriv() => File.Exists("/usr/bin/setpriv") ? "/usr/bin/setpriv" : null;

    // Returns the folder that DOTNET_ROOT must name, or null if the runtime is in a folder that the .NET host searches.
    public static string? FindForeignRuntime()
    {
        var runtimeRoot = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        string[] registered = File.Exists("/etc/dotnet/install_location")
            ? [File.ReadAllText("/etc/dotnet/install_location").Trim(), "/usr/share/dotnet"]
            : ["/usr/share/dotnet", "/usr/lib/dotnet"];
        return registered.Any(place => Path.TrimEndingDirectorySeparator(place) == runtimeRoot) ? null : runtimeRoot;
    }
}
