using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>Describes the start of the web console. It has a process of its own, so a fault in a page can't stop the KMS.</summary>
public static class ConsoleProgram
{
    public const string Name = "console";

    /// <summary>The supervisor runs the console while this file exists.</summary>
    public static string SettingsFile(Layout layout) => new LaunchFiles(layout).ConsoleSettings;

    public static string LogFile(Layout layout) => Path.Combine(layout.Root, "console.log");

    internal static ChildProgram Program(Layout layout) =>
        ServersProgram.Program(layout) with
        {
            Name = Name,
            Arguments = Arguments(layout),
            Identity = Arguments(layout),
            LogFile = LogFile(layout),
        };

    internal static ChildProgram[] ListIfEnabled(Layout layout) => new LaunchFiles(layout).IsConsoleOn ? [Program(layout)] : [];

    private static string[] Arguments(Layout layout) => [Name, "run", "--dir", layout.Root];
}
