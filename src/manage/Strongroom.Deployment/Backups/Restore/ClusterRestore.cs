using System.Net;
using System.Security.Cryptography;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>
/// The procedure of <c>strongroom restore</c>: loads a backup into a new HSM, and puts its KMS and settings into use. With <c>--repository</c>,
/// <see cref="RepositoryRestore"/> fetches the newest backup, and repeats this procedure with the next one if that is damaged. The restored HSM serves only
/// after admins have accepted it, because a backup brings back deleted users and keys.
/// Their passwords are in the backup, so they can't be checked earlier.
/// </summary>
public sealed class ClusterRestore(Layout layout, RestoreInput input, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time)
{
    internal const string AcceptanceStepId = "accept";

    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);
    private readonly Journal _journal = new(layout);
    private readonly RestoreOptions _options = input.Options;
    private readonly ReadableCopies _copies = new(DownloadFolder.OfRestore(layout), input.Options);
    private readonly string _continueCommand = OwnCommand.FromJournal(layout.Root, LoadedBackup.Command, input.OptionsToContinue);

    // Earlier steps set these for later ones.
    private NewHsm _newHsm = input.Hsm;
    private RestoreChecks _checks = null!;
    private RestoredParts? _parts;
    private JournalEntry? _earlierRun;
    private string? _originalCa = input.Options.IdentityCa;
    private HsmRunState _stateAtStart;
    private bool _isUnsealedFromPipe;
    private bool _wasAccepted;

    /// <summary>Whether this run includes the acceptance. Otherwise <c>store accept</c> follows.</summary>
    public bool IncludesAcceptance => _options.IsAcceptedNext || _wasAccepted;

    internal Procedure Procedure =>
        new(
            LoadedBackup.Command,
            [
                Check("check that the backup fits this deployment", CheckDeployment),
                Prepare("create an empty etcd", CreateEtcdAsync, id: "create-etcd").Unless(() => MachineName is null || HasHsm()),
                Prepare("create the HSM", CreateHsmAsync, id: "create-hsm").Unless(HasHsm),
                Ensure("start and unseal the HSM", StartHsmAsync, id: "start-hsm"),
                Check("check that the HSM has no other cluster", () => _checks.RequireSameRestore(Hsm, _stateAtStart), id: "check-hsm")
                    .Unless(() => !WasLoaded()),
                Prepare("certify the HSM", cancel => _provisioner.CertifyAsync(Hsm, _newHsm.Ceremony, input.RootsPassphrase, cancel), id: "certify")
                    .Unless(WasLoaded),
                Change("load the backup", LoadAsync, id: "load").Unless(WasLoaded),
                Ensure("forget the secrets", ForgetSecrets, id: "forget-secrets"),
                Change("install the KMS", InstallKmsAsync, id: "install-kms").Unless(() => _wasAccepted),
                // If the repository answers, this also raises the epoch above that of its backups, so that the next restore prefers the new ones.
                Change("put the repository and the audit settings into use", InstallRepositoryAsync, id: "install-repository").Unless(() => _wasAccepted),
                // The choice is doubtful if the repository has a later upload that claims to be older. A person must compare the two first.
                Change("let the admins accept the cluster, and apply its shared settings", AcceptAsync, id: AcceptanceStepId)
                    .Unless(() => !IncludesAcceptance || _options.IsDoubtful)
                    .WithoutLock(),
            ]
        )
        {
            Cluster = input.Backup.Cluster,
            OptionsToContinue = input.OptionsToContinue,
            KeptOptions =
            [
                .. KeptOption.ForNames(() => Cluster.Member is not null || HasHsm(), "--store", "--machine", "--address"),
                .. KeptOption.ForNames(HasHsm, "--etcd-endpoints", "--etcd-ca", "--etcd-cert", "--etcd-key"),
                .. KeptOption.OfNewHsm(HasHsm),
            ],
            Pauses = () => !IncludesAcceptance || _options.IsDoubtful || _checks.IsKmsWaiting,
        };

    private DeployedCluster Cluster => _clusters.Adopt(input.Backup.Cluster, input.Backup.Mode, time);

    // If an earlier run has created an etcd, the HSM must use it, even if --store is left out now.
    private string? MachineName => Cluster.Member?.Name ?? _options.Machine;

    private HsmRecord Hsm => _clusters.Hsms(Cluster)[0];

    private string AcceptCommand => OwnCommand.In(layout, "store accept", "--cluster", Cluster.Cluster);

    // A drill must not write to the original's repository and receivers. A copy without the KMS serves only to rescue keys, so it is a drill too.
    private bool IsTrial => _options.WithoutRegionStore || _options.WithoutKms;

    /// <summary>Whether DIR has an unfinished restore. Its journal exists before strongroom.json does.</summary>
    public static bool HasBegun(Layout layout) => new Journal(layout).Read().Any(entry => entry.Command == LoadedBackup.Command);

    /// <summary>Whether an HSM in DIR has this cluster's keys. A repeated restore then certifies no HSM.</summary>
    public static bool HasLoaded(Layout layout, string? cluster) =>
        DeploymentFile.Read(layout).Hsms.Any(hsm => hsm.Cluster == cluster && layout.HasJoined(hsm.Id));

    /// <summary>Whether an unfinished restore of this cluster began as a drill.</summary>
    public static bool BeganAsDrill(Layout layout, string cluster)
    {
        var earlierRun = new Journal(layout).Find(LoadedBackup.Command, cluster);
        return earlierRun is not null && RestoreChecks.IsDrill(earlierRun);
    }

    /// <summary>Whether DIR has an HSM from a real restore: one without --drill and without --without-kms.</summary>
    public static bool HasReplacedLostSite(Layout layout) => DeploymentFile.Read(layout).Hsms.Any(hsm => new HsmClusterFiles(layout, hsm.Id).ReplacesLostSite);

    /// <summary>Returns this machine's name if an unfinished restore has created an etcd. Otherwise returns null.</summary>
    public static string? FindEarlierMachine(Layout layout) =>
        DeploymentFile.Read(layout).Clusters.FirstOrDefault(cluster => cluster.Member is not null && IsBeingRestored(layout, cluster))?.Member?.Name;

    private static bool IsBeingRestored(Layout layout, DeployedCluster cluster) => new Journal(layout).Find(LoadedBackup.Command, cluster.Cluster) is not null;

    /// <returns>The parts that could not be restored.</returns>
    public async Task<IReadOnlyList<RefusalException>> RunAsync(CancellationToken cancel)
    {
        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        if (IdentityCaId.Differs(_newHsm.Ceremony, _originalCa))
        {
            progress.Warning(
                $"Warning: the restored cluster has the identity CAs in {_newHsm.Ceremony} instead of its original ones. If that is a mistake, restore again before clients write. {EarlierChoices.AdviseEmptyFolder(layout)}"
            );
        }

        if (IncludesAcceptance && _options.IsDoubtful)
        {
            throw new RefusalException(
                "The cluster is restored but not accepted, because of the warning above. If this is the right backup, run:",
                AcceptCommand
            );
        }

        if (_wasAccepted && _earlierRun?.Backup?.Missing is { } missing)
        {
            throw new RefusalException($"The cluster serves, but the interrupted run has reported this: {missing}", OwnCommand.In(layout, "status"));
        }

        return _parts?.Missing ?? [];
    }

    // Returns the --address of an earlier run, or null. A loopback address means that the option was not given.
    private IPAddress? FindEarlierAddress()
    {
        var address = IPAddress.Parse(Hsm.Address);
        return _earlierRun is null || IPAddress.IsLoopback(address) ? null : address;
    }

    private bool HasHsm() => _clusters.Hsms(Cluster) is not [];

    private bool WasLoaded() => _stateAtStart != HsmRunState.Blank;

    private void CheckDeployment()
    {
        var hsms = _clusters.Hsms(Cluster);
        _earlierRun = _journal.Find(LoadedBackup.Command, Cluster.Cluster);
        _checks = new(layout, input, _earlierRun, progress);
        _checks.RequireFittingOptions(hsms);

        // If the cluster is already here, a later step refuses the restore.
        var isAlreadyHere = _earlierRun is null && hsms.Any(hsm => layout.HasJoined(hsm.Id));
        if (!isAlreadyHere)
        {
            new EarlierChoices(layout, Cluster, hsms.FirstOrDefault()).RefuseConflicts(_newHsm.Given, EarlierChoices.AdviseEmptyFolder(layout));
        }

        _checks.CheckIdentityCas(hsms.FirstOrDefault());
        _newHsm = _newHsm with { RootOfTrust = _checks.ChooseRootOfTrust(hsms.FirstOrDefault()), Like = input.Path };
        if (HasHsm())
        {
            FipsFiles.RequireSameOptions(layout, Hsm, _newHsm.Options);
        }
    }

    private async Task CreateEtcdAsync(CancellationToken cancel)
    {
        var etcd = await new NewEtcd(layout, time).CreateAsync(Cluster, MachineName!, _newHsm.Address!, cancel);
        _newHsm = _newHsm with { Store = etcd.Location, Address = IPAddress.Parse(etcd.Cluster.Member!.Address) };
    }

    private async Task CreateHsmAsync(CancellationToken cancel)
    {
        new KmsInBackups(layout).DiscardWaiting(Cluster.Cluster);
        new LostKmsServersFile(layout, Cluster.Id).Delete(); // It may list the servers of another backup.
        await _provisioner.CreateAsync(Cluster, _newHsm, cancel);
    }

    // The same secret usually unseals the new HSM and opens the backup. A pipe delivers it only once, so
    // strongroom-hsm keeps it for the second use.
    private async Task StartHsmAsync(CancellationToken cancel)
    {
        var needsPipe = commands.Source != SecretSource.Terminal && RootsOfTrust.NeedsPerson(Hsm.RootOfTrust);
        _isUnsealedFromPipe = needsPipe && (await _provisioner.StartProcessAsync(Hsm, cancel)).State == HsmRunState.Sealed;
        _stateAtStart = await _provisioner.StartAndKeepSecretsAsync(Hsm, _continueCommand, unsealsFromPipe: true, cancel);
        _wasAccepted = _stateAtStart == HsmRunState.Active && !_checks.IsKmsWaiting;
    }

    private async Task LoadAsync(CancellationToken cancel)
    {
        CryptographicOperations.ZeroMemory(input.RootsPassphrase); // Only the earlier step "certify" needs it.
        var id = Path.GetFileNameWithoutExtension(input.Path);
        UpdateJournal(_ => new LoadedBackup(BackupFingerprint.Of(input.Path), _options.WithoutKms, _options.WithoutRegionStore) { Id = id });
        new SharedSettings(layout).PrepareRestore(Cluster.Cluster, IsTrial);
        try
        {
            var (path, options) = _copies.CopyIfUnreadable(input.Path, file => ServiceUnit.CanRead(layout, file));
            var loading = new BackupLoading(layout, Cluster, commands) { IsByOperator = true };
            var isLoaded = await loading.RunAsync(layout.Hsm(Hsm.Id), path, options, cancel);
            if (isLoaded)
            {
                return;
            }
        }
        finally
        {
            _copies.Delete();
        }

        // The HSM has refused. That is fine if it has just finished loading for a killed run: it is then Unaccepted.
        var description = await _clusters.DescribeHsmAsync(Hsm, cancel);
        if ((HsmState)description.State != HsmState.Unaccepted)
        {
            throw await ExplainFailureAsync(cancel);
        }

        progress.Note($"{Hsm.Hsm} was still restoring the backup from an earlier run.");
    }

    private void ForgetSecrets()
    {
        CryptographicOperations.ZeroMemory(input.RootsPassphrase);
        commands.ForgetSecrets();
        _copies.Delete(); // Also deletes the copies that a killed run has left.
        _options.WhenLoaded?.Invoke();
    }

    private async Task InstallKmsAsync(CancellationToken cancel)
    {
        _parts = new(layout, Cluster, progress, time) { IsTrial = IsTrial };
        new SharedSettings(layout).PrepareRestore(Cluster.Cluster, IsTrial);
        _clusters.SaveTrustAnchor(Cluster, (await _clusters.GetCertificatesAsync(Cluster, cancel)).TrustAnchor);
        progress.Done($"{Cluster.Cluster} is restored into {Hsm.Hsm}, which will serve on {Hsm.Address}");
        if (!_options.WithoutKms && input.Backup.HasKms)
        {
            if (!IsTrial && !_options.KeepsKmsServers)
            {
                new LostKmsServersFile(layout, Cluster.Id).Create();
            }

            new SharedSettings(layout).PrepareRestoreOfKms();
            await _parts.InstallKmsAsync(_options.Address ?? FindEarlierAddress(), _options.ReplaceEndpoint, cancel);
        }
        else if (new KmsFiles(layout).Read()?.Cluster == Cluster.Cluster)
        {
            progress.Warning(
                $"No KMS was restored. {layout.Root} keeps the one that it has. Its keys work only if the restored cluster has their domain keys."
            );
        }
        else if (!_options.WithoutKms && input.Backup.LacksKms)
        {
            _parts.NoteMissingKms();
        }
    }

    private async Task InstallRepositoryAsync(CancellationToken cancel)
    {
        // Without a manifest, only the opened backup names its CAs.
        if (_originalCa is null)
        {
            _originalCa = new IdentityCaInBackups(layout, Cluster).ReadRestored();
            RestoreChecks.CompareIdentityCas(_newHsm.Ceremony, _originalCa, progress);
            if (IdentityCaId.Differs(_newHsm.Ceremony, _originalCa) && !input.ConfirmOtherCas())
            {
                throw new RefusalException("The restore has stopped before the admins accept it.", EarlierChoices.AdviseEmptyFolder(layout));
            }
        }

        await _parts!.InstallRepositoriesAsync(takesRepositories: !IsTrial, cancel, _options.Source);
        if (!IsTrial)
        {
            new HsmClusterFiles(layout, Hsm.Id).MarkReplacesLostSite();
        }

        if (!IncludesAcceptance)
        {
            progress.Line("It serves once an admin of the cluster has accepted it:");
            progress.Command(AcceptCommand);
        }

        if (_parts.NeedsEnrolment)
        {
            progress.Line("The backup is from a machine without a KMS server. So the KMS serves only after an admin has also enrolled this server:");
            progress.Command(OwnCommand.In(layout, "kms enable"));
        }

        progress.Line("Applications keep their keys and passwords; only the HSM's address in their configuration changes.");
        _parts.Missing.ForEach(input.ShowMissing);
        if (_parts.Missing is [var first, ..])
        {
            UpdateJournal(loaded => loaded is null ? null : loaded with { Missing = first.Message });
        }
    }

    private async Task AcceptAsync(CancellationToken cancel)
    {
        UpdateJournal(loaded => loaded is null ? null : loaded with { AcceptedId = Path.GetFileNameWithoutExtension(input.Path) });
        var acceptance = new StoreAcceptance(layout, Cluster, input.AskAdmins, progress, time)
        {
            WaivesFipsProvider = input.WaivesFipsProvider,
            EndsRestore = false,
            AreAdminsNamed = _options.IsAcceptedNext,
        };
        try
        {
            await acceptance.RunAsync(cancel);
            await ClientFiles.WriteMissingAsync(layout, Cluster, cancel);
        }
        catch (RefusalException) when (acceptance.IsClusterAccepted)
        {
            // The refusal names the command that does the rest, such as `kms enable`.
            acceptance.EndRestore();
            throw;
        }
    }

    private void UpdateJournal(Func<LoadedBackup?, LoadedBackup?> change) =>
        _journal.Change(LoadedBackup.Command, Cluster.Cluster, entry => entry is null ? null : entry with { Backup = change(entry.Backup) });

    // Returns the error for a failed load. An HSM that was unsealed from a pipe is also restarted, which seals it.
    // The next run then expects the same input lines, and notices a mistyped new passphrase.
    private async Task<RefusalException> ExplainFailureAsync(CancellationToken cancel)
    {
        var failed = $"{Hsm.Hsm} did not restore the backup; the line above says why.";
        if (!_isUnsealedFromPipe)
        {
            var alternative = _options.AtLeast is null ? "" : " Or choose another backup with --backup.";
            return new(failed, $"Correct that, and repeat the command.{alternative}");
        }

        await new SupervisorControl(layout, time).RestartAsync(Hsm.Hsm, cancel);
        await _provisioner.StartProcessAsync(Hsm, cancel);
        return new(
            $"{failed} It is sealed again, and keeps the secret that it got first. If that was mistyped, begin again in an empty --dir. In a pipe, give the new HSM's passphrase or shares first, and then those of the backup if they differ. Or use two commands:",
            $"{OwnCommand.In(layout, "unseal")}\n{_continueCommand}"
        );
    }
}
