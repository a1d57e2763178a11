using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Kms;
using Strongroom.Store;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>
/// The procedure of <c>strongroom backup verify</c>: restores the newest backup into a temporary HSM, opens all its keys, and uses one of the cluster and one of
/// its KMS. It starts no supervisor and no server, because the backup's settings would connect these to production. An interrupted test begins again.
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
    private readonly HsmId[] _hsms = [.. new ClusterControl(layout).Hsms(cluster).Select(hsm => hsm.Id)];
    private readonly KmsFiles _restoredKms = new(layout.BackupTest);

    // Earlier steps set these for later ones.
    private TrialHsm _hsm = null!;
    private BackupTestSecrets _secrets = null!;
    private NewestBackup _newest = null!;
    private (string Path, string? RootKey) _fetched;
    private string _proof = "";

    internal Procedure Procedure =>
        new(
            "backup verify",
            [
                Prepare("create the temporary folder", _ => _hsm.PrepareAsync()),
                Prepare("fetch the newest backup", FetchAsync),
                Prepare("start and certify the temporary HSM", StartHsmAsync),
                Prepare("load the backup", LoadAsync),
                Check("let the admins accept the copy", AcceptAsync),
                Check("open every key", OpenKeysAsync),
                Check("use a key of the cluster and one of the KMS", UseKeysAsync),
                Change("keep the HSM's audit log as the proof", KeepProofAsync),
            ]
        )
        {
            TakesLock = false,
        };

    private BackupFile Backup => BackupFile.Read(_fetched.Path);

    /// <summary>Runs in the supervisor. Removes the secrets that a killed test or a power cut has left.</summary>
    public static Task CleanUpAsync(Layout layout, TimeProvider time, CancellationToken stop) =>
        Background.RepeatAsync(
            TimeSpan.FromSeconds(1),
            time,
            _ => TrialHsm.RemoveLeftoversAsync(layout, time),
            failed => failed is IOException or UnauthorizedAccessException,
            _ => { }, // Ignores failures, because `doctor` reports a folder that can't be removed.
            stop
        );

    /// <summary>Refuses a test that can't pass. Call this before people are asked for their secrets.</summary>
    public async Task CheckAsync(CancellationToken cancel)
    {
        RequireOwnRoots();
        await FailedBackupTest.RecordAsync(layout, cluster.Cluster, time, () => NewestBackup.FindAsync(layout, cluster, time, cancel));
        var status = await new StatusReader(layout, time).ReadHsmsAsync(cancel);
        var hasKeys = status.Hsms.Any(hsm => hsm.Cluster == cluster.Cluster && hsm.Report.Module.Keys > 0);
        RequireUserForKeys(hasKeys);
    }

    /// <summary>Restores the backup into a temporary HSM, and uses its keys. Throws if that fails.</summary>
    /// <remarks>The temporary HSM and its folder are always removed.</remarks>
    /// <returns>The folder with the proof: the signed audit log of the temporary HSM.</returns>
    public async Task<string> RunAsync(BackupTestSecrets secrets, CancellationToken cancel)
    {
        RequireOwnRoots();
        await using var hsm = new TrialHsm(layout, time);
        _hsm = hsm;
        _secrets = secrets;
        return await FailedBackupTest.RecordAsync(layout, cluster.Cluster, time, TestAsync);

        async Task<string> TestAsync()
        {
            await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
            return _proof;
        }
    }

    private RefusalException ReplacedFileError() =>
        new($"The file of {_newest.Entry.Backup} contains another backup than was stored.", "Find out who has replaced it, and make a new backup.");

    private async Task FetchAsync(CancellationToken cancel)
    {
        _newest = await NewestBackup.FindAsync(layout, cluster, time, cancel);
        _fetched = await _newest.FetchAsync(_hsm.Folder, cancel);
        if (Backup.Cluster != cluster.Cluster)
        {
            throw ReplacedFileError();
        }

        progress.Done($"fetched {_newest.Entry.Backup} of {Backup.Made:u} from {_newest.Store?.Store ?? layout.Regions}");
        RequireKms(Backup, new KmsFiles(layout).Read()?.Cluster == cluster.Cluster);
        if (_newest.Store is null)
        {
            progress.Warning("The backup would be lost with this machine. `strongroom backup repository set` sends backups elsewhere.");
        }
    }

    private async Task StartHsmAsync(CancellationToken cancel)
    {
        var fipsHsmFolder = _hsms.Where(hsm => FipsFiles.Of(layout, hsm) is not null).Select(layout.Hsm).FirstOrDefault();
        await _hsm.StartAsync(fipsHsmFolder, cancel);
        await HsmCertification.RunAsync(_hsm.Socket, new CeremonyRoots(ceremony), _secrets.RootsPassphrase, time, cancel);
    }

    private async Task LoadAsync(CancellationToken cancel)
    {
        // The copy is on SQLite, whatever the cluster uses.
        var copy = cluster with { Etcd = null };
        var loading = new BackupLoading(layout.BackupTest, copy, commands);
        if (!await loading.RunAsync(_hsm.StateFolder, _fetched.Path, RestoreOptions.ForTrial(_fetched.RootKey), cancel))
        {
            throw new RefusalException(
                $"{_newest.Entry.Backup} was not restored.",
                $"The temporary HSM has printed the cause above. The backup opens with the root of trust that {Backup.Hsm} had at that time. If that is lost or the file is damaged, make a new backup now."
            );
        }

        new KmsInBackups(layout.BackupTest).Install(copy, address: null, time);
    }

    private async Task AcceptAsync(CancellationToken cancel)
    {
        await using var control = new ControlClient(_hsm.Socket);
        var accepted = await control.AcceptStoreAsync([.. _secrets.Admins], cancel);
        var hasOtherPosition = _newest.Entry.Position is { } listed && (listed.Epoch != accepted.Epoch || listed.Sequence != accepted.Sequence);
        if (_newest.HasOtherHash || hasOtherPosition)
        {
            throw ReplacedFileError();
        }

        progress.Done($"the admins have accepted the copy at epoch {accepted.Epoch}, sequence {accepted.Sequence}");
    }

    // Makes the temporary HSM write a backup, because it then decrypts every key. The HSM that wrote the tested backup
    // may have run a release that did not do so.
    private async Task OpenKeysAsync(CancellationToken cancel)
    {
        try
        {
            await using var control = new ControlClient(_hsm.Socket);
            await control.BackupAsync(Path.Combine(_hsm.Folder, "check"), Backup.HasKms ? _restoredKms.Store : "", [], cancel);
            var unusable = await ClusterBackup.CountUnusableKeysAsync(control, cancel);
            if (unusable > 0)
            {
                throw new RefusalException($"The temporary HSM can't decrypt {unusable} of the backup's keys.", BackupFindings.KeyRepairAdvice);
            }

            progress.Done("the temporary HSM has opened every key");
        }
        catch (HsmRefusedException refused)
        {
            throw new RefusalException($"The restored copy has failed its check: {refused.Cause}", "Remove the cause, and make a new backup.", refused);
        }
    }

    private async Task UseKeysAsync(CancellationToken cancel)
    {
        var client = await _hsm.ClientOptionsAsync(cluster, _secrets.ClientCertificate, cancel);
        if (await MtlsProbe.FindRefusalAsync(client, cancel) is { } cause)
        {
            throw new RefusalException(cause, "Keep a certificate and its key away from the site. Name them with --client-cert and --client-key.");
        }

        await using var control = new ControlClient(_hsm.Socket);
        var restored = (await ClusterControl.ReadReportAsync(control, cancel)).Module;
        RequireKms(Backup, restored.HasKmsServers);
        RequireUserForKeys(restored.Keys > 0);
        if (user is null)
        {
            progress.Line("The cluster in the backup has no keys of its own.");
        }
        else
        {
            progress.Done(await ClusterKeyTrial.RunAsync(client, user, _secrets.UserPassword, cancel));
        }

        var (arn, isEnrolled) = Backup.HasKms ? await UseKmsAsync(client, cancel) : (Arn: null, IsEnrolled: true);
        if (arn is not null)
        {
            progress.Done($"the KMS has used {arn}");
        }
        else if (!isEnrolled)
        {
            progress.Warning(
                "The KMS's keys were opened, but not used: the backup has no enrolled KMS server. After a real restore, `strongroom kms enable` enrols one."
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

    private async Task KeepProofAsync(CancellationToken cancel)
    {
        _proof = await _hsm.KeepLogAsync(cancel);
        progress.Done($"{_newest.Entry.Backup} has passed the test. `strongroom evidence create` includes the proof in {_proof}");
    }

    private async Task<(string? Arn, bool IsEnrolled)> UseKmsAsync(HsmClientOptions client, CancellationToken cancel)
    {
        try
        {
            var asServer = client with { InstanceKey = _restoredKms.InstanceKey() };
            var arn = await KmsKeyTrial.RunAsync(_restoredKms.Folder, asServer, _restoredKms.FirstInstanceKey(), time, cancel);
            return (arn, IsEnrolled: true);
        }
        catch (KmsObstacleException failed) when (failed.Obstacle == KmsObstacle.NotEnrolled)
        {
            return (Arn: null, IsEnrolled: false);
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

    private void RequireUserForKeys(bool hasKeys)
    {
        if (hasKeys && user is null)
        {
            throw new RefusalException($"Only a crypto user can use the keys of {cluster.Cluster}.", "Repeat the command with --hsm-user NAME.");
        }
    }

    // The test's audit log must be certified by the cluster's own root CA. An auditor checks all logs against one root.
    private void RequireOwnRoots()
    {
        using var root = X509Certificate2.CreateFromPem(new CeremonyRoots(ceremony).Certificate(RootKind.Owner));
        var pem = _hsms.Select(hsm => new HsmStateFolders(layout).ReadAuditCertificate(hsm)).OfType<string>().FirstOrDefault();
        if (pem is not null && !HsmCertificates.IsIssuer(root.ExportCertificatePem(), pem))
        {
            throw new RefusalException(
                $"The identity CAs in {ceremony} have not certified the HSMs of {cluster.Cluster}.",
                "Name the right folder with --ceremony."
            );
        }
    }
}
