using System.Globalization;
using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Deployment.Processes;

/// <summary>The user as which etcd and the port for other machines run, if it is not DIR's owner.</summary>
public static class EtcdUser
{
    /// <summary>The variable in which the service names this user, or gives its id.</summary>
    public const string Variable = "STRONGROOM_ETCD_USER";

    /// <summary>Returns the user's id. Returns null if the service names none, or if DIR can't be shared.</summary>
    /// <exception cref="RefusalException">The service names an unknown user.</exception>
    public static uint? Find(Layout layout) => FindName(layout) is { } name ? UnixUser.RequireOtherUser(layout, Variable, name) : null;

    /// <summary>Returns the program that runs etcd as its own Unix user, if the service has one. This decision must not
    /// depend on anything that etcd's user can change.</summary>
    public static ChildProgram WithRightUser(Layout layout, ChildProgram etcd) => FindName(layout) is { } user ? WithStandIn(layout, etcd, user) : etcd;

    /// <summary>Like <see cref="WithRightUser"/>, for commands. A command may lack the service's
    /// <see cref="Variable"/>. This method then uses the user of etcd's running launcher.</summary>
    public static ChildProgram WithRightUserInCommand(Layout layout, ChildProgram etcd)
    {
        var launcherSocket = LauncherUnit.OfEtcd(layout).SocketPath;
        var user = FindName(layout) ?? UnixUser.FindListeningOn(launcherSocket)?.ToString(CultureInfo.InvariantCulture);
        return user is not null && EtcdFolders.FindObstacle(layout) is null ? WithStandIn(layout, etcd, user) : etcd;
    }

    private static string? FindName(Layout layout) => layout.EtcdUserName is { Length: > 0 } name && EtcdFolders.FindObstacle(layout) is null ? name : null;

    private static ChildProgram WithStandIn(Layout layout, ChildProgram etcd, string user) =>
        etcd with
        {
            StandIn = [InstalledPrograms.Strongroom, "serve", "--part", LauncherUnit.EtcdPart, "--dir", layout.Root, "--"],
            Environment = new Dictionary<string, string>(ServersProgram.Program(layout).Environment) { [Variable] = user },
        };
}
