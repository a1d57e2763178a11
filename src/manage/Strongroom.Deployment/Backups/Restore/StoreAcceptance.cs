using Strongroom.Client;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Kms.Records;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Lets admins accept a cluster's store that its HSMs refuse to serve, and the older records of its KMS.</summary>
/// <param name="askAdmins">Returns the admins' credentials. It is called for each decision.</param>
public sealed class StoreAcceptance(
    Layout layout,
    DeployedCluster cluster,
    Func<WireAdminWord[]> askAdmins,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan SettingsTimeout = TimeSpan.FromSeconds(60);
    private readonly ClusterControl _clusters = new(layout);
    private readonly LostKeyChanges _lostKeyChanges = new(layout, progress);
    private bool _areSignaturesUsed;

    /// <summary>Whether the admins also turn the setting require-fips-provider off.</summary>
    public bool WaivesFipsProvider { get; init; }

    /// <summary>False if the restore itself is running, and ends its entry in the journal.</summary>
    internal bool EndsRestore { get; init; } = true;

    /// <summary>Whether the command line names the admins, who can then be asked for later steps too.</summary>
    internal bool AreAdminsNamed { get; init; }

    /// <summary>Whether no HSM waits for the admins any more. The KMS may still do so.</summary>
    internal bool IsClusterAccepted { get; private set; }

    // A recovery ignores an unfinished restore, because a recovery must not stop halfway.
    private bool IsRecovering => cluster.Member is { IsRecovering: true };

    // With etcd, the KMS's servers may all be on other machines.
    private bool MayHaveKms =>
        cluster.Member is not null || new KmsFiles(layout).Read()?.Cluster == cluster.Cluster || new KmsInBackups(layout).WaitingCluster == cluster.Cluster;

    /// <summary>Lets the admins accept the store. Throws unless the HSMs and the KMS serve afterwards.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        RequireRestoreIsReady();
        await AwaitForkBackupsAsync(cancel);
        var isDecided = await AcceptAtHsmsAsync(cancel);
        IsClusterAccepted = true;
        _lostKeyChanges.Report();
        var lostServers = new LostKmsServers(layout, cluster, progress, time);
        if (isDecided)
        {
            await lostServers.RecordAsync(cancel);
        }

        if (EndsRestore)
        {
            EndRestore();
        }

        // Start all servers, including the KMS. Do so even if nothing was accepted: an earlier run may have ended here.
        await new SupervisorControl(layout, time).StartAsync(cancel);

        // An HSM that served during the acceptance fails at the new epoch. The supervisor then restarts it.
        bool WillRestart(HsmStatus hsm) => isDecided && hsm is { State: HsmRunState.Failed, IsSupervised: true };
        var hsms = await AwaitSettledAsync(hsm => IsStarting(hsm) || WillRestart(hsm), cancel);
        var failed = Array.FindAll(hsms, hsm => !Serves(hsm));
        foreach (var hsm in failed)
        {
            progress.Warning($"{hsm.Hsm} is {hsm.State.ToText()}{(hsm.Cause.Length > 0 ? $": {hsm.Cause}" : "")}");
        }

        // Warn before waiting for the KMS. That wait fails if the accepted store lacks this machine's KMS server.
        ReturnedKmsServers.Warn(layout, cluster, hsms, progress);
        var anyServes = failed.Length < hsms.Length;
        if (anyServes && new KmsFiles(layout).Read()?.Cluster == cluster.Cluster && new EndpointFiles(layout).Exist)
        {
            await RequireClientCertificateAsync(hsms, cancel);
            await KmsReturn.AwaitAsync(layout, statement => ApproveForKmsAsync(statement, cancel), progress, time, cancel, _lostKeyChanges.Report);
            if (lostServers.ArePending && !IsRecovering)
            {
                var askWithoutNewPrompt = isDecided || AreAdminsNamed ? askAdmins : null;
                await lostServers.WithdrawAsync(askWithoutNewPrompt, cancel);
            }
            else if (isDecided)
            {
                progress.Note("KMS servers that were withdrawn after this store was copied are enrolled again. `strongroom kms server list` lists all.");
            }
        }

        if (failed is [var first, ..])
        {
            var next = NextCommand.For(layout.Root, first);
            throw new RefusalException($"{first.Hsm} does not serve.", string.IsNullOrEmpty(next) ? null : next);
        }

        await ApplySettingsAsync(cancel);
    }

    /// <summary>Removes the restore from the journal, unless its KMS still waits to be installed.</summary>
    /// <remarks>A later acceptance is then not mistaken for a part of this restore.</remarks>
    internal void EndRestore()
    {
        if (new KmsInBackups(layout).WaitingCluster != cluster.Cluster)
        {
            new Journal(layout).End(LoadedBackup.Command, cluster.Cluster);
        }
    }

    // Writes the cluster's restored settings into this machine's files, and waits until the servers have written the
    // KMS's settings. The settings can be read only after admins have accepted the cluster.
    private async Task ApplySettingsAsync(CancellationToken cancel)
    {
        var settings = new SharedSettings(layout);
        for (var poll = new PollTimer(SettingsTimeout, time); settings.IsRestoring(cluster.Cluster); await poll.PauseAsync(cancel))
        {
            var (_, failures) = settings.Update(withKms: false);
            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"{cluster.Cluster} serves, but not all settings of its backup are in use. {failures.FirstOrDefault("`strongroom logs` says why.")}",
                    $"Remove the cause, and run:\n{OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster)}"
                );
            }
        }
    }

    // Refuses if a restore has not reached its acceptance step. Accepting now would skip the steps before it.
    private void RequireRestoreIsReady()
    {
        var restore = IsRecovering ? null : new Journal(layout).Find(LoadedBackup.Command, cluster.Cluster);
        if (restore is { IsPaused: false, Backup: not null, StepId: not ClusterRestore.AcceptanceStepId })
        {
            throw new RefusalException(
                $"The restore of {cluster.Cluster} is not ready to be accepted. Its last step was to {restore.Step}. Finish it first:",
                restore.CommandToContinue(layout)
            );
        }
    }

    // An acceptance discards the commits that only other machines have, so wait until those have backed them up.
    // Without a backup this only warns, because admins have the last word. That machine keeps its database and retries.
    private async Task AwaitForkBackupsAsync(CancellationToken cancel)
    {
        var machines = cluster.Member is { IsRecovering: false } ? new MachineList(layout, cluster).Known : [];
        foreach (var machine in machines)
        {
            var lostSide = new LostSide(() => MachinePort.FindStateWithRetryAsync(machine, cancel), time);
            if (await lostSide.AwaitBackupAsync(cancel) is { } fork)
            {
                var keysNote = fork.OwnBackup is { } file ? $"Its keys stay in DIR/backups/{file} there" : "It has no backup of them yet, so keep its disk";
                progress.Warning($"An acceptance gives up the commits that only the machine {machine.Name} has. {keysNote}.");
            }
        }
    }

    // Refuses if the cluster enforces mTLS and does not accept the KMS's client certificate.
    // First writes DIR/client if it is missing, because the operator must configure that certificate there.
    private async Task RequireClientCertificateAsync(HsmStatus[] hsms, CancellationToken cancel)
    {
        await ClientFiles.WriteMissingAsync(layout, cluster, cancel);
        var enforcesMtls = hsms.Any(hsm => hsm.Report.TrustAnchors.Count > 0);
        if (enforcesMtls && await MtlsProbe.FindRefusalAsync(await _clusters.ClientOptionsAsync(cluster, cancel), cancel) is { } cause)
        {
            throw new RefusalException(
                $"The KMS does not serve: {cause} Give this machine a certificate, and repeat the command:",
                $". {ShellWord.Quote(layout.EnvironmentFile)}\nconfigure-cli --client-cert-hsm-tls-file client.crt --client-key-hsm-tls-file client.key\n{OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster)}"
            )
            {
                Problem = Problem.ClientCertificateNeeded,
            };
        }
    }

    // Returns whether the admins have accepted a store. Begins at the HSM that has seen the newest write, because it
    // knows the newest members and the used epoch numbers. The other HSMs follow by themselves within seconds.
    private async Task<bool> AcceptAtHsmsAsync(CancellationToken cancel)
    {
        var hsms = await AwaitSettledAsync(IsStarting, cancel);
        bool RequiresProvider(HsmStatus hsm) => hsm.Report.Module.Fips is { RequiresProvider: true };
        if (WaivesFipsProvider && !hsms.Any(IsUnaccepted) && hsms.Any(RequiresProvider))
        {
            throw new RefusalException(
                "There is nothing to accept, so --waive-fips-provider has no effect.",
                "To end the requirement, an admin runs: cloudhsm-cli cluster setting set --require-fips-provider off"
            );
        }

        foreach (var hsm in hsms.Where(Serves))
        {
            progress.Line($"{hsm.Hsm}: there is nothing to accept.");
        }

        var isDecided = false;
        foreach (var id in hsms.Where(IsUnaccepted).OrderByDescending(AnchorOf).Select(hsm => hsm.Hsm))
        {
            // After a decision at another HSM, give this one time to follow it.
            var settled = await AwaitSettledAsync(other => isDecided && other.Hsm == id && IsUnaccepted(other), cancel);
            var hsm = settled.First(other => other.Hsm == id);
            if (IsUnaccepted(hsm))
            {
                progress.Line($"{id}: {hsm.Cause}");
                await AcceptAtOneHsmAsync(id, NextCommand.MayHaveNewerCopy(layout.Root, hsm), cancel);
                isDecided = true;
            }
            else if (Serves(hsm))
            {
                progress.Line($"{id}: follows this decision.");
            }
        }

        return isDecided;
    }

    private async Task AcceptAtOneHsmAsync(string id, bool isFork, CancellationToken cancel)
    {
        if (MayHaveKms)
        {
            _lostKeyChanges.Announce();
        }

        var credentials = askAdmins();
        _areSignaturesUsed = true;

        // The KMS opens its records as soon as an HSM serves, so it must be told first.
        var announcement = KmsReturn.AnnounceRollback(layout, cluster);
        var needsKmsDecision = isFork && !IsRecovering;
        // markedRecords is null unless this call marks the KMS's records as undecided. A failure then undoes the mark.
        var markedRecords = needsKmsDecision && FindSharedRecords() is { IsUndecided: false } records ? records : null;
        markedRecords?.RequireDecision();
        var hsm = _clusters.Hsms(cluster).First(other => other.Hsm == id);
        try
        {
            var accepted = await _clusters.AcceptStoreAsync(hsm, credentials, cancel, WaivesFipsProvider);
            progress.Done($"accepted as it was at epoch {accepted.Epoch}, sequence {accepted.Sequence}; epoch {accepted.NewEpoch} has begun, and {id} serves");
        }
        catch (HsmUnreachableException unsent) when (!unsent.MayHaveTakenEffect)
        {
            markedRecords?.MarkDecided();
            announcement?.UndoGoingBack();
            throw;
        }
        catch (HsmRefusedException)
        {
            var description = await _clusters.DescribeHsmAsync(hsm, cancel);
            if ((HsmState)description.State is not (HsmState.Active or HsmState.Initialized))
            {
                markedRecords?.MarkDecided();
                announcement?.UndoGoingBack();
                throw;
            }

            progress.Line($"{id}: was accepted meanwhile, by another command.");
        }
    }

    private Task<ReadOnlyMemory<byte>> ApproveForKmsAsync(string statement, CancellationToken cancel)
    {
        _lostKeyChanges.Announce();
        return _clusters.ApproveRepairAsync(cluster, statement, AskAdminsForKms(), cancel);
    }

    // A signature is valid for only one statement. Used again, it would count as a wrong password, so it is dropped.
    private WireAdminWord[] AskAdminsForKms()
    {
        var credentials = Array.ConvertAll(askAdmins(), credential => _areSignaturesUsed ? credential with { Signature = null } : credential);
        _areSignaturesUsed = true;
        return credentials;
    }

    // Returns a result only if this machine runs the cluster's KMS, and that KMS shares its records in etcd.
    private OlderRecords? FindSharedRecords()
    {
        var files = new KmsFiles(layout);
        return files.Read() is { IsShared: true } kms && kms.Cluster == cluster.Cluster ? new(files.Folder) : null;
    }

    // Returns the cluster's HSMs of this machine. Waits for some time while one of them is about to change its state.
    private async Task<HsmStatus[]> AwaitSettledAsync(Predicate<HsmStatus> isChanging, CancellationToken cancel)
    {
        var poll = new PollTimer(SettleTimeout, time);
        while (true)
        {
            var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
            var hsms = Array.FindAll(status.Hsms, hsm => hsm.Cluster == cluster.Cluster);
            if (!Array.Exists(hsms, isChanging) || poll.IsOver)
            {
                return hsms;
            }

            await poll.PauseAsync(cancel);
        }
    }

    internal static bool Serves(HsmStatus hsm) => hsm.IsServing || hsm.State == HsmRunState.Initialized;

    private static bool IsUnaccepted(HsmStatus hsm) => hsm.State == HsmRunState.Unaccepted;

    internal static bool IsStarting(HsmStatus hsm) =>
        hsm.State switch
        {
            HsmRunState.Down => hsm.IsSupervised,
            HsmRunState.Starting => true,
            HsmRunState.Sealed => hsm.RootOfTrust == RootsOfTrust.InFile, // It unseals itself, but waits for its store.
            HsmRunState.Active => !hsm.IsServing,
            _ => false,
        };

    internal static (ulong Epoch, ulong Sequence) AnchorOf(HsmStatus hsm) => (hsm.Report.Anchor?.Epoch ?? 0, hsm.Report.Anchor?.Sequence ?? 0);
}
