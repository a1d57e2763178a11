using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Deployment.Machines.Etcd;

/// <summary>
/// The newest commits that this machine saw while its member of etcd had a leader. A recovery compares them with its copy of the store. The file's date is
/// the last time at which a majority is known to have answered.
/// </summary>
internal sealed class LastContact(Layout layout, MachineList list)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>By this machine's clock. Null if it is not known.</summary>
    public DateTimeOffset? Time => list.Notes.ContactTime;

    public BackupPosition Position => list.Notes.ReadContact() ?? new(0, 0);

    /// <summary>Whether a backup has commits that this machine has not seen. Clocks don't count, because one may be wrong.</summary>
    public static bool IsNewer(BackupPosition backup, BackupPosition seen)
    {
        var hasLaterSequence = backup.Sequence > seen.Sequence || backup.KmsSequence > (seen.KmsSequence ?? 0);
        return backup.Epoch == seen.Epoch ? hasLaterSequence : backup.Epoch > seen.Epoch;
    }

    /// <summary>Records the current positions. If the HSM or the KMS does not serve, its earlier position stays.</summary>
    /// <param name="reached">When this machine last reached a majority of etcd. Null if it has just failed to.</param>
    public async Task RecordAsync(DateTimeOffset? reached, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        var clusters = new ClusterControl(layout);
        var recorded = Position;
        var current = recorded;
        try
        {
            var kms = await MaintenanceSocket.AskAsync(layout.KmsSocket, new(), deadline.Token);
            current = current with { KmsSequence = kms?.Sequence ?? current.KmsSequence };
            if (clusters.Hsms(list.Cluster) is [var first, ..] && await clusters.DescribeHsmAsync(first, deadline.Token) is { Sequence: > 0 } hsm)
            {
                current = current with { Epoch = hsm.Epoch, Sequence = hsm.Sequence };
            }
        }
        catch (Exception silent)
            when (silent is HsmUnreachableException or HsmRefusedException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            // The next contact tries again.
        }

        list.Notes.WriteContact(current, hasChanged: current != recorded, reached);
    }
}
