using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.ChangingRootOfTrust;

/// <summary>Changes what unseals HSMs, while they serve. Each HSM replaces its root key, and then the cluster key.</summary>
public sealed class RootOfTrustChange(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly ClusterControl _clusters = new(layout) { Liveness = new(time) };

    /// <param name="hsmId">Null: each HSM of the cluster on this machine.</param>
    /// <param name="options">The options of <c>strongroom-hsm set-root-of-trust</c>.</param>
    public async Task RunAsync(string? clusterId, string? hsmId, string[] options, CancellationToken cancel)
    {
        DevelopmentMode.RequireOff(layout);
        using var heldLock = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var cluster = _clusters.Find(clusterId);
        var wantedId = hsmId is { } id ? HsmId.Parse(id).Value : null;
        var hsms = _clusters.Hsms(cluster).Where(hsm => wantedId is null || hsm.Hsm == wantedId).ToArray();
        if (hsms.Length == 0)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no HSM {(wantedId is null ? "" : wantedId + " ")}on this machine.",
                OwnCommand.In(layout, "hsm list")
            );
        }

        foreach (var hsm in hsms)
        {
            await RequireUnsealedAsync(hsm, cancel);
        }

        await WarnOfSeededKeysAsync(cluster, cancel);

        // The change destroys root.key, which earlier backups need.
        new RootKeyCopies(layout).CopyKeysUsedIn(layout.Regions, hsms);
        new RootKeyCopies(layout).CopyKeysUsedIn(layout.Backups, hsms);
        var replacesClusterKey = false;
        foreach (var hsm in hsms)
        {
            var wrappingKeysBefore = RootOfTrustFiles.CountWrappingKeys(layout.Hsm(hsm.Id));
            await ChangeAsync(hsm, options, cancel);
            replacesClusterKey |= RootOfTrustFiles.CountWrappingKeys(layout.Hsm(hsm.Id)) > wrappingKeysBefore;
        }

        if (_clusters.Hsms(cluster).Any(hsm => RootsOfTrust.HasPassphrase(hsm.RootOfTrust)))
        {
            progress.Line(
                "If the service's credential contains an earlier passphrase, replace it (docs/start/installing.md). Otherwise the HSM stays sealed after its next start."
            );
        }

        if (!replacesClusterKey)
        {
            progress.Done("the root key is replaced; the cluster key is not");
            return;
        }

        await ReportRemainingStepsAsync(cluster, hsms, cancel);
        foreach (var hsm in hsms)
        {
            await RequireFinishedAsync(hsm, cancel);
        }

        progress.Done(
            "the root key and the cluster key are replaced. The HSMs re-encrypt the records in the background; `strongroom status` shows the progress"
        );
    }

    /// <summary>Waits until an HSM has replaced the cluster key. The HSM retries if another HSM came first.</summary>
    internal async Task AwaitFinishedAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var poll = new PollTimer(TimeSpan.FromMinutes(1), time);
        await poll.WaitUntilAsync(async () => !(await _clusters.ReportAsync(hsm, cancel)).FormerRootOpensStore, cancel);
        await RequireFinishedAsync(hsm, cancel);
    }

    private async Task WarnOfSeededKeysAsync(DeployedCluster cluster, CancellationToken cancel)
    {
        if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster)
        {
            return;
        }

        var report = await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { ChecksPolicies = true }, cancel);
        if (report is null)
        {
            progress.Warning("The KMS does not answer, so it was not checked for seeded keys. Run `strongroom doctor` when it serves.");
        }

        foreach (var finding in KmsSeeding.FindSeededKeys(layout, report))
        {
            progress.Warning($"No root of trust protects seeded keys: {finding.Text}.");
        }
    }

    private async Task RequireUnsealedAsync(HsmRecord hsm, CancellationToken cancel)
    {
        try
        {
            var state = (HsmState)(await _clusters.DescribeHsmAsync(hsm, cancel)).State;
            if (state is not (HsmState.Sealed or HsmState.Failed))
            {
                return;
            }
        }
        catch (HsmUnreachableException)
        {
            // The status below names the cause.
        }

        var status = await new StatusReader(layout, time).ReadHsmAsync(hsm.Hsm, cancel);
        if (!status.State.IsUnsealed())
        {
            throw new RefusalException(
                $"Nothing was changed, because {hsm.Hsm} is {status.State.ToText()}: {status.Cause}",
                NextCommand.For(layout.Root, status)
            );
        }
    }

    private async Task RequireFinishedAsync(HsmRecord hsm, CancellationToken cancel)
    {
        var report = await _clusters.ReportAsync(hsm, cancel);
        if ((HsmState)report.State is HsmState.Sealed or HsmState.Failed or HsmState.Unaccepted || report.FormerRootOpensStore)
        {
            throw new RefusalException(
                $"{hsm.Hsm} has its new root of trust, but the earlier secret opens the store until the cluster key is replaced. The HSM does that as soon as it can. To see why it waits, run:",
                OwnCommand.In(layout, "doctor")
            );
        }
    }

    private async Task ReportRemainingStepsAsync(DeployedCluster cluster, HsmRecord[] changed, CancellationToken cancel)
    {
        var allIds = (await _clusters.DescribeAsync(cluster, cancel)).Hsms.Select(hsm => hsm.Hsm);
        var others = allIds.Except(changed.Select(hsm => hsm.Hsm)).ToArray();
        if (others is not [])
        {
            progress.Warning(
                $"This run has not changed {string.Join(", ", others)}. An HSM that still has the earlier secret also gets the new cluster key, so change it too."
            );
        }

        progress.Line(
            $"Earlier backups open only with the earlier passphrase, shares or root.key. This includes the automatic ones in {layout.Regions} and in the backup repository."
        );
        progress.Line(
            "If that secret has leaked, also replace the keys in those backups, the cluster's TLS key, the KMS's metadata key and the HSM's identity: docs/operate/roots-of-trust.md"
        );
        progress.Line("An automatic backup follows. Before you discard the earlier secret, check that a new backup arrives:");
        progress.Command(OwnCommand.In(layout, "backup create", "--cluster", cluster.Cluster, "--region", new RegionFiles(layout).RegionOf(cluster)));
    }

    private async Task ChangeAsync(HsmRecord hsm, string[] options, CancellationToken cancel)
    {
        progress.Note($"{hsm.Hsm} of {hsm.Cluster}");
        string[] arguments = ["set-root-of-trust", "--state", layout.Hsm(hsm.Id), .. options];
        var versionBefore = RootOfTrustFiles.VersionOf(layout.Hsm(hsm.Id));
        var keyRegions = hsm.RootOfTrust == RootsOfTrust.InFile ? new RegionFiles(layout).FindRegionsWith(hsm.Hsm) : [];
        var isChanged = await commands.RunAsync(arguments, takesPassphrase: true, cancel);
        RootsOfTrust.UpdateSettings(layout, hsm); // Also after a refusal, because an earlier run may have been interrupted here.
        if (!isChanged)
        {
            var outcome =
                RootOfTrustFiles.VersionOf(layout.Hsm(hsm.Id)) == versionBefore
                    ? $"{hsm.Hsm} keeps its root of trust; the line above says why."
                    : $"{hsm.Hsm} has its new root of trust, but the change was interrupted. Unseal it with the new secret from now on.";
            throw new RefusalException(outcome, $"Remove the cause, and repeat the command for {hsm.Hsm}.");
        }

        if (hsm.RootOfTrust == RootsOfTrust.InFile)
        {
            progress.Warning(
                RootOfTrustFiles.FindRootKeyCopy(layout, hsm.Hsm) is { } copy
                    ? $"{copy} opens the earlier backups of {hsm.Hsm}, with all keys of their time. Move it to another medium."
                    : $"root.key of {hsm.Hsm} is destroyed. You need a copy of it to open earlier backups."
            );
            foreach (var region in keyRegions)
            {
                progress.Warning(
                    $"The repository of {region} keeps the earlier root.key beside each earlier backup, encrypted under region.key. So region.key opens these backups. When a new backup has passed its test, delete them with `aws cloudhsmv2 delete-backup`."
                );
            }
        }
    }
}
