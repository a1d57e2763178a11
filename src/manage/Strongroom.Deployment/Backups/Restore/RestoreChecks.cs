using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Refuses a restore that does not fit the deployment or an earlier run. It changes nothing.</summary>
/// <param name="earlier">The journal's entry of an earlier run; null if there is none.</param>
internal sealed class RestoreChecks(Layout layout, RestoreInput input, JournalEntry? earlier, IProgress<ProgressReport> progress)
{
    private readonly string _cluster = input.Backup.Cluster;
    private readonly RestoreOptions _options = input.Options;
    private readonly KmsInBackups _kms = new(layout);

    /// <summary>Whether a restored KMS waits to be put into use, and is not known to be another cluster's.</summary>
    public bool IsKmsWaiting => new RestoredKmsFolder(layout).Exists && (_kms.WaitingCluster ?? _cluster) == _cluster;

    public void RequireFittingOptions(HsmRecord[] hsms)
    {
        var wantsKms = input.Backup.HasKms && !_options.WithoutKms;
        var isLoaded = hsms.Any(hsm => layout.HasJoined(hsm.Id));
        if (wantsKms && !isLoaded)
        {
            _kms.RequireRoom(_cluster, _options.ReplaceEndpoint);
        }

        if (wantsKms && isLoaded && earlier is { Backup.WithoutKms: true })
        {
            throw new RefusalException(
                $"{_cluster} was already restored into {layout.Root} without its KMS.",
                "Restore the backup into another --dir, or delete this cluster first."
            );
        }

        var isDrill = _options.WithoutRegionStore;
        if (isDrill && isLoaded && earlier is { Backup: { WithoutKms: false, WithoutRegionStore: false } })
        {
            throw new RefusalException(
                $"{_cluster} was already restored into {layout.Root} with its backup repository.",
                "For a trial, stop that deployment, and restore into another --dir."
            );
        }

        if (_options.WithoutKms && isLoaded && earlier is { Backup.WithoutKms: false } && !IsKmsWaiting)
        {
            throw new RefusalException(
                $"{_cluster} was already restored into {layout.Root}, so this run can't apply --without-kms.",
                $"To continue, leave it out. {EarlierChoices.AdviseEmptyFolder(layout)}"
            );
        }

        if (!isDrill && !_options.WithoutKms && FindTrialOption(isLoaded) is { } option)
        {
            throw new RefusalException(
                $"The restore into {layout.Root} began as a trial. Without {option}, it would write to the backup repository of the original cluster.",
                $"To continue the trial, add {option}. {EarlierChoices.AdviseEmptyFolder(layout)}"
            );
        }

        if (hsms is not [])
        {
            return;
        }

        var hasMember = DeploymentFile.Read(layout).Clusters.Any(cluster => cluster.Cluster == _cluster && cluster.Member is not null);
        if (_options.Machine is not null && !hasMember && input.Hsm.Address is null)
        {
            throw new RefusalException("Other machines need an address of this one to join it.", "Add --address IP.");
        }
    }

    // The journal stores --drill under its former name, --without-region-store.
    public static bool IsDrill(JournalEntry restore) =>
        restore.Backup is { WithoutRegionStore: true } || restore.Options.Contains(OwnCommand.StoredDrillOption);

    /// <summary>Warns if the ceremony's identity CAs differ from those of the backup.</summary>
    /// <remarks>The restore can go on after a confirmation, because the CAs may be lost, or the backup's manifest may be forged.</remarks>
    public static void CompareIdentityCas(string ceremony, string? backupCaId, IProgress<ProgressReport> progress)
    {
        if (backupCaId is null)
        {
            progress.Note($"The backup's identity CAs are unknown. Check that {ceremony} has the right ones, because the restored cluster accepts no others.");
        }
        else if (IdentityCaId.Differs(ceremony, backupCaId))
        {
            progress.Warning(
                $"Warning: {ceremony} has other identity CAs than the backup's cluster. The restored cluster will refuse the original CAs for new HSMs and renewals.\n"
                    + "Unless the original CAs are lost, name their folder with --ceremony."
            );
        }
    }

    /// <summary>Checks the identity CAs. An HSM is certified only once, so a repeated run can't change them.</summary>
    public void CheckIdentityCas(HsmRecord? existing)
    {
        if (earlier is not null)
        {
            var howToBeginAgain = EarlierChoices.AdviseEmptyFolder(layout);
            EarlierChoices.RequireSameIdentityCas(layout, existing, input.Hsm.Ceremony, howToBeginAgain);
        }

        if (_options.IdentityCa is not null)
        {
            CompareIdentityCas(input.Hsm.Ceremony, _options.IdentityCa, progress);
        }

        if (existing is null && IdentityCaId.Differs(input.Hsm.Ceremony, _options.IdentityCa) && !input.ConfirmOtherCas())
        {
            throw new RefusalException("Nothing was restored.", "Name the folder of the cluster's identity CAs with --ceremony.");
        }
    }

    /// <param name="existing">The HSM that an earlier run has created; null if there is none.</param>
    public string ChooseRootOfTrust(HsmRecord? existing)
    {
        var root = existing?.RootOfTrust ?? input.Hsm.RootOfTrust ?? ChooseDefaultRoot(input.Backup, BackupShares.Read(input.Path));
        var isFromRepository = _options.AtLeast is not null;
        var isFileByDefault = input.Hsm.RootOfTrust is null && root == RootsOfTrust.InFile;
        if (isFromRepository && isFileByDefault && input.Backup.RootOfTrust != root)
        {
            throw new RefusalException(
                $"The new HSM was created for another backup, whose root of trust is a file. The root of trust of {Path.GetFileName(input.Path)} is stronger.",
                $"Restore it into an empty --dir, with --backup {Path.GetFileNameWithoutExtension(input.Path)}."
            );
        }

        return root;
    }

    /// <summary>Refuses an HSM that has a cluster, unless an unfinished restore has loaded this backup into it.</summary>
    public void RequireSameRestore(HsmRecord hsm, HsmRunState state)
    {
        var isRecorded = earlier?.Backup is not null;
        var isSameBackup = earlier?.Backup?.Fingerprint == BackupFingerprint.Of(input.Path);
        var isUnfinished = state == HsmRunState.Unaccepted || (state == HsmRunState.Active && earlier is { IsPaused: false });
        if (isSameBackup && isUnfinished)
        {
            return;
        }

        // Continue if only the KMS remains to be restored. A restore by the CloudHSM API leaves no journal entry.
        var hasCluster = state is HsmRunState.Unaccepted or HsmRunState.Active;
        if (IsKmsWaiting && (isSameBackup || !isRecorded) && hasCluster)
        {
            return;
        }

        if (!isSameBackup && earlier is { IsPaused: false, Backup: not null })
        {
            throw new RefusalException(
                $"An unfinished restore has already loaded another backup into {hsm.Hsm}. {EarlierChoices.AdviseEmptyFolder(layout)} To continue with the loaded backup, run:",
                earlier.CommandToContinue(layout)
            );
        }

        if (state == HsmRunState.Unaccepted && !isRecorded)
        {
            throw new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} has a store that waits for an admin. If an earlier run has restored this backup, finish with:",
                OwnCommand.In(layout, "store accept", "--cluster", hsm.Cluster)
            );
        }

        throw new RefusalException(
            $"{hsm.Hsm} of {hsm.Cluster} is {state.ToText()} in {layout.Root} already; a backup is restored into a new HSM.",
            $"Choose another --dir. If a restore into this one was interrupted at its end, finish it with: {OwnCommand.In(layout, "store accept")}"
        );
    }

    // Returns --drill or --without-kms if the earlier run of this restore had that option. Otherwise null.
    private string? FindTrialOption(bool isLoaded)
    {
        if (earlier is null)
        {
            return null;
        }

        if (IsDrill(earlier))
        {
            return "--drill";
        }

        var isWithoutKms = isLoaded ? earlier.Backup is { WithoutKms: true } : earlier.Options.Contains("--without-kms");
        return isWithoutKms ? "--without-kms" : null;
    }

    // Returns the backup's root of trust. That is never a TPM, because a backup must open on another machine.
    private string ChooseDefaultRoot(BackupFile backup, BackupShares? shares)
    {
        const string Options = "add --root-of-trust tpm2 or --root-of-trust tpm2+passphrase";
        if (shares is { Threshold: < 2 })
        {
            throw new RefusalException(
                "One recovery share opens this backup. One share is too few to be the root of trust of the new HSM.",
                $"To use the TPM of this machine, {Options}. If it has none, add --root-of-trust passphrase, or pkcs11 or kms with --external-key."
            );
        }

        if (shares is not null)
        {
            progress.Note(
                $"The new HSM uses no TPM or external key, even if {backup.Hsm} did. To use the TPM of this machine, {Options}. To use an external key, add --root-of-trust pkcs11 or kms, with --external-key. Or run `strongroom root-of-trust set` later."
            );
        }

        return backup.RootOfTrust;
    }
}
