using System.Text.Json;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>A cluster's type, retention, tags and subnets.</summary>
internal sealed class ClusterChoices(ClusterEntry entry) : SharedChoices
{
    internal sealed record ClusterValues(string HsmType, int RetentionDays, ResourceTag[] Tags, ZoneSubnet[] Subnets);

    protected override string RecordName => "api/cluster";

    protected override SharingMark? Mark => entry.Sharing;

    protected override string Json => Write(new(entry.HsmType, entry.RetentionDays, entry.Tags, entry.Subnets));

    protected override ApiRecord WithChoices(ApiRecord record, string json, SharingMark? mark)
    {
        var values = Read(json);
        return record.With(
            entry with
            {
                HsmType = values.HsmType,
                RetentionDays = values.RetentionDays,
                Tags = values.Tags,
                Subnets = MergeSubnets(values),
                Sharing = mark,
            }
        );
    }

    protected override string Combine(string json)
    {
        var shared = Read(json);
        var hsmType = entry.IsAdopted ? shared.HsmType : entry.HsmType;
        var retentionDays = Math.Max(shared.RetentionDays, entry.RetentionDays);
        var tags = shared.Tags.UnionBy(entry.Tags, tag => tag.Key);
        return Write(new ClusterValues(hsmType, retentionDays, [.. tags], MergeSubnets(shared)));
    }

    protected override ApiRecord WithMinimumRetention(ApiRecord record, string? json)
    {
        var days = json is null ? ClusterEntry.DefaultRetentionDays : Read(json).RetentionDays;
        return entry.RetentionDays < days ? record.With(entry with { RetentionDays = days }) : record;
    }

    private static ClusterValues Read(string json) => JsonSerializer.Deserialize(json, ChoicesJson.Default.ClusterValues)!;

    private static string Write(ClusterValues values) => JsonSerializer.Serialize(values, ChoicesJson.Default.ClusterValues);

    // An adopted cluster was created outside the API, so nobody chose its local subnets. Prefer the shared ones.
    private ZoneSubnet[] MergeSubnets(ClusterValues shared) =>
        entry.IsAdopted
            ? [.. shared.Subnets.UnionBy(entry.Subnets, subnet => subnet.Zone).OrderBy(subnet => subnet.Zone, StringComparer.Ordinal)]
            : entry.Subnets;
}
