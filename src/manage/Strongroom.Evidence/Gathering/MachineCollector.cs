using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Evidence.Sections;
using Strongroom.Trail;

namespace Strongroom.Evidence.Gathering;

/// <summary>Reads the <see cref="MachineEvidence"/> from DIR.</summary>
internal sealed class MachineCollector(Layout layout, string cluster, HealthReader? health, TimeProvider time)
{
    /// <summary>A period is refused if its changes have more characters than this.</summary>
    public long MaxChanges { get; init; } = long.MaxValue;

    /// <param name="folder">Gets the subfolder trails, with the signed lines of the period's changes.</param>
    public async Task<MachineEvidence> CollectAsync(Period period, string folder, CancellationToken cancel)
    {
        var findings = health is null ? [] : HealthStatements.Describe((await health.ReadAsync(cancel)).Diagnose());
        var kms = new KmsFiles(layout).Read();
        return new(
            kms?.Cluster == cluster ? await ReadTrailAsync(kms, period, folder, cancel) : null,
            MachineStatement.FromStatements(RootOfTrustStatements.DescribeHolders(layout, cluster)),
            MachineStatement.FromStatements(BackupStatements.DescribeFailedTests(layout, cluster, period).Concat(WarnOfLocalTests())),
            MachineStatement.FromStatements(findings)
        );
    }

    private IEnumerable<EvidenceStatement> WarnOfLocalTests()
    {
        if (Array.Find(DeploymentFile.Read(layout).Clusters, entry => entry.Cluster == cluster)?.Member is { Name: var name })
        {
            var text = $"Each machine keeps the results of its own backup tests, also of failed ones. This report has those of the machine {name}.";
            yield return EvidenceStatement.Warning(text, EvidenceStatement.Observed, new JsonObject { ["tests_of_machine"] = name });
        }
    }

    private async Task<CollectedTrail> ReadTrailAsync(KmsRecord kms, Period period, string folder, CancellationToken cancel)
    {
        // Wait until the other machines have signed the period's last calls. Their anchors then reveal missing calls.
        var now = time.GetUtcNow();
        var sinceEnd = now > period.Until ? now - period.Until : TimeSpan.Zero;
        if (kms.IsShared && sinceEnd < DeploymentLogs.AnchoredWithin && DeploymentLogs.HasOtherMachinesIn(layout))
        {
            await Task.Delay(DeploymentLogs.AnchoredWithin - sinceEnd, cancel);
        }

        var logs = await DeploymentLogs.FetchAsync(layout, TimeSpan.FromSeconds(45), cancel);
        var since = period.Since ?? DateTimeOffset.MinValue;
        List<(TrailSource Source, TrailVerdict Verdict)> verified = [];
        foreach (var log in logs.Logs)
        {
            cancel.ThrowIfCancellationRequested();
            verified.Add((log, logs.Verify(log, since, now)));
        }

        var trail = CollectedTrail.Read(kms, [.. verified], period, logs.WithCountedPeriods, MaxChanges);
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
