using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Clusters.Settings.Merging;

/// <summary>A sealed store with <see cref="SharedValue"/>s: that of a cluster, or that of the KMS.</summary>
internal interface ISettingStore
{
    MergeFiles Files { get; }

    /// <summary>Returns the records, and when they have changed by this machine's real clock. Returns null if the store has no settings yet, or can't be read now.</summary>
    (RecordSet Records, DateTimeOffset Changed)? Read();

    /// <summary>Call this after <see cref="Read"/> has returned null. It throws if other machines would miss a change that only this machine makes.</summary>
    void RequireAlone();

    /// <summary>Commits a change, and returns the new records.</summary>
    /// <param name="change">May run several times, each time with newer records.</param>
    RecordSet Change(Func<RecordSet, RecordSet> change);
}
