using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Disk;

/// <summary>DIR/journal.json, which lists the unfinished procedures of this machine. It does not exist while there are none.</summary>
public sealed class Journal(Layout layout)
{
    private readonly string _file = Path.Combine(layout.Root, "journal.json");

    public JournalEntry? Find(string command, string cluster) => Array.Find(Read(), entry => entry.Command == command && entry.Cluster == cluster);

    /// <exception cref="RefusalException">The file is damaged.</exception>
    public JournalEntry[] Read()
    {
        try
        {
            var record = File.Exists(_file) ? SavedJson.Read(_file, JournalJson.Default.JournalRecord) : new(JournalRecord.CurrentFormat, []);
            if (record is not { Format: JournalRecord.CurrentFormat } || record.Procedures.Contains(null))
            {
                throw new JsonException($"it does not have format {JournalRecord.CurrentFormat}");
            }

            return record.Procedures;
        }
        catch (FileNotFoundException)
        {
            return []; // The last procedure has just ended.
        }
        catch (JsonException damaged)
        {
            throw new RefusalException($"{_file} can't be read: {damaged.Message}.", "Delete it, and repeat the command that was interrupted.", damaged);
        }
    }

    /// <summary>Returns no entries if the file can't be read. The status reports that in a separate finding.</summary>
    internal JournalEntry[] ReadIfIntact()
    {
        try
        {
            return Read();
        }
        catch (Exception unread) when (unread is RefusalException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <param name="change">Gets null if there is no entry, and returns null to remove it.</param>
    internal void Change(string command, string cluster, Func<JournalEntry?, JournalEntry?> change)
    {
        using var heldLock = FileLock.Take(_file + ".lock");
        var all = Read();
        bool IsMatch(JournalEntry entry) => entry.Command == command && entry.Cluster == cluster;
        var changedEntry = change(all.FirstOrDefault(IsMatch));
        var others = all.Where(entry => !IsMatch(entry));
        JournalEntry[] entries = changedEntry is null ? [.. others] : [.. others, changedEntry];
        if (entries is [])
        {
            File.Delete(_file);
            DiskSync.DirectoryOf(_file);
        }
        else
        {
            PrivateFile.WriteJson(_file, new(JournalRecord.CurrentFormat, entries), JournalJson.Default.JournalRecord);
        }
    }

    internal void End(string command, string cluster)
    {
        if (Find(command, cluster) is not null)
        {
            Change(command, cluster, _ => null);
        }
    }

    /// <summary>Ends a procedure that has created nothing. If no other is open, also deletes the lock file.</summary>
    /// <remarks>The caller must have the deployment's lock, so that no other procedure begins.</remarks>
    internal void Withdraw(string command, string cluster)
    {
        End(command, cluster);
        if (!File.Exists(_file))
        {
            File.Delete(_file + ".lock");
        }
    }

    /// <summary>Ends a deleted cluster's procedures.</summary>
    /// <remarks>The set-up's entry has "" as its cluster. It counts as the first cluster's.</remarks>
    internal void EndAllOf(string cluster)
    {
        var isFirstCluster = DeploymentFile.Read(layout).Clusters.FirstOrDefault()?.Cluster == cluster;
        foreach (var entry in Read().Where(entry => entry.Cluster == cluster || (entry.Cluster == "" && isFirstCluster)))
        {
            End(entry.Command, entry.Cluster);
        }
    }
}

internal sealed record JournalRecord(int Format, JournalEntry[] Procedures)
{
    public const int CurrentFormat = 1;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(JournalRecord))]
internal sealed partial class JournalJson : JsonSerializerContext;
