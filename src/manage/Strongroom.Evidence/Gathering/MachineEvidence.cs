using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Evidence.Sections;
using Strongroom.Trail;

namespace Strongroom.Evidence.Gathering;

/// <summary>The part of the evidence that only a machine of the cluster can collect.</summary>
/// <param name="Trail">Null if the machine has no KMS server of the cluster.</param>
internal sealed record MachineEvidence(CollectedTrail? Trail, MachineStatement[] Holders, MachineStatement[] FailedTests, MachineStatement[] Health)
{
    /// <param name="folder">Gets the subfolder trails, with the signed lines of the period's changes.</param>
    public static async Task<MachineEvidence> CollectAsync(
        Layout layout,
        string cluster,
        Period period,
        HealthReader? health,
        string folder,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var findings = health is null ? [] : HealthStatements.Of((await health.ReadAsync(cancel)).Diagnose());
        var kms = new KmsFiles(layout).Read();
        return new(
            kms?.Cluster == cluster ? await ReadTrailAsync(layout, kms, period, folder, time, cancel) : null,
            MachineStatement.Of(RootOfTrustStatements.Holders(layout, cluster)),
            MachineStatement.Of(BackupStatements.FailedTests(layout, cluster, period)),
            MachineStatement.Of(findings)
        );
    }

    private static async Task<CollectedTrail> ReadTrailAsync(
        Layout layout,
        Deployment.Servers.Kms.KmsRecord kms,
        Period period,
        string folder,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        // Waits until the other machines have signed the period's last calls. The cluster's anchors then show whether the copies have them.
        var now = time.GetUtcNow();
        var sinceEnd = now > period.Until ? now - period.Until : TimeSpan.Zero;
        if (kms.IsShared && sinceEnd < DeploymentLogs.AnchoredWithin && DeploymentLogs.HasOtherMachinesIn(layout))
        {
            await Task.Delay(DeploymentLogs.AnchoredWithin - sinceEnd, cancel);
        }

        var logs = await DeploymentLogs.FetchAsync(layout, TimeSpan.FromSeconds(45), cancel);
        var since = period.Since ?? DateTimeOffset.MinValue;
        (TrailSource Source, TrailVerdict Verdict)[] verified = [.. logs.Logs.Select(log => (log, logs.Verify(log, since, now)))];
        var trail = CollectedTrail.Read(kms, verified, period, logs.NotingCounted);
        foreach (var (number, intact) in verified.Where(log => log.Verdict.Break is null).Index())
        {
            TrailExcerpt.Write(intact.Source, Path.Combine(folder, "trails", $"{number + 1}"), period.Since, period.Until);
        }

        return trail with
        {
            Uncovered = logs.GapsIn(since, period.Until),
        };
    }
}
