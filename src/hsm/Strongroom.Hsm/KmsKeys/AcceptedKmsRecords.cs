using Strongroom.Hsm.KmsState;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// A store that admins have accepted may lack later decisions, for example a cancelled deletion. So nothing is destroyed only because this
/// store says that it is due. The KMS servers must report again, and the waiting periods start again.
/// </summary>
internal static class AcceptedKmsRecords
{
    /// <summary>Returns the paths of the servers' reports. The commit that accepts the store must delete them.</summary>
    public static IEnumerable<string> ListReportPaths(KmsView kms) => kms.Renewals.Keys.Select(KmsRecords.PathOfRenewal);

    /// <summary>Restarts the retention period of every epoch, and postpones key deletions. This store may be an older
    /// copy, which lacks later uses of epochs and later cancellations of deletions.</summary>
    public static async Task RestartPeriodsAsync(Committer committer, ClusterView state, DateTimeOffset now, CancellationToken cancel)
    {
        KmsView kms = state.Kms;

        // The store is at least as new as its newest epoch. Deletions before that time were already final.
        DateTimeOffset storeTime = kms.Epochs.Values.Max(epoch => epoch.Begun) ?? DateTimeOffset.MinValue;
        DateTimeOffset postponedTo = now + KeyTokenRing.MaxWait;
        await Task.WhenAll([
            .. kms.Epochs.Keys.Select(number => RewriteAsync(KmsRecords.PathOfEpoch(number), () => MarkAsUsed(number))),
            .. kms.DeletionTimes.Keys.Select(key => RewriteAsync(KmsRecords.PathOfDeletion(key), () => Postpone(key))),
        ]);

        // These two return the record's new content, or null if it needs no change.
        byte[]? MarkAsUsed(ulong number) =>
            kms.Epochs.GetValueOrDefault(number) is { } epoch && epoch.Used < now ? KmsRecords.Write(epoch with { Used = now }) : null;

        byte[]? Postpone(string key) =>
            kms.Deletions.GetValueOrDefault(key) is { IsCancelled: false } deletion && deletion.At > storeTime && deletion.At < postponedTo
                ? KmsRecords.Write(deletion with { At = postponedTo })
                : null;

        async Task RewriteAsync(string path, Func<byte[]?> newContent) =>
            await committer.CommitAsync(
                view =>
                    view.Version(path) is not null && newContent() is { } changed ? Proposal.Write(true, Change.Put(path, changed)) : Proposal.Refuse(false),
                cancel
            );
    }
}
