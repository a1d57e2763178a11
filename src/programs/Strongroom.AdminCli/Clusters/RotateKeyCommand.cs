using Strongroom.Deployment.Users;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster rotate-key</c> replaces the cluster key.</summary>
internal static class RotateKeyCommand
{
    public static Command Create() =>
        CommandLineOptions.Command(
            "rotate-key",
            "Replace the key that encrypts the cluster's records. The cluster keeps serving. Needs an admin.",
            "strongroom cluster rotate-key --as admin",
            RunAsync,
            [.. Actor.Options, RotationInterval.Every, ApprovalPrompt.File]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var isSchedule = RotationInterval.TryRead(parsed, out var days);
        var cluster = new ClusterControl(parsed.Layout()).Find(parsed.GetValue(ClusterCommand.Cluster));
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var rotation = new ClusterKeyRotation(
            parsed.Layout(),
            cluster.Cluster,
            admin,
            (change, act) => ApprovalPrompt.RunAsync(parsed, new AdminApprovals(admin, QuorumService.Cluster), change, act, cancel),
            Screen.Progress,
            TimeProvider.System
        );
        await (isSchedule ? rotation.ScheduleAsync(days, cancel) : rotation.RunAsync(cancel));
        return 0;
    }
}
