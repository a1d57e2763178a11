using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Processes.Sandbox;

/// <summary>
/// Checks that the service's sandbox lets the servers use the backup repositories. It hides the homes and /tmp, and makes /usr, /boot and /etc read-only.
/// </summary>
public static class ServiceFolders
{
    /// <exception cref="RefusalException">The service that runs the deployment can't use the store.</exception>
    public static void Require(Layout layout, RegionRecord record)
    {
        if (FindFault(layout, record) is { Remedy: { } remedy } fault)
        {
            throw new RefusalException($"{fault.Text}.", remedy);
        }
    }

    /// <summary>Returns the backup repositories that the sandbox blocks, for <c>strongroom doctor</c>.</summary>
    public static IEnumerable<Finding> Check(Layout layout)
    {
        var regions = new RegionFiles(layout);
        return regions.RegionsWithRepository.Select(region => FindFault(layout, regions.Read(region)!)).OfType<Finding>();
    }

    private static Finding? FindFault(Layout layout, RegionRecord record)
    {
        if (ServiceUnit.FindRunning(layout) is not { } service)
        {
            return null;
        }

        // Report only what the sandbox causes. The check of the backups reports other causes, such as a missing mount.
        if (record.Bucket is null && !ServiceUnit.CanWrite(layout, record.Store) && ServiceUnit.IsProtected(record.Store))
        {
            var cause = $"the service {service} can't write to {record.Store}, because its sandbox protects that folder";
            const string Remedy = "Mount the repository at another path, such as /mnt/backups, and name it with `strongroom backup repository move`.";
            return new Finding(FindingKind.BackupsNotStored, service, cause, Remedy);
        }

        if (record.Credentials is { } file && !ServiceUnit.CanRead(layout, file))
        {
            const string Remedy = "Move the file to /etc/strongroom, and let the service's user read it.";
            return new Finding(FindingKind.BackupsNotStored, service, $"the service {service} can't read {file}", Remedy);
        }

        return null;
    }
}
