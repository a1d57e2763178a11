using System.ComponentModel;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Machines.Etcd.Configuration;

/// <summary>Keeps this machine's member from starting with an etcd that skips a necessary version. So the operator can still go back.</summary>
internal sealed class MemberUpgrade(MemberFiles files, string store)
{
    /// <summary>Whether the member's last start was refused. Its data is sound then, and must not be replaced.</summary>
    public bool IsRefused => Recorded is { IsRefused: true };

    private MemberVersion? Recorded => files.ReadVersion() is { } recorded && recorded.Store == store ? recorded : null;

    public void RecordRunningVersion(Version version) => WriteIfChanged(new(store, version, IsRefused: false));

    /// <summary>Returns a finding if the member must not start with this etcd.</summary>
    public Finding? Check(Version? installed)
    {
        if (installed is null || Recorded is not { } recorded || EtcdVersion.FindSkipped(recorded.Version, installed) is not { } skipped)
        {
            return null;
        }

        return new(
            FindingKind.EtcdVersionSkipped,
            "etcd",
            $"this machine's member last ran etcd {recorded.Version}, so it will not start with the installed etcd {installed}",
            $"Install etcd {skipped}, and run it on all machines first."
        );
    }

    /// <summary>Returns why the member must not start with this etcd, or null. It also records the verdict.</summary>
    public string? FindObstacle(Version? installed)
    {
        var obstacle = Check(installed) is { } finding ? $"{finding.Text}. {finding.Remedy}" : null;
        var hasChanged = Recorded is { } last && WriteIfChanged(last with { IsRefused = obstacle is not null });
        if (hasChanged && obstacle is not null)
        {
            // `strongroom status` sends the operator to this log.
            files.AppendToLog(obstacle);
        }

        return obstacle;
    }

    /// <summary>Returns why the member must not start with the installed etcd; null if it can.</summary>
    public string? FindObstacle()
    {
        Version? installed = null;
        try
        {
            // The supervisor's hook is synchronous, so this blocks until etcd has printed its version.
            installed = Recorded is null ? null : Task.Run(() => EtcdVersion.FindAsync(CancellationToken.None)).GetAwaiter().GetResult();
            return FindObstacle(installed);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or Win32Exception)
        {
            // A full disk must not end the supervisor, so check again without recording anything.
            return Check(installed)?.Text;
        }
    }

    // Returns false if the same version is already recorded.
    private bool WriteIfChanged(MemberVersion version)
    {
        if (version == Recorded)
        {
            return false;
        }

        files.WriteVersion(version);
        return true;
    }
}
