using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Disk.Processes;

/// <summary>The files that the supervisor and the servers' launcher watch.</summary>
internal sealed class LaunchFiles(Layout layout)
{
    public string ConsoleSettings => Path.Combine(layout.Root, "console", "console.json");

    public bool IsConsoleOn => File.Exists(ConsoleSettings);

    /// <summary>False after DIR was removed or replaced, although the launcher still listens.</summary>
    public static bool HasSocket(LauncherUnit unit) => File.Exists(unit.SocketPath);
}
