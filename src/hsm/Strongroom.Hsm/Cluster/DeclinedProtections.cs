using Strongroom.Hsm.Settings;
using Strongroom.Metrics;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Cluster;

/// <summary>
/// Remembers which <see cref="Protections"/> admins have set to off, as one <see cref="SharedRecord"/> each. The record of the settings can't
/// tell that from a setting that nobody has decided.
/// </summary>
internal static class DeclinedProtections
{
    public const string Prefix = "declined-protections/";

    /// <summary>Returns the protections that are off, although admins have never set them to off.</summary>
    public static string[] ListUndecided(ClusterView state) =>
        [.. Protections.All.Where(name => IsOff(name, state.Settings) && !state.Shared.ByName.ContainsKey(Prefix + name))];

    /// <summary>Returns the changes that belong in the commit in which admins set the named settings.</summary>
    public static IEnumerable<Change> Record(ISealedView view, IEnumerable<string> named, ClusterSettings settings)
    {
        foreach (string name in Protections.All.Intersect(named))
        {
            string path = SharedRecord.Prefix + Prefix + name;
            bool isRecorded = view.Version(path) is not null;
            if (IsOff(name, settings) != isRecorded)
            {
                yield return isRecorded ? Change.Delete(path) : Change.Put(path, new SharedRecord(Prefix + name, "{}"u8.ToArray()).Write());
            }
        }
    }

    private static bool IsOff(string name, ClusterSettings settings) => ClusterSetting.Find(name)!.Show(settings) == "off";
}
