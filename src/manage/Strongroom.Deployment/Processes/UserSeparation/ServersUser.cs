using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Processes.UserSeparation;

/// <summary>The user as which the servers and the console run, if it is not DIR's owner.</summary>
public static class ServersUser
{
    /// <summary>The variable in which the service names this user, or gives its id.</summary>
    public const string Variable = "STRONGROOM_SERVERS_USER";

    /// <summary>Returns the user's id; null if the servers run as the owner. The answer must not depend on anything
    /// that the servers can change, or an attacker could have them started as the owner.</summary>
    /// <param name="name">The value of <see cref="Variable"/>.</param>
    /// <exception cref="RefusalException">The service names an unknown user.</exception>
    public static uint? Find(Layout layout, string? name)
    {
        var runAsOwner = string.IsNullOrEmpty(name) || FindObstacle(layout) is not null;
        return runAsOwner ? null : UnixUser.RequireOtherUser(layout, Variable, name!);
    }

    /// <summary>Warns if the servers of a production deployment run as DIR's owner.</summary>
    internal static IEnumerable<Finding> Check(Layout layout)
    {
        var isProduction = DeploymentFile.Read(layout).Hsms.Any(hsm => hsm.RootOfTrust != RootsOfTrust.InFile);
        var hasServers = ServersFolders.HasServers(layout);
        if (!isProduction || !hasServers || UnixUser.FindListeningOn(layout.ServersSocket) is not { } serversUser)
        {
            return [];
        }

        if (serversUser != UnixUser.Own)
        {
            return [Finding.Passed("the servers run as another user than the HSMs")];
        }

        const string Text = "the servers and the HSMs run as one user, so a fault in a server can expose the HSMs' files";
        var remedy = FindObstacle(layout) is { } obstacle
            ? $"{obstacle}, and restart the service."
            : "Run the deployment as a service of the packages: docs/start/installing.md";
        return [new(FindingKind.HostAdvice, "servers", Text, remedy)];
    }

    private static string? FindObstacle(Layout layout) => layout.HasServersUser ? null : ServersFolders.FindObstacle(layout);
}
