using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Files;

namespace Strongroom.Kms.Maintenance;

/// <summary>
/// The list of the damaged records without which the KMS has continued. Each entry is one of the deployment's records, so all servers keep the domain keys
/// that a restore needs. The server that removes a record can't commit at that moment, so it first writes the entry into a file.
/// </summary>
/// <param name="records">Null if the server keeps no records of the deployment.</param>
public sealed class SetAsideRecords(string folder, DeploymentRecords? records)
{
    private static readonly RecordKind<Entry> Kind = new("set-aside", MaintenanceJson.Default.Entry, entry =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(entry.Path)))
    );

    internal sealed record Entry(string Path);

    /// <summary>The file with the entries that are not committed yet. Backups contain it.</summary>
    public string PendingFile { get; } = Path.Combine(folder, "records", "set-aside");

    private string[] PathsInFile => DamagedRecords.ReadIfPresent(PendingFile)?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    // Until the KMS has imported this machine's records, the entries stay in the file.
    private bool IsShared => records?.Local.Revision > 0;

    public string[] Read()
    {
        var pending = PathsInFile; // Entries move from the file to the store. Reading the file first misses none.
        try
        {
            return [.. pending.Union(IsShared ? PathsIn(records!.Read()) : [])];
        }
        catch (IdentityException)
        {
            return pending; // The KMS replaces a damaged copy when it starts.
        }
    }

    /// <summary>Removes entries for all servers.</summary>
    public void Forget(string[] paths)
    {
        using var held = Lock();
        WritePending([.. PathsInFile.Except(paths)]);
        if (IsShared)
        {
            records!.Change(all => all.Without(Kind, entry => paths.Contains(entry.Path)));
        }
    }

    /// <param name="stored">Reads the store. Entries move from the local file to the store, so it runs last.</param>
    internal IEnumerable<string> Read(Func<RecordSet> stored) => PathsInFile.Concat(PathsIn(stored()));

    internal bool HasKeyRecord(Func<RecordSet> stored) => Read(stored).Any(path => path.StartsWith("keys/", StringComparison.Ordinal));

    internal void Add(IReadOnlyList<string> paths)
    {
        if (paths.Count > 0)
        {
            using var held = Lock();
            WritePending([.. PathsInFile.Union(paths)]);
        }
    }

    /// <summary>Moves the paths from this server's file into the shared store. Blocks until they are stored.</summary>
    internal void CommitPending()
    {
        if (File.Exists(PendingFile) && IsShared)
        {
            using var held = Lock();
            var pending = PathsInFile;
            RecordSet AddEntry(RecordSet all, string path) => all.With(Kind, new Entry(path));
            records!.Change(all => pending.Aggregate(all, AddEntry));
            WritePending([]);
        }
    }

    private static IEnumerable<string> PathsIn(RecordSet all) => all.All(Kind).Select(entry => entry.Path);

    private IDisposable Lock() => FileLock.Take(Path.Combine(folder, "set-aside.lock"));

    private void WritePending(string[] paths)
    {
        if (paths is not [])
        {
            DurableFile.Replace(PendingFile, Encoding.UTF8.GetBytes(string.Join('\n', paths)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        else if (File.Exists(PendingFile))
        {
            File.Delete(PendingFile);
            DiskSync.DirectoryOf(PendingFile);
        }
    }
}
