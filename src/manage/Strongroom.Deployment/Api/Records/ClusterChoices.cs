using Strongroom.Aws.Records;
using Strongroom.Deployment.Sharing;

namespace Strongroom.Deployment.Api.Records;

/// <summary>The settings of a cluster that callers of the CloudHSM API can change. They are one of the deployment's records, so all servers have them.</summary>
internal sealed record ClusterChoices(string Cluster, string HsmType, int RetentionDays, ResourceTag[] Tags)
{
    public static RecordKind<ClusterChoices> Kind { get; } = new("clusters", SharingJson.Default.ClusterChoices, choices => choices.Cluster);

    /// <summary>Gives the shared settings to each cluster that has no others. Returns the same object if nothing changes.</summary>
    public static ApiRecord Follow(ApiRecord record, RecordSet shared) =>
        Existing(record)
            .Where(entry => entry.UsesSharedSettings)
            .Aggregate(record, (all, entry) =>
                shared.Find(Kind, entry.Cluster) is { } choices && !choices.AreThoseOf(entry) ? all.With(choices.GiveTo(entry)) : all
            );

    /// <summary>Like <see cref="Follow"/>, but also combines the shared settings with those that only this machine has.</summary>
    public static ApiRecord Join(ApiRecord record, RecordSet shared) =>
        Existing(record)
            .Where(entry => !entry.UsesSharedSettings)
            .Aggregate(Follow(record, shared), (all, entry) => shared.Find(Kind, entry.Cluster) is { } choices ? all.With(choices.AddTo(entry)) : all);

    /// <summary>Marks each cluster whose settings differ between two versions of the API's record as having settings of its own.</summary>
    public static ApiRecord MarkChanged(ApiRecord before, ApiRecord after) =>
        Existing(after)
            .Where(entry => entry.UsesSharedSettings && before.Find(entry.Cluster) is { } old && !Of(old).AreThoseOf(entry))
            .Aggregate(after, (all, entry) => all.With(entry with { UsesSharedSettings = false }));

    /// <summary>Moves the settings that only this machine has into the shared records.</summary>
    public static (ApiRecord Record, RecordSet Shared) Share(ApiRecord record, RecordSet shared) =>
        Unshared(record)
            .Aggregate((Record: record, Shared: shared), (both, entry) =>
                (both.Record.With(entry with { UsesSharedSettings = true }), both.Shared.With(Kind, Of(entry)))
            );

    public static IEnumerable<ClusterEntry> Unshared(ApiRecord record) => Existing(record).Where(entry => !entry.UsesSharedSettings);

    private static IEnumerable<ClusterEntry> Existing(ApiRecord record) => record.Clusters.Where(entry => entry.Deleted is null);

    private static ClusterChoices Of(ClusterEntry entry) => new(entry.Cluster, entry.HsmType, entry.RetentionDays, entry.Tags);

    private bool AreThoseOf(ClusterEntry entry) => entry.HsmType == HsmType && entry.RetentionDays == RetentionDays && entry.Tags.SequenceEqual(Tags);

    private ClusterEntry GiveTo(ClusterEntry entry) => entry with { HsmType = HsmType, RetentionDays = RetentionDays, Tags = Tags };

    // No backup expires sooner than its machine has promised. A cluster that the API did not create has a default type, which nobody has chosen.
    private ClusterEntry AddTo(ClusterEntry entry) =>
        entry with
        {
            HsmType = entry.IsAdopted ? HsmType : entry.HsmType,
            RetentionDays = Math.Max(RetentionDays, entry.RetentionDays),
            Tags = [.. Tags.UnionBy(entry.Tags, tag => tag.Key)],
        };
}
