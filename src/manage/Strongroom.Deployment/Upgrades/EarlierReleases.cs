using Strongroom.Aws.Records;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Upgrades;

/// <summary>The only entrance to this folder, which reads the files and reports of earlier releases.</summary>
public sealed class EarlierReleases(Layout layout) : IEarlierFiles
{
    /// <inheritdoc cref="EarlierFiles.ConsoleLogins"/>
    public const string ConsoleLogins = EarlierFiles.ConsoleLogins;

    private readonly EarlierFiles _files = new(layout);

    /// <summary>Whether the endpoint still has its files of release 0.1.</summary>
    public bool HasEndpointFiles => _files.Exist;

    public LocalRecords? Read() => _files.Read();

    public void RequireUnused() => _files.RequireUnused();

    /// <summary>Retires the files of release 0.1 after their import.</summary>
    public void RetireIfImported(LocalRecords local, bool hasKms)
    {
        var isImportedByKms = local.Revision > 0;
        var isImportedLocally = !hasKms && local.Version > 0;
        if (_files.Exist && (isImportedByKms || isImportedLocally))
        {
            _files.Retire();
        }
    }

    /// <summary>Adds the id to an acceptance step of release 0.10.0, which records only the names of steps.</summary>
    /// <remarks>No code looks for the ids of other steps.</remarks>
    internal static JournalEntry WithStepId(JournalEntry entry) =>
        entry is { StepId: null, Step: "let the admins accept the cluster, and apply its shared settings" }
            ? entry with
            {
                StepId = ClusterRestore.AcceptanceStepId,
            }
            : entry;

    /// <summary>Returns the restores that releases up to 0.9.0 have left unfinished.</summary>
    internal IEnumerable<JournalEntry> ReadProcedures() => RestoreMarkers.Read(layout);

    /// <summary>Deletes the files of <see cref="ReadProcedures"/>. Add its entries to the journal first.</summary>
    internal void ForgetProcedures() => RestoreMarkers.Delete(layout);

    /// <summary>Returns the file in which releases before 0.8.0 kept the last seed in plaintext. Null if there is none.</summary>
    internal string? FindSeedCopy()
    {
        var file = new KmsFiles(layout).SeedFile;
        return File.Exists(file) ? file : null;
    }
}
