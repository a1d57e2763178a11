using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Files;
using Strongroom.Deployment.Backups.Parts;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Kms;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>
/// Restores a cluster's newest backup into a temporary HSM and folder, opens all its keys, and uses a key of the cluster and a key of its KMS. It starts no
/// supervisor and no server, because the backup's settings would connect these to the stores and ports of production.
/// </summary>
/// <param name="ceremony">The folder of the roots that certify the temporary HSM.</param>
/// <param name="user">The crypto user whose key is used. Null is allowed only if the cluster has no keys of its own.</param>
public sealed class BackupTest(
    Layout layout,
    DeployedCluster cluster,
    string ceremony,
    string? user,
    IHsmCommands commands,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private const string Keys = "strongroom_keys";
    private readonly HsmId[] _hsms = [.. new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Id)];
    private readonly KmsFiles _restoredKms = new(layout.BackupTest);

    /// <summary>For the supervisor: removes the secrets that a killed test or a power cut has left. `doctor` reports a folder that can't be removed.</summary>
    public static Task CleanUpAsync(Layout layout, TimeProvider time, CancellationToken stop) =>
        Background.RepeatAsync(
            TimeSpan.FromSeconds(1),
            time,
            _ => TrialHsm.RemoveLeftoversAsync(layout, time),
            failed => failed is IOException or UnauthorizedAccessException,
            _ => { },
            stop
        );

    /// <summary>Refuses a test that can't pass. Call this before people are asked for their secrets.</summary>
    public async Task CheckAsync(CancellationToken cancel)
    {
        RequireOwnRoots();
        await FailedBackupTest.RecordAsync(layout, cluster.Cluster, time, () => NewestBackup.FindAsync(layout, cluster, time, cancel));
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        RequireUser(status.Hsms.Any(hsm => hsm.Cluster == cluster.Cluster && hsm.Counters.GetValueOrDefault(Keys) > 0));
    }

    /// <summary>Returns only if the keys were used. The temporary HSM and its folder are removed in every case.</summary>
    /// <returns>The folder with the proof: the signed audit log of the temporary HSM.</returns>
    public async Task<string> RunAsync(BackupTestSecrets secrets, CancellationToken cancel)
    {
        RequireOwnRoots();
        await using var hsm = new TrialHsm(layout, time);
        return await FailedBackupTest.RecordAsync(layout, cluster.Cluster, time, () => TestAsync(hsm, secrets, cancel));
    }

    private async Task<string> TestAsync(TrialHsm hsm, BackupTestSecrets secrets, CancellationToken cancel)
    {
        await hsm.PrepareAsync();
        var newest = await NewestBackup.FindAsync(layout, cluster, time, cancel);
        var backup = await RestoreAsync(hsm, newest, secrets, cancel);
        await using (var control = new ControlClient(hsm.Socket))
        {
            var accepted = await control.AcceptStoreAsync([.. secrets.Admins], cancel);
            if (newest.HasOtherHash || (newest.Entry.Position is { } listed && (listed.Epoch, listed.Sequence) != (accepted.Epoch, accepted.Sequence)))
            {
                throw Replaced(newest);
            }

            progress.Done($"the admins have accepted the copy at epoch {accepted.Epoch}, sequence {accepted.Sequence}");
            await OpenKeysAsync(control, Path.Combine(hsm.Folder, "check"), backup, cancel);
            var client = await hsm.ClientOptionsAsync(cluster, secrets.ClientCertificate, cancel);
            if (await MtlsProbe.FindRefusalAsync(client, cancel) is { } cause)
            {
                throw new RefusalException(cause, "Keep a certificate and its key away from the site. Name them with --client-cert and --client-key.");
            }

            await UseKeysAsync(client, await control.DescribeAsync(cancel), backup, secrets, cancel);
        }

        var proof = await hsm.KeepLogAsync(cancel);
        progress.Done($"{newest.Entry.Backup} has passed the test. `strongroom evidence` includes the proof in {proof}");
        return proof;
    }

    private static RefusalException Replaced(NewestBackup newest) =>
        new($"The file of {newest.Entry.Backup} contains another backup than was stored.", "Find out who has replaced it, and make a new backup.");

    private static bool Has(DescribeHsmReply hsm, string counter) => hsm.Counters.Any(one => one.Name == counter && one.Value > 0);

    private async Task<BackupFile> RestoreAsync(TrialHsm hsm, NewestBackup newest, BackupTestSecrets secrets, CancellationToken cancel)
    {
        var (file, rootKey) = await newest.FetchAsync(hsm.Folder, cancel);
        var backup = BackupFile.Read(file);
        if (backup.Cluster != cluster.Cluster)
        {
            throw Replaced(newest);
        }

        progress.Done($"fetched {newest.Entry.Backup} of {backup.Made:u} from {newest.Store?.Store ?? layout.Regions}");
        RequireKms(backup, new KmsFiles(layout).Read()?.Cluster == cluster.Cluster);
        if (newest.Store is null)
        {
            progress.Warning("The backup would be lost with this machine. `strongroom backup region store` sends backups elsewhere.");
        }

        await hsm.StartAsync(_hsms.Where(own => FipsFiles.Of(layout, own) is not null).Select(layout.Hsm).FirstOrDefault(), cancel);
        await HsmCertification.RunAsync(hsm.Socket, new CeremonyRoots(ceremony), secrets.RootsPassphrase, time, cancel);
        string[] key = rootKey is null ? [] : ["--root-key", rootKey];

        // The copy is on SQLite, whatever the cluster uses.
        var (kms, copy) = (new KmsInBackups(layout.BackupTest), cluster with { Etcd = null });
        kms.TryReserve(copy);
        string[] restore = ["restore", "--state", hsm.State, "--backup", file, .. key, "--kms-store", kms.StoreFor(copy), "--kms-files", kms.Arrival];
        if (!await commands.RunAsync(restore, takesPassphrase: true, cancel))
        {
            throw new RefusalException(
                $"{newest.Entry.Backup} was not restored.",
                $"The temporary HSM has printed the cause above. The backup opens with the root of trust that {backup.Hsm} had at that time. If that is lost or the file is damaged, make a new backup now."
            );
        }

        if (backup.HasKms)
        {
            kms.Install(copy, address: null, time);
        }

        return backup;
    }

    // An HSM opens every key when it verifies a backup. The HSM that made this one may be of a release that did not.
    private async Task OpenKeysAsync(ControlClient control, string file, BackupFile backup, CancellationToken cancel)
    {
        try
        {
            await control.BackupAsync(file, backup.HasKms ? _restoredKms.Store : "", [], cancel);
            var unusable = await ClusterBackup.CountUnusableKeysAsync(control, cancel);
            if (unusable > 0)
            {
                throw new RefusalException($"The temporary HSM can't decrypt {unusable} of the backup's keys.", BackupFindings.ToRepairKeys);
            }

            progress.Done("the temporary HSM has opened every key");
        }
        catch (HsmRefusedException refused)
        {
            throw new RefusalException($"The restored copy has failed its check: {refused.Cause}", "Remove the cause, and make a new backup.", refused);
        }
    }

    private async Task UseKeysAsync(HsmClientOptions client, DescribeHsmReply restored, BackupFile backup, BackupTestSecrets secrets, CancellationToken cancel)
    {
        RequireKms(backup, Has(restored, "strongroom_kms_servers"));
        RequireUser(Has(restored, Keys));
        if (user is null)
        {
            progress.Line("The cluster in the backup has no keys of its own.");
        }
        else
        {
            progress.Done(await ClusterKeyTrial.RunAsync(client, user, secrets.UserPassword, cancel));
        }

        var (arn, isEnrolled) = backup.HasKms ? await UseKmsAsync(client, cancel) : (null, true);
        if (arn is not null)
        {
            progress.Done($"the KMS has used {arn}");
        }
        else if (!isEnrolled)
        {
            progress.Warning(
                "The KMS's keys were opened, but not used: the backup has no enrolled KMS server. After a real restore, `strongroom kms create` enrols one."
            );
        }
        else if (user is null)
        {
            throw new RefusalException("The backup has no keys, so none was used.", "Create a key, and make a new backup.");
        }
        else
        {
            progress.Line("The backup has no KMS keys.");
        }
    }

    private async Task<(string? Arn, bool IsEnrolled)> UseKmsAsync(HsmClientOptions client, CancellationToken cancel)
    {
        try
        {
            var arn = await KmsKeyTrial.RunAsync(
                _restoredKms.Folder,
                client with
                {
                    InstanceKey = _restoredKms.InstanceKey(),
                },
                _restoredKms.FirstInstanceKey(),
                time,
                cancel
            );
            return (arn, true);
        }
        catch (StoreException failed) when (failed.Message == KmsServer.NotEnrolled)
        {
            return (null, false);
        }
        catch (Exception failed) when (failed is StoreException or HsmRefusedException or Aws.AwsException)
        {
            throw new RefusalException($"No KMS key of the backup was used: {failed.Message}", "Remove the cause, and make a new backup.", failed);
        }
    }

    private static void RequireKms(BackupFile backup, bool hasClusterKms)
    {
        if (hasClusterKms && !backup.HasKms)
        {
            throw new RefusalException("The backup does not contain the cluster's KMS.", "Make a new backup. If it can't have the KMS, the command says why.");
        }
    }

    private void RequireUser(bool hasKeys)
    {
        if (hasKeys && user is null)
        {
            throw new RefusalException($"Only a crypto user can use the keys of {cluster.Cluster}.", "Repeat the command with --user NAME.");
        }
    }

    // An auditor checks all logs of the evidence against one root. A proof under another root would make this check fail.
    private void RequireOwnRoots()
    {
        using var root = X509Certificate2.CreateFromPem(new CeremonyRoots(ceremony).Certificate(RootKind.Owner));
        if (_hsms.Select(hsm => Path.Combine(layout.Hsm(hsm), "audit", "hsm.crt")).FirstOrDefault(File.Exists) is not { } file)
        {
            return;
        }

        using var own = X509Certificate2.CreateFromPem(File.ReadAllText(file));
        using var chain = new X509Chain();
        chain.ChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { root },
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
        };
        if (!chain.Build(own))
        {
            throw new RefusalException(
                $"The identity CAs in {ceremony} have not certified the HSMs of {cluster.Cluster}.",
                "Name the right folder with --ceremony."
            );
        }
    }
}
