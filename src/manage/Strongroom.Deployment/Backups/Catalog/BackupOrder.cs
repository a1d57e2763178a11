using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>
/// The only place that chooses the newest of a cluster's backups by their content. Epoch and sequences decide, and dates order equal states.
/// <para>
/// A backup copies the KMS first, and then the cluster. So if a second machine makes its backup in between, that one has the newer KMS and the older
/// cluster. It counts as newer, because the cluster's keys can be copied from the other backup, and those of the KMS can't.
/// </para>
/// </summary>
public static class BackupOrder
{
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    public static BackupEntry? Newest(IEnumerable<BackupEntry> backups) => NewestFirst(backups, backup => backup).FirstOrDefault();

    public static bool IsNewer(BackupEntry backup, BackupEntry other) => !ReferenceEquals(Newest([other, backup]), other);

    public static IEnumerable<T> NewestFirst<T>(IEnumerable<T> backups, Func<T, BackupEntry> entryOf)
        where T : class
    {
        var remaining = backups.OrderByDescending(backup => (BackupPosition.GetSortKey(entryOf(backup).Position), entryOf(backup).Created)).ToList();
        while (remaining is [var first, ..])
        {
            // A backup that another machine made while `first` was being written wins: its KMS records are newer.
            var overlapping = remaining.Where(backup => WasMadeDuring(entryOf(backup), entryOf(first)));
            var newest = overlapping.MaxBy(backup => entryOf(backup).Position!.KmsSequence) ?? first;
            remaining.Remove(newest);
            yield return newest;
        }
    }

    /// <summary>Whether a backup has commits that another one of the same epoch lacks.</summary>
    public static bool HasCommitsMissingFrom(BackupEntry backup, BackupEntry other) =>
        backup.Position is { } mine
        && other.Position is { } theirs
        && mine.Epoch == theirs.Epoch
        && (mine.Sequence > theirs.Sequence || mine.KmsSequence > theirs.KmsSequence);

    // Whether another HSM made the inner backup while the outer backup was being written. A higher KMS sequence
    // does not prove that by itself, because a recreated KMS counts from zero again.
    private static bool WasMadeDuring(BackupEntry inner, BackupEntry outer) =>
        inner.Position?.KmsSequence > outer.Position?.KmsSequence
        && inner.Position!.Epoch == outer.Position!.Epoch
        && inner.Hsm != outer.Hsm
        && outer.Created - inner.Created < MaxClockSkew;
}
