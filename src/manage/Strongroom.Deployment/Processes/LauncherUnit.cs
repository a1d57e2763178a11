namespace Strongroom.Deployment.Processes;

/// <summary>A unit beside the service, whose launcher runs programs as another user.</summary>
/// <param name="Name">The end of the unit's name.</param>
/// <param name="Title">The unit's name at the beginning of a message.</param>
/// <param name="Folder">The folder that its user shares with DIR's owner.</param>
/// <param name="Parts">The programs that it runs.</param>
public sealed record LauncherUnit(string Name, string Title, string Folder, IReadOnlyList<string> Parts)
{
    public const string EtcdPart = "etcd";
    public const string PortPart = "machine-port";

    private static readonly string[] LibraryVariables = ["SSL_CERT_", "OPENSSL_", "DOTNET_"];
    private static readonly string[] ProxyVariables = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY"];

    internal string SocketPath => Path.Combine(Folder, "launcher.sock");

    public static LauncherUnit OfServers(Layout layout) => new("servers", "The servers' unit", layout.Servers, [ServersProgram.Name, ConsoleProgram.Name]);

    public static LauncherUnit OfEtcd(Layout layout) => new("etcd", "etcd's unit", layout.EtcdUserFolder, [EtcdPart, PortPart]);

    /// <summary>Whether an environment variable of the service is passed to this unit. Most are not, because they can
    /// contain secrets, such as a proxy's password.</summary>
    internal bool ReceivesVariable(string variable)
    {
        var runsServers = Parts.Contains(ServersProgram.Name);
        return Array.Exists(LibraryVariables, Matches) || (runsServers && Array.Exists(ProxyVariables, Matches));

        bool Matches(string beginning) => variable.StartsWith(beginning, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Returns the unit's full name. For the service strongroom@x, that is strongroom-NAME@x.</summary>
    public string NameIn(Layout layout) => $"strongroom-{Name}{ServiceUnit.NameFor(layout.Root)?["strongroom".Length..]}";

    internal string StartCommand(Layout layout) => $"systemctl start {NameIn(layout)}";
}
