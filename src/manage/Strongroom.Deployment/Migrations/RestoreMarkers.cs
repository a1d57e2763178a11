using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Migrations;

/// <summary>The files in a cluster's folder in which releases up to 0.9.0 recorded a restore.</summary>
internal static class RestoreMarkers
{
    private const string OptionsFileName = "restore-options";
    private const string FingerprintFileName = "restore-fingerprint";

    public static bool Exist(Layout layout) => ListMarkedFolders(layout).Any();

    public static void MoveIntoJournal(Layout layout)
    {
        foreach (var folder in ListMarkedFolders(layout))
        {
            if (Read(layout, folder) is { } unfinished)
            {
                new Journal(layout).Change(unfinished.Command, unfinished.Cluster, entry => entry ?? unfinished);
            }

            // After an interruption between these two, the journal already has the fingerprint.
            File.Delete(Path.Combine(folder, FingerprintFileName));
            IfPresent.DeleteFileDurably(Path.Combine(folder, OptionsFileName));
        }
    }

    // Returns null if the restore is finished.
    private static JournalEntry? Read(Layout layout, string folder)
    {
        var cluster = Path.GetFileName(folder);
        var options = File.ReadAllText(Path.Combine(folder, OptionsFileName)).Split('\0');
        var isLoaded = ClusterRestore.HasLoaded(layout, cluster);
        var entry = new JournalEntry(LoadedBackup.Command, cluster, options, "load the backup") { IsPaused = isLoaded };
        if (IfPresent.ReadText(Path.Combine(folder, FingerprintFileName)) is { } fingerprint)
        {
            return entry with { Backup = new(fingerprint, options.Contains("--without-kms"), options.Contains("--without-region-store")) };
        }

        // The acceptance deleted the fingerprint.
        return isLoaded ? null : entry;
    }

    private static IEnumerable<string> ListMarkedFolders(Layout layout) =>
        IfPresent.ListFolders(layout.Clusters).Where(folder => File.Exists(Path.Combine(folder, OptionsFileName)));
}
