using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Aws.SigV4;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>A region's repository and its key. It has either the path of each machine's file with S3's access key, or that key itself.</summary>
internal sealed class RepositorySetting(Layout layout, string region) : SharedSetting(Prefix + region, new RegionFiles(layout).RecordFile(region))
{
    private const string Prefix = "regions/";

    private readonly RegionFiles _files = new(layout);

    public override string Title => $"the repository or the key for the backups of {region}";

    public override string ConflictRemedy =>
        $"Choose one for all machines, and keep both keys: {OwnCommand.In(layout, "backup repository set", "LOCATION", "--region", region)} --region-key FILE";

    public override bool IsEssential => true;

    public override bool IsLeftOutOfTrials => true;

    public static IEnumerable<SharedSetting> All(Layout layout, RecordSet records) =>
        records
            .All(SharedValue.Kind)
            .Where(value => value.Name.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(value => value.Name[Prefix.Length..])
            .Where(name => RegionName.IsValid(name))
            .Union(new RegionFiles(layout).RegionsWithRepository)
            .Select(name => new RepositorySetting(layout, name));

    public static JsonNode ValueOf(RegionRecord record, string key) =>
        new JsonObject { ["store"] = JsonSerializer.SerializeToNode(record, RegionJson.Default.RegionRecord), ["key"] = key.ToLowerInvariant() };

    public override JsonNode? Read() => _files.Read(region) is { } record ? ValueOf(record, _files.ReadKeyText(region)) : null;

    public override void Write(JsonNode? value)
    {
        var repository = value!["store"].Deserialize(RegionJson.Default.RegionRecord)!;
        _files.Replace(region, repository, (string)value["key"]!);
    }
}
