using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.KeyRotation;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster key rotate</c> replaces the cluster key.</summary>
internal static class RotateKeyCommand
{
    private static readonly Option<bool> EndLogins = new("--end-logins")
    {
        Description = "also end all logins at once, so that a ticket that was forged with the old key can't be renewed. Programs must log in again",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "rotate",
            "Replace the key that encrypts the cluster's records. The cluster keeps serving. Needs an admin.",
            "strongroom cluster key rotate --as admin",
            RunAsync,
            [.. CommandApprovals.LoginOptions, RotationInterval.Every, EndLogins]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var isSchedule = RotationInterval.TryRead(parsed, out var days);
        if (isSchedule && parsed.GetValue(EndLogins))
        {
            throw new RefusalException("--end-logins can't be used with --every: scheduled rotations log nobody out.");
        }

        var layout = parsed.Layout();
        var cluster = parsed.FindCluster().Cluster;
        using var approvals = new CommandApprovals(parsed);
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var rotation = new ClusterKeyRotation(layout, cluster, admin, ChangeAsync, Screen.Progress, TimeProvider.System)
        {
            EndsLogins = parsed.GetValue(EndLogins),
        };
        await (isSchedule ? rotation.ScheduleAsync(days, cancel) : rotation.RunAsync(cancel));

        Task ChangeAsync(ApprovedChange change, Func<Task> operation) => approvals.ChangeClusterAsync(admin, change, operation, cancel);
    }
}
