using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Processes.Sandbox;

/// <summary>
/// Checks the folders outside DIR in which the servers store the backups of regions. The service's sandbox lets them write only in
/// DIR, unless the service's unit names the folder.
/// </summary>
public static class ServiceFolders
{
    /// <exception cref="RefusalException">The service that runs the deployment can't use the store.</exception>
    public static void Require(Layout layout, RegionRecord record)
    {
        if (Fault(layout, record) is { Remedy: { } remedy } fault)
        {
            throw new RefusalException($"{fault.Text}.", remedy);
        }
    }

    /// <summary>Returns what is wrong with the stores of all regions, for <c>strongroom doctor</c>.</summary>
    public static IEnumerable<Finding> Check(Layout layout)
    {
        var regions = new RegionFiles(layout);
        return regions.Stored.Select(region => Fault(layout, regions.Read(region)!)).OfType<Finding>();
    }

    private static Finding? Fault(Layout layout, RegionRecord record)
    {
        if (ServiceUnit.Running(layout) is not { } service)
        {
            return null;
        }

        if (record.Bucket is null && !ServiceUnit.CanWrite(layout, record.Store))
        {
            return new Finding(FindingKind.BackupsNotStored, service, $"the service {service} can't write to {record.Store}", Allow(service, record.Store));
        }

        return record.Credentials is { } file && !ServiceUnit.CanRead(layout, file)
            ? new Finding(
                FindingKind.BackupsNotStored,
                service,
                $"the service {service} can't read {file}",
                $"Move the file to {layout.Root}, and let the service's user read it."
            )
            : null;
    }

    // The supervisor and the servers can use the folder after they have restarted. The HSMs continue to run meanwhile.
    private static string Allow(string service, string folder) =>
        string.Join(
            "\n  ",
            [
                "If the folder is not mounted, mount it. Otherwise let the service's user write there. Then, as root, allow the folder in the service's unit. The HSMs go on:",
                .. ServiceSandbox.Commands(service, [ServiceSandbox.Writable(folder)]),
                $"systemctl kill --kill-whom=main --signal=KILL {service}",
            ]
        );
}
