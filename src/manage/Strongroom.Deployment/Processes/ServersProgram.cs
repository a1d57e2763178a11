using System.Diagnostics;

namespace Strongroom.Deployment.Processes;

/// <summary>Describes the start of <c>strongroom serve</c>. This process contains all servers for AWS, Vault and KMIP clients.</summary>
internal static class ServersProgram
{
    public const string Name = "servers";

    // Only the supervisor communicates with systemd.
    private static readonly string[] NotPassedOn = ["NOTIFY_SOCKET", "CREDENTIALS_DIRECTORY", "STRONGROOM_DECRYPTED"];

    public static ChildProgram Program(Layout layout) =>
        new(Name, InstalledPrograms.Strongroom, ["serve", "--dir", layout.Root], CopyEnvironment(), layout.ServersLog) { IsReplaceable = true };

    // Copies this process's environment for the servers, which need it for settings such as HTTP proxies.
    private static Dictionary<string, string> CopyEnvironment() =>
        new ProcessStartInfo()
            .Environment.Where(variable => !NotPassedOn.Contains(variable.Key))
            .ToDictionary(variable => variable.Key, variable => variable.Value ?? "");
}
