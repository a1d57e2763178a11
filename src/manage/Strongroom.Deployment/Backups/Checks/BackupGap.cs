using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Backups.Checks;

/// <summary>The only place that decides whether a backup lacks a change that a restore needs: in the cluster, in its KMS, or in the servers' files.</summary>
/// <param name="Exists">Also true if such a change can't be ruled out, as after a restart. One more backup ends that.</param>
/// <param name="Keys">How many keys were created, changed or re-encrypted after the backup.</param>
internal readonly record struct BackupGap(bool Exists, ulong Keys = 0)
{
    /// <summary>Whether an HSM has counted the keys, and the cluster's KMS too if it has one. Otherwise <see cref="Keys"/> is only a minimum.</summary>
    public bool IsCounted { get; private init; }

    /// <param name="within">How long to wait for the HSMs and the KMS.</param>
    public static async Task<BackupGap> FindAsync(
        Layout layout,
        string cluster,
        BackupPosition backup,
        DateTimeOffset began,
        TimeSpan within,
        CancellationToken cancel
    )
    {
        using var deadline = new AnswerDeadline(within, cancel);
        var askingKms = OrDefaultAsync(AskKmsAsync);
        var members = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster);
        var hsms = await Task.WhenAll(members.Select(hsm => OrDefaultAsync(() => AskHsmAsync(hsm))));
        var kms = await askingKms;
        var newHsmKeys = hsms.DefaultIfEmpty().Max(hsm => hsm.Keys); // All HSMs count the keys of the same store.
        return new BackupGap(kms.Exists || hsms.Any(hsm => hsm.Exists), kms.Keys + newHsmKeys) { IsCounted = kms.IsCounted && hsms.Any(hsm => hsm.IsCounted) };

        async Task<BackupGap> AskHsmAsync(HsmRecord record)
        {
            await using var control = new ControlClient(layout.ControlSocket(record.Id));
            var keys = await control.CountNewKeysAsync(backup.Sequence, deadline.Token);
            var hsm = await ClusterControl.ReadReportAsync(control, deadline.Token);
            var isChanged = hsm.Epoch == backup.Epoch && hsm.Module.LastChange > backup.Sequence;
            return new(keys > 0 || isChanged || hsm.Epoch > backup.Epoch, keys) { IsCounted = true };
        }

        async Task<BackupGap> AskKmsAsync()
        {
            var servers = new ServerFolders(layout);
            if (new KmsFiles(layout).Read()?.Cluster != cluster)
            {
                return new(Exists: false) { IsCounted = true };
            }

            var report = await OrDefaultAsync(() =>
                MaintenanceSocket.AskAsync(layout.KmsSocket, new() { CountKeysAfter = backup.KmsSequence }, deadline.Token)
            );

            // If a sequence is unknown, use the date of the anchor, a file that the KMS writes at each commit.
            var isChanged =
                report?.LastChange is { } lastChange && backup.KmsSequence is { } copiedSequence
                    ? lastChange > copiedSequence
                    : WasWrittenSince(servers.AnchorWritten, began);
            return new(isChanged || servers.ReadDatesOfSettings().Any(written => WasWrittenSince(written, began)), report?.NewKeys ?? 0)
            {
                IsCounted = report?.LastChange is not null && backup.KmsSequence is not null,
            };
        }

        // An HSM that does not answer makes no backup due. If the KMS does not answer, the dates of its files decide.
        // The schedule asks again in a minute, and `status` shows the count as unknown.
        async Task<T?> OrDefaultAsync<T>(Func<Task<T>> ask)
        {
            try
            {
                return await ask();
            }
            catch (Exception failure)
                when (failure
                        is HsmRefusedException
                            or HsmUnreachableException
                            or RefusalException
                            or OperationCanceledException
                            or IOException
                            or UnauthorizedAccessException
                            or Aws.Identities.IdentityException
                    && !cancel.IsCancellationRequested
                )
            {
                return default;
            }
        }
    }

    // Ignores a date in the future. It comes from a wrong clock, and would make every new backup look outdated.
    private static bool WasWrittenSince(DateTime written, DateTimeOffset since) => written >= since && written <= TimeProvider.System.GetUtcNow();
}
