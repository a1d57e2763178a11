using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>systemd runs this machine, but none of its enabled units starts the deployment.</summary>
/// <param name="Service">The installed service for DIR. Null if DIR is not the folder of a service, or if that service has no user.</param>
/// <param name="HasPackages">Whether Strongroom's services are installed. Without them, a boot script that Strongroom can't see may start it.</param>
public sealed record MissingStart(string? Service, bool HasPackages)
{
    /// <summary>Checks that a systemd unit starts DIR at boot.</summary>
    /// <returns>Null if one does, if none is needed now, or if systemd does not run.</returns>
    internal static MissingStart? Read(Layout layout)
    {
        var service = ServiceUnit.FindInstalled(layout) is { } installed && ServiceUnit.FindUser(installed) is not null ? installed : null;
        bool IsEnabled() => service is not null && ServiceUnit.FindEnabled(layout) is not null;
        if (!SystemdFiles.IsBooted || IsEnabled() || NeedsNoServiceNow(layout))
        {
            return null;
        }

        var runsInOtherUnit = ServiceUnit.FindRunning(layout) is { } running && running != service;
        var hasOwnUnit = runsInOtherUnit || SystemdFiles.HasEnabledUnitFor(layout.Root);
        return hasOwnUnit ? null : new MissingStart(service, HasPackages: ServiceUnit.FindInstalled(new Layout(ServiceUnit.Home)) is not null);
    }

    // Whether DIR needs no enabled service now. That is so while a procedure runs, because a set-up enables the service
    // in its last step. It is also so for the deployment of a restore drill.
    internal static bool NeedsNoServiceNow(Layout layout)
    {
        try
        {
            return new Journal(layout).Read().Any(entry => entry is { IsPaused: false, IsInterrupted: false })
                || new EndpointFiles(layout).Read() is { IsOfDrill: true };
        }
        catch (Exception error) when (FileChecks.IsUnreadable(error))
        {
            return false; // Another finding names the file.
        }
    }
}
