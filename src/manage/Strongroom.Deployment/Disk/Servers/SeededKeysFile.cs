namespace Strongroom.Deployment.Disk.Servers;

/// <summary>DIR/seeded-hsm-keys: the labels of the HSM keys whose material came from a seed, one in each line.</summary>
internal static class SeededKeysFile
{
    public static string PathIn(Layout layout) => Path.Combine(layout.Root, "seeded-hsm-keys");

    public static string[] Read(Layout layout) => Array.FindAll(IfPresent.ReadLines(PathIn(layout)), line => line is not "");

    public static void Add(Layout layout, IEnumerable<string> labels) =>
        PrivateFile.Write(PathIn(layout), string.Concat(Read(layout).Union(labels).Select(label => label + "\n")));
}
