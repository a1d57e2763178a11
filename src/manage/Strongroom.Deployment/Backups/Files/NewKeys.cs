using Strongroom.Client;
using Strongroom.Deployment.Kms;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Backups.Files;

/// <summary>Counts the keys that a backup lacks: those of the cluster and of its KMS that were created or changed after it.</summary>
internal static class NewKeys
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>A store whose server does not answer, or whose position in the backup is not known, counts as having none.</summary>
    public static async Task<ulong> CountAsync(Layout layout, string cluster, BackupPosition? backup, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        var ofHsms = DeploymentFile.Read(layout).Hsms.Where(hsm => hsm.Cluster == cluster).Select(hsm => OrNoneAsync(() => OfHsmAsync(hsm))).ToArray();
        var ofKms = OrNoneAsync(OfKmsAsync);
        return (await Task.WhenAll(ofHsms)).DefaultIfEmpty().Max() + await ofKms;

        async Task<ulong> OfHsmAsync(HsmRecord hsm)
        {
            await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
            return backup is null ? 0 : await control.CountNewKeysAsync(backup.Sequence, deadline.Token);
        }

        async Task<ulong> OfKmsAsync() =>
            backup?.KmsSequence is { } sequence && new KmsFiles(layout).Read()?.Cluster == cluster
                ? (await MaintenanceSocket.AskAsync(layout.KmsSocket, new() { CountKeysAfter = sequence }, deadline.Token))?.NewKeys ?? 0
                : 0;

        async Task<ulong> OrNoneAsync(Func<Task<ulong>> count)
        {
            try
            {
                return await count();
            }
            catch (Exception silent)
                when (silent is HsmRefusedException or HsmUnreachableException or DeploymentException or OperationCanceledException
                    && !cancel.IsCancellationRequested
                )
            {
                return 0;
            }
        }
    }
}
