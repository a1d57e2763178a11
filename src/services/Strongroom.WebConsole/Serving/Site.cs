using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.WebConsole.Clusters;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.Serving;

/// <summary>The objects that all requests to a running console share.</summary>
/// <param name="Settings">The console's settings. The console starts again when they change.</param>
/// <param name="Identities">Only for logins. Pages get users and roles from the API, which checks the person's rights.</param>
/// <param name="Region">The region in which sessions begin.</param>
internal sealed record Site(Layout Layout, ConsoleSettings Settings, IdentityStore Identities, string Region, TimeProvider Time, ILogger Log)
{
    public ConsoleFiles Files { get; } = new(Layout);

    public ControlPlaneClient Control { get; } = new(Layout);

    public BrowserSessions Sessions { get; } = new(TimeSpan.FromMinutes(Settings.IdleMinutes), Time);

    public IssuedCredentials Credentials { get; } = new(new(Identities, Time));

    public PasswordLogins Passwords { get; } = new(Layout, Time);

    public WaitingChanges Waiting { get; } = new(Time);

    public LoginAttempts Attempts { get; } = new(Time);
}
