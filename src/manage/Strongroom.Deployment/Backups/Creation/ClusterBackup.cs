using Strongroom.Client;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.Creation;

/// <summary>Lets an HSM write the backup of a cluster.</summary>
internal sealed class ClusterBackup(Layout layout, ClusterControl clusters)
{
    private const int MaxAttempts = 6;

    /// <param name="cluster">An initialized cluster.</param>
    /// <param name="file">An absolute path.</param>
    /// <param name="withKms">Whether to include the deployment's KMS, if that uses this cluster.</param>
    /// <param name="report">Receives the progress regularly: how many records are copied, and how many keys the cluster has.</param>
    public async Task<BackupDescription> WriteAsync(DeployedCluster cluster, string file, bool withKms, Action<string>? report, CancellationToken cancel)
    {
        var hsm = await clusters.ServingHsmAsync(cluster, except: null, cancel);
        new SharedSettings(layout).CommitEdits();
        await using var control = new ControlClient(clusters.ControlSocket(hsm));
        var writing = new KmsInBackups(layout).WriteAsync(cluster, withKms, file, parts => RequestBackupAsync(control, cluster, file, parts, cancel), cancel);

        // Report the progress twice a second, until the backup has ended.
        while (report is not null && await Task.WhenAny(writing, Task.Delay(TimeSpan.FromMilliseconds(500), cancel)) != writing)
        {
            try
            {
                var hsmReport = await clusters.ReportAsync(hsm, cancel);
                var keys = Plural.Of(hsmReport.Module.Keys ?? 0, "key");
                report($"backing up: {Plural.Of(hsmReport.CopiedRecords, "record")}; the cluster has {keys}");
            }
            catch (HsmUnreachableException)
            {
                // A busy HSM may not report its progress in time. If the HSM has ended, the backup fails too.
            }
        }

        var description = await writing;

        // A backup without a proof still works, but can't show that a disk was rolled back.
        var proved = await NullIfRefusedAsync(control.ProveBackupAsync(file, cancel));

        // Refused if another epoch has just begun.
        var signed = proved is null ? null : await NullIfRefusedAsync(control.SignBackupAsync(proved.Value.Proof, cancel));
        return description with
        {
            Proof = proved is null ? null : Convert.ToBase64String(proved.Value.Proof.Span),
            Signature = signed is null ? null : Convert.ToBase64String(signed.Value.Proof.Span),
            UnusableKeys = await CountUnusableKeysAsync(control, cancel),
        };
    }

    /// <summary>Returns how many keys the HSM could not decrypt during its last backup.</summary>
    public static async Task<ulong> CountUnusableKeysAsync(ControlClient control, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return (await ClusterControl.ReadReportAsync(control, cancel)).UnusableKeys;
            }
            catch (HsmUnreachableException) when (attempt < MaxAttempts)
            {
                // One late answer of a busy HSM must not fail a finished backup.
            }
        }
    }

    private static async Task<BackupDescription> RequestBackupAsync(
        ControlClient control,
        DeployedCluster cluster,
        string file,
        (string Store, WireBackupFile[] Files)? parts,
        CancellationToken cancel
    )
    {
        if (parts is null)
        {
            var made = await control.BackupAsync(file, cancel);
            return new(cluster.Cluster, file, made.Bytes, made.Records, made.Epoch, made.Sequence);
        }

        var (store, files) = parts.Value;
        var reply = await control.BackupAsync(file, store, files, cancel);
        var description = new BackupDescription(cluster.Cluster, file, reply.Bytes, reply.Records, reply.Epoch, reply.Sequence);
        if (store.Length == 0) // The backup has settings, but no KMS.
        {
            return description;
        }

        // Refused if the HSM has got another root of trust just now. The backup is good anyway.
        var inspected = await NullIfRefusedAsync(control.InspectBackupAsync(file, cancel));
        return description with { KmsRecords = reply.KmsRecords, KmsSequence = inspected?.KmsSequence };
    }

    private static async Task<T?> NullIfRefusedAsync<T>(Task<T> request)
        where T : struct
    {
        try
        {
            return await request;
        }
        catch (HsmRefusedException)
        {
            return null;
        }
    }
}
