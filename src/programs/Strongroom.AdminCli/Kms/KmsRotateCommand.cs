using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms rotate</c> replaces the KMS's metadata key and this server's identity.</summary>
internal static class KmsRotateCommand
{
    public static Command Create() =>
        CommandLineOptions.Command(
            "rotate",
            "Replace this KMS server's identity, and the key that encrypts the KMS's records. The KMS keeps serving.",
            "strongroom kms rotate --as admin",
            RunAsync,
            [.. CommandApprovals.LoginOptions, RotationInterval.Every]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var isSchedule = RotationInterval.TryRead(parsed, out var days);
        var kms = new KmsFiles(parsed.Layout()).Require();
        if (parsed.GetValue(ClusterCommand.Cluster) is { } namedCluster && namedCluster != kms.Cluster)
        {
            throw new RefusalException($"The KMS makes its keys in {kms.Cluster}, not in {namedCluster}.", "Leave out --cluster.");
        }

        using var approvals = new CommandApprovals(parsed) { ClusterId = kms.Cluster };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var rotation = new KmsRotation(
            parsed.Layout(),
            admin,
            (change, operation) => approvals.ChangeClusterAsync(admin, change, operation, cancel),
            Screen.Progress,
            TimeProvider.System
        );
        await (isSchedule ? rotation.ScheduleAsync(days, cancel) : rotation.RunAsync(cancel));
    }
}
