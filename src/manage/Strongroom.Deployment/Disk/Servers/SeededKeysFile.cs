using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>DIR/seeded-hsm-keys: the labels of the HSM keys whose material came from a seed, one per line.</summary>
/// <remarks>It is a shared setting, so that all machines and backups have it.</remarks>
internal sealed class SeededKeysFile(Layout layout) : SharedSetting("seeded-hsm-keys", PathIn(layout))
{
    public static string PathIn(Layout layout) => Path.Combine(layout.Root, "seeded-hsm-keys");

    public static string[] Read(Layout layout) => Array.FindAll(IfPresent.ReadLines(PathIn(layout)), line => line is not "");

    public static void Add(Layout layout, IEnumerable<string> labels) => Replace(layout, Read(layout).Union(labels));

    public override string ConflictRemedy => "Copy the lines of all machines' files into the file on each machine.";

    public override JsonNode? Read()
    {
        var labels = Read(layout).Order(StringComparer.Ordinal).Distinct().ToArray();
        return labels is [] ? null : new JsonArray([.. labels.Select(label => JsonValue.Create(label))]);
    }

    public override void Write(JsonNode? value) => Replace(layout, value?.AsArray().GetValues<string>() ?? []);

    private static void Replace(Layout layout, IEnumerable<string> labels) =>
        PrivateFile.Write(PathIn(layout), string.Concat(labels.Select(label => label + "\n")));
}
