using System.Net;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Sandbox;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Puts the KMS and the settings of a restored cluster into use, and collects what is missing. Each step can be repeated.</summary>
internal sealed class RestoredParts(Layout layout, DeployedCluster cluster, IProgress<ProgressReport> progress, TimeProvider time)
{
    private readonly KmsInBackups _kms = new(layout);
    private readonly RepositoriesInBackups _repositories = new(layout, cluster);

    public List<RefusalException> Missing { get; } = [];

    /// <summary>Whether the original cluster may still run.</summary>
    public bool IsTrial { get; init; }

    /// <summary>Whether the KMS came without a server, so that admins must enrol the new one.</summary>
    public bool NeedsEnrolment { get; private set; }

    /// <param name="address">
    /// Used if the endpoint can't keep the backup's address. Defaults to the replaced endpoint's address, or loopback.
    /// </param>
    /// <param name="replacesEndpoint">Whether the backup's endpoint may replace the deployment's.</param>
    public async Task InstallKmsAsync(IPAddress? address, bool replacesEndpoint, CancellationToken cancel)
    {
        if (_kms.WaitingCluster is { } other && other != cluster.Cluster)
        {
            var cause = $"The backup's KMS was not restored, because the KMS of {other} waits in {_kms.WaitingFolder}.";
            Missing.Add(new RefusalException(cause, "Restore the backup into another --dir."));
            return;
        }

        _repositories.TakeFrom(_kms.WaitingFolder);
        var oldEndpoint = replacesEndpoint || _kms.ReplacesKms ? new EndpointFiles(layout).Read() : null;
        foreach (var place in _kms.MovedRecords)
        {
            progress.Done($"moved the KMS's records that were in etcd to {place}");
        }

        if (_kms.ReplacesKms)
        {
            SetAside("KMS and endpoint");

            // Restart the KMS, which would write its old records from memory into the restored files. It may have
            // recreated its folders meanwhile, so set them aside again. KmsReturn later waits until the KMS serves.
            await new SupervisorControl(layout, time).RestartAsync(ServersProgram.Name, cancel);
            _kms.SetAside(time);
        }
        else if (replacesEndpoint)
        {
            SetAside("endpoint");
        }

        try
        {
            NeedsEnrolment = _kms.LacksServer;
            address ??= oldEndpoint is null ? null : IPAddress.Parse(oldEndpoint.Address);
            if (_kms.Install(cluster, address, time, IsTrial) is { } installed)
            {
                var (endpoint, isWhereItWas) = installed;
                await new SupervisorControl(layout, time).StartAsync(cancel);
                var addressNote = isWhereItWas ? ", as before" : $"; they reached it elsewhere before, so give them {layout.EnvironmentFile}";
                progress.Done($"AWS's clients will reach its KMS at {endpoint.Url}{addressNote}");
            }
            else if (new KmsFiles(layout).Read()?.Cluster != cluster.Cluster)
            {
                Missing.Add(new("The backup's KMS is missing, because the cluster was first restored without it.", "Restore the backup into another --dir."));
            }
        }
        catch (RefusalException refusal) when (refusal.Problem == Problem.KmsInTheWay)
        {
            Missing.Add(new(refusal.Message, BackupFindings.ExplainUsingKms(layout)));
        }
    }

    // A restore chooses the backup with the highest epoch. So the HSMs skip the epochs of all stored backups,
    // including those that a trial restore has made.
    private async Task OutrankStoredBackupsAsync(ListedBackup[] listed, CancellationToken cancel)
    {
        const ulong MaxEpoch = 1_000_000;
        var lastEpoch = listed
            .Where(backup => backup.Entry is { Position.Epoch: <= MaxEpoch } entry && entry.Content == cluster.Cluster)
            .Max(backup => backup.Entry!.Position?.Epoch);
        if (lastEpoch is null)
        {
            return;
        }

        var clusters = new ClusterControl(layout);
        foreach (var hsm in clusters.Hsms(cluster))
        {
            await using var control = new ControlClient(clusters.ControlSocket(hsm));
            await control.SkipEpochsAsync(lastEpoch.Value, cancel);
        }
    }

    private void SetAside(string description)
    {
        if (_kms.SetAside(time) is { } folder)
        {
            progress.Done($"moved this deployment's {description}, with its users and access keys, to {folder}");
        }
    }

    public void NoteMissingKms() =>
        Missing.Add(
            new(
                "The backup was made without the cluster's KMS, so no KMS key is restored.",
                "If you need them, restore a backup whose first line begins with `strongroom-backup 3` into another --dir. Otherwise, accept this one."
            )
        );

    /// <summary>Sets up the repository. Call it after <see cref="InstallKmsAsync"/>, which sets the region.</summary>
    /// <param name="takesRepositories">Whether to use the repositories and the audit settings that the backup names.</param>
    /// <param name="source">The repository that the backup came from, and its region key. Null for a file.</param>
    public async Task InstallRepositoriesAsync(bool takesRepositories, CancellationToken cancel, (RegionRecord Store, string? Key)? source = null)
    {
        var regions = new RegionFiles(layout);
        var hadRepository = regions.RegionsWithRepository.Contains(regions.RegionOf(cluster));
        if (takesRepositories)
        {
            if (new SettingsInBackups(layout, cluster).Install())
            {
                progress.Done("restored the settings for the audit log and for wrong passphrases");
                progress.Line("An HSM that already serves uses them after `strongroom hsm restart`.");
            }

            _repositories.Install();
        }
        else
        {
            _repositories.Discard();
        }

        var repository = new RestoredRepository(layout, cluster, progress);
        if (takesRepositories && source is { } origin)
        {
            await repository.ChooseRepositoryAsync(origin.Store, origin.Key, hadRepository, cancel);
        }

        if (regions.ReadTarget(regions.RegionOf(cluster)) is not { } target)
        {
            progress.Warning($"Its backups stay on this machine, in {layout.Regions}. `strongroom backup repository set` sends them elsewhere.");
            return;
        }

        var notArriving = $"The backups of {cluster.Cluster} go to {target.Store}, but don't arrive there yet.";
        try
        {
            var listed = await ListedBackup.ListAsync(target, cancel);
            await OutrankStoredBackupsAsync(listed, cancel);
            if (takesRepositories && await repository.ChooseKeyAsync(target, listed, source?.Key, cancel) is { } staleKeyAdvice)
            {
                Missing.Add(staleKeyAdvice);
            }

            ServiceFolders.Require(layout, target);
            progress.Done($"its daily backups go to {target.Store}");
            if (takesRepositories && source?.Store.Store is { } sourceStore && sourceStore != target.Store)
            {
                progress.Warning(
                    $"That was the repository when the backup was made. If {sourceStore} has replaced it, choose that again with `strongroom backup repository set`. "
                        + "Give its present key with --region-key. Until then, searches lack the logs from after that change."
                );
            }

            if (takesRepositories && source is null)
            {
                progress.Line("If this is only a drill, stop here, and restore into another --dir with --drill.");
            }
        }
        catch (RefusalException refusal)
        {
            var remedy = refusal.Remedy ?? "Make the repository available on this machine, or choose another with `strongroom backup repository set`.";
            Missing.Add(new($"{notArriving} {refusal.Message}", remedy));
        }
    }
}
