using System.Security.Cryptography;
using Strongroom.Deployment.Backups.Files;
using Strongroom.Deployment.Backups.Parts;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Restore;

/// <summary>Restores a cluster's backup into a new HSM. An interrupted restore can be repeated.</summary>
public sealed class ClusterRestore(Layout layout, IHsmCommands commands, IProgress<ProgressReport> progress, TimeProvider time, RestoreOptions options)
{
    private readonly ClusterControl _clusters = new(layout);
    private readonly HsmProvisioner _provisioner = new(layout, commands, progress, time);

    /// <param name="path">The absolute path of <paramref name="backup"/>.</param>
    /// <param name="passphrase">The passphrase of the roots' keys. It is cleared when the HSM is certified.</param>
    /// <param name="optionsToContinue">The options of the command that continues this restore.</param>
    /// <returns>The parts that could not be restored.</returns>
    public async Task<IReadOnlyList<RefusalException>> RunAsync(
        string path,
        BackupFile backup,
        NewHsm wanted,
        byte[] passphrase,
        string[] optionsToContinue,
        CancellationToken cancel
    )
    {
        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        var cluster = _clusters.Adopt(backup.Cluster, backup.Mode, time);
        var begun = new BegunRestore(layout, cluster.Cluster);
        Prepare(cluster, backup, begun);
        var shares = BackupShares.Read(path);
        var root = _clusters.Hsms(cluster) is [var first, ..] ? first.RootOfTrust : wanted.RootOfTrust ?? DefaultRoot(backup, shares);
        if (options.AtLeast is not null && wanted.RootOfTrust is null && root == RootsOfTrust.InFile && backup.RootOfTrust != root)
        {
            throw new RefusalException(
                $"The new HSM was created for another backup, whose root of trust is a file. The root of trust of {Path.GetFileName(path)} is stronger.",
                $"Restore it into an empty --dir, with --backup {Path.GetFileNameWithoutExtension(path)}."
            );
        }

        if (options.Machine is { } machine && _clusters.Hsms(cluster) is [])
        {
            var address = wanted.Address ?? throw new RefusalException("Other machines need an address of this one to join it.", "Add --address IP.");
            (cluster, var location) = await new NewEtcd(layout, time).CreateAsync(cluster, machine, address, cancel);
            wanted = wanted with { Store = location };
        }

        var hsm = await _provisioner.FindOrCreateFirstAsync(cluster, wanted with { RootOfTrust = root, Like = path }, cancel);
        if (!layout.HasJoined(hsm.Id))
        {
            begun.Record(optionsToContinue);
        }

        var again = OwnCommand.In(layout, "restore", optionsToContinue);
        var isPiped =
            commands.Source != SecretSource.Terminal
            && RootsOfTrust.NeedsPerson(root)
            && (await _provisioner.StartProcessAsync(hsm, cancel)).State == HsmRunState.Sealed;
        var state = await _provisioner.StartAndKeepSecretsAsync(hsm, again, unsealsFromPipe: true, cancel);
        if (state == HsmRunState.Blank)
        {
            await _provisioner.CertifyAsync(hsm, wanted.Ceremony, passphrase, cancel);
            CryptographicOperations.ZeroMemory(passphrase);
            begun.RecordBackup(path);
            if (!await LoadBackupAsync(cluster, hsm, path, backup, cancel))
            {
                throw await RefusalAsync(hsm, isPiped, again, cancel);
            }
        }
        else
        {
            RequireInterrupted(hsm, state, begun.IsOf(path));
        }

        commands.ForgetSecrets();
        return await CompleteAsync(cluster, hsm, backup, cancel);
    }

    /// <summary>Finishes a restore that the CloudHSM API or an earlier run has begun.</summary>
    /// <returns>The parts that could not be restored.</returns>
    public async Task<IReadOnlyList<RefusalException>> ReplaceEndpointAsync(CancellationToken cancel)
    {
        using var turn = await HsmChanges.BeginAsync(layout, progress, time, cancel);
        if (new KmsInBackups(layout).WaitingCluster is not { } waiting)
        {
            var kms = new KmsFiles(layout).Read()
                ?? throw new RefusalException($"No restored KMS waits in {layout.Root}.", "Name a backup that has the KMS with --backup.");
            progress.Line($"The KMS of {kms.Cluster} is in use. No other KMS waits.");
            return [];
        }

        // A trial stays a trial, even if another command finishes it.
        var isTrial = options.WithoutRegionStore || new BegunRestore(layout, waiting).Options?.Contains("--without-region-store") == true;
        var parts = new RestoredParts(layout, _clusters.Find(waiting), progress, time) { IsTrial = isTrial };
        new SharedSettings(layout).PrepareRestoreOfKms();
        await parts.InstallKmsAsync(options.Address, replacesEndpoint: true, cancel);
        await parts.InstallStoresAsync(!isTrial, cancel);
        return parts.Missing;
    }

    // Refuses before anything is changed if the backup's KMS could not be put into use.
    private void Prepare(DeployedCluster cluster, BackupFile backup, BegunRestore begun)
    {
        var (kms, hsms) = (new KmsInBackups(layout), _clusters.Hsms(cluster));
        if (backup.HasKms && !options.WithoutKms)
        {
            if (!hsms.Any(hsm => layout.HasJoined(hsm.Id)))
            {
                kms.RequireRoom(cluster.Cluster, options.ReplaceEndpoint);
            }
            else if (begun.Options?.Contains("--without-kms") == true)
            {
                throw new RefusalException(
                    $"{cluster.Cluster} was already restored into {layout.Root} without its KMS.",
                    "Restore the backup into another --dir, or delete this cluster first."
                );
            }
        }

        if (
            options.WithoutRegionStore
            && begun.Options is { } first
            && !first.Intersect(["--without-region-store", "--without-kms"]).Any()
            && hsms.Any(hsm => layout.HasJoined(hsm.Id))
        )
        {
            throw new RefusalException(
                $"{cluster.Cluster} was already restored into {layout.Root} with its store for backups.",
                "For a trial, stop that deployment, and restore into another --dir."
            );
        }

        if (hsms is [])
        {
            kms.DiscardWaiting(cluster.Cluster);
        }
    }

    // A backup must open on another machine, so it does not say whether its HSM had a TPM.
    private string DefaultRoot(BackupFile backup, BackupShares? shares)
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
                $"The new HSM uses no TPM or external key, even if {backup.Hsm} did. To use the TPM of this machine, {Options}, or run `strongroom hsm set-root-of-trust` later."
            );
        }

        return backup.RootOfTrust;
    }

    // An HSM that is not blank is accepted only if an earlier run of this command has restored the backup into it.
    private void RequireInterrupted(HsmRecord hsm, HsmRunState state, bool? isSameBackup)
    {
        var kms = new KmsInBackups(layout);
        var isKmsWaiting = Directory.Exists(kms.Arrival) && (kms.WaitingCluster ?? hsm.Cluster) == hsm.Cluster;
        if (
            (state == HsmRunState.Unaccepted && isSameBackup == true)
            || (state is HsmRunState.Unaccepted or HsmRunState.Active && isKmsWaiting && isSameBackup != false)
        )
        {
            return;
        }

        throw state == HsmRunState.Unaccepted && isSameBackup is null
            ? new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} has a store that waits for an admin. If an earlier run has restored this backup, finish with:",
                OwnCommand.In(layout, "store accept", "--cluster", hsm.Cluster)
            )
            : new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} is {state.ToText()} in {layout.Root} already; a backup is restored into a new HSM.",
                $"Choose another --dir. If a restore into this one was interrupted at its end, finish it with: {OwnCommand.In(layout, "store accept")}"
            );
    }

    private async Task<bool> LoadBackupAsync(DeployedCluster cluster, HsmRecord hsm, string path, BackupFile backup, CancellationToken cancel)
    {
        new SharedSettings(layout).PrepareRestore(cluster.Cluster, isTrial: options.WithoutRegionStore || options.WithoutKms);
        var kms = new KmsInBackups(layout);
        string[] parts =
            backup.HasKms && !options.WithoutKms && kms.TryReserve(cluster, replacesKms: true)
                ? ["--kms-store", kms.StoreFor(cluster), "--kms-files", kms.Arrival]
                : ["--kms-store", "", "--kms-files", new StoresInBackups(layout, cluster).Arrival];
        string[] atLeast = options.AtLeast is { } at ? ["--at-least", $"{at.Epoch}.{at.Sequence}.{at.KmsSequence ?? 0}"] : [];
        string[] restore = ["restore", "--state", layout.Hsm(hsm.Id), "--backup", path, .. options.RootKeyArguments(), .. parts, .. atLeast];
        switch (await commands.ProvisionAsync(restore, takesPassphrase: true, cancel))
        {
            case 0:
                return true;
            case 4:
                throw new UnusableBackupException("it is damaged, or older than its card says");
        }

        // An earlier run was interrupted, but the HSM may have completed that restore by itself in the meantime.
        var isRestored = (HsmState)(await _clusters.DescribeHsmAsync(hsm, cancel)).State == HsmState.Unaccepted;
        if (isRestored)
        {
            progress.Note($"{hsm.Hsm} was still restoring the backup from an earlier run.");
        }

        return isRestored;
    }

    // An HSM that got its secret through a pipe is sealed again. So the next run reads the same lines, and a mistyped new passphrase can't go unnoticed.
    private async Task<RefusalException> RefusalAsync(HsmRecord hsm, bool isPiped, string again, CancellationToken cancel)
    {
        var failed = $"{hsm.Hsm} did not restore the backup; the line above says why.";
        if (!isPiped)
        {
            return new(
                failed,
                options.AtLeast is null
                    ? "Correct that, and repeat the command."
                    : "Correct that, and repeat the command. Or choose another backup with --backup."
            );
        }

        await new SupervisorControl(layout, time).RestartAsync(hsm.Hsm, cancel);
        await _provisioner.StartProcessAsync(hsm, cancel);
        return new(
            $"{failed} It is sealed again, and keeps the secret that it got first. If that was mistyped, begin again in an empty --dir. In a pipe, give the new HSM's passphrase or shares first, and then those of the backup if they differ. Or use two commands:",
            $"{OwnCommand.In(layout, "unseal")}\n{again}"
        );
    }

    private async Task<IReadOnlyList<RefusalException>> CompleteAsync(DeployedCluster cluster, HsmRecord hsm, BackupFile backup, CancellationToken cancel)
    {
        var withKms = !options.WithoutKms;
        var parts = new RestoredParts(layout, cluster, progress, time) { IsTrial = options.WithoutRegionStore };
        new SharedSettings(layout).PrepareRestore(cluster.Cluster, isTrial: options.WithoutRegionStore || options.WithoutKms);
        _clusters.KeepTrust(cluster, (await _clusters.GetCertificatesAsync(cluster, cancel)).TrustAnchor);
        progress.Done($"{cluster.Cluster} is restored into {hsm.Hsm}, which will serve on {hsm.Address}");
        if (withKms && backup.HasKms)
        {
            new SharedSettings(layout).PrepareRestoreOfKms();
            await parts.InstallKmsAsync(options.Address, options.ReplaceEndpoint, cancel);
        }
        else if (new KmsFiles(layout).Read()?.Cluster == cluster.Cluster)
        {
            progress.Warning(
                $"No KMS was restored. {layout.Root} keeps the one that it has. Its keys work only if the restored cluster has their domain keys."
            );
        }
        else if (withKms && backup.LacksKms)
        {
            parts.NoteBackupWithoutKms();
        }

        await parts.InstallStoresAsync(withKms && !options.WithoutRegionStore, cancel, options.Source);
        if (!options.IsAcceptedNext)
        {
            progress.Line("It serves once an admin of the cluster has accepted it:");
            progress.Command(OwnCommand.In(layout, "store accept", "--cluster", cluster.Cluster));
        }

        if (parts.NeedsEnrolment)
        {
            progress.Line("The backup is from a machine without a KMS server. So the KMS serves only after an admin has also enrolled this server:");
            progress.Command(OwnCommand.In(layout, "kms create"));
        }

        progress.Line("Applications keep their keys and passwords; only the HSM's address in their configuration changes.");
        return parts.Missing;
    }
}
