using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Upgrades;

/// <summary>Reads the files in which releases up to 0.9.0 recorded a restore, as entries of the journal.</summary>
internal static class RestoreMarkers
{
    private const string OptionsFileName = "restore-options";
    private const string FingerprintFileName = "restore-fingerprint";

    public static IEnumerable<JournalEntry> Read(Layout layout)
    {
        foreach (var folder in ListMarkedFolders(layout))
        {
            var cluster = Path.GetFileName(folder);
            var fingerprintFile = Path.Combine(folder, FingerprintFileName);
            var options = File.ReadAllText(Path.Combine(folder, OptionsFileName)).Split('\0');
            var isLoaded = ClusterRestore.HasLoaded(layout, cluster);
            var entry = new JournalEntry(LoadedBackup.Command, cluster, options, "load the backup") { IsPaused = isLoaded };

            // Earlier releases deleted the fingerprint after acceptance. So a loaded backup without one is finished.
            if (File.Exists(fingerprintFile))
            {
                yield return entry with
                {
                    Backup = new(File.ReadAllText(fingerprintFile), options.Contains("--without-kms"), options.Contains("--without-region-store")),
                };
            }
            else if (!isLoaded)
            {
                yield return entry;
            }
        }
    }

    /// <summary>Deletes the marker files. Add their entries to the journal first.</summary>
    public static void Delete(Layout layout)
    {
        foreach (var folder in ListMarkedFolders(layout))
        {
            File.Delete(Path.Combine(folder, OptionsFileName));
            File.Delete(Path.Combine(folder, FingerprintFileName));
        }
    }

    private static IEnumerable<string> ListMarkedFolders(Layout layout) =>
        IfPresent.ListFolders(layout.Clusters).Where(folder => File.Exists(Path.Combine(folder, OptionsFileName)));
}
