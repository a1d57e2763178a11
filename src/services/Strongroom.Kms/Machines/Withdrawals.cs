using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Records;
using Strongroom.Files;
using Strongroom.Store.Heads;

namespace Strongroom.Kms.Machines;

/// <summary>
/// Remembers the rights whose deletion this server has seen. If admins give up that history, the server deletes these rights again, however late it
/// starts. A right is a record such as a user or a token, or an entry of its lists, such as an access key, a policy or a group's member.
/// Each line of the file has the hash of a right, and the head at which it was gone. Not thread-safe.
/// </summary>
internal sealed class Withdrawals(RecordStore store, string folder)
{
    private const int MaxKept = 10_000;

    private static readonly string[] Folders = ["users", "roles", "groups", "oidc-providers", "vault-tokens", "xks-stores"];

    private readonly string _file = Path.Combine(folder, "withdrawn");
    private (string Right, HeadId Head)[]? _deleted;
    private HashSet<string>? _undone;

    private (string Right, HeadId Head)[] Deleted =>
        _deleted ??= [
            .. from line in File.Exists(_file) ? File.ReadAllLines(_file) : []
            let words = line.Split(' ')
            let head = HeadId.Parse(words[^1])
            where head is not null
            select (words[0], head.Value),
        ];

    // The rights whose deletion is not in the store's history.
    private HashSet<string> Undone => _undone ??= [.. Deleted.Where(deletion => store.Excludes(deletion.Head)).Select(deletion => deletion.Right)];

    /// <summary>Records the rights that a change of the records has revoked. The writes of <see cref="Repeat"/> must be committed by then.</summary>
    public void RecordRevokedRights(RecordSet before, RecordSet after)
    {
        var changed = Array.FindAll(before.WritesTo(after), HasRights);
        var rightsBefore = changed.SelectMany(write => RightsIn(write.Path, before.ContentOf(write.Path)));
        var rightsAfter = changed.SelectMany(write => RightsIn(write.Path, write.Content)).ToHashSet();
        var revoked = rightsBefore.Except(rightsAfter).Concat(Undone).ToHashSet();
        var revokedEarlier = Array.FindAll(Deleted, deletion => !rightsAfter.Contains(deletion.Right) && !revoked.Contains(deletion.Right));
        if (revoked.Count == 0 && revokedEarlier.Length == Deleted.Length)
        {
            return;
        }

        _deleted = [.. revokedEarlier.Concat(revoked.Select(right => (right, store.NewestHead))).TakeLast(MaxKept)];
        _undone = [];
        var lines = _deleted.Select(deletion => $"{deletion.Right} {deletion.Head}");
        try
        {
            DurableFile.Replace(_file, Encoding.ASCII.GetBytes(string.Join('\n', lines)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (IOException failed) when (DiskRoom.IsMissing(failed))
        {
            // A full disk must not delay a withdrawal. The next one writes the whole list.
        }
    }

    /// <summary>Returns the writes that delete revoked rights again, after the store has gone back.</summary>
    public RecordWrite[] Repeat(RecordSet records)
    {
        if (Undone.Count == 0)
        {
            return [];
        }

        var writes = new List<RecordWrite>();
        foreach (var stored in RecordSet.Empty.WritesTo(records).Where(HasRights))
        {
            var record = Parse(stored.Content!);
            var revoked = PartsOf(stored.Path, record).Where(part => Undone.Contains(part.Right)).Select(part => part.Node).ToList();
            if (revoked.Contains(record))
            {
                writes.Add(new(stored.Path, null)); // Deletes the whole record.
            }
            else if (revoked.Count > 0)
            {
                revoked.ForEach(entry => entry.Parent!.AsArray().Remove(entry));
                writes.Add(new(stored.Path, Encoding.UTF8.GetBytes(record.ToJsonString())));
            }
        }

        return [.. writes];
    }

    private static bool HasRights(RecordWrite write) => Folders.Contains(write.Path.Split('/')[0]);

    private static JsonObject Parse(byte[] content) => JsonNode.Parse(content, new() { PropertyNameCaseInsensitive = true })!.AsObject();

    internal static IEnumerable<string> RightsIn(string path, byte[]? content) =>
        content is null ? [] : PartsOf(path, Parse(content)).Select(part => part.Right);

    // Returns the record's rights: itself and each list entry. Its unique id tells a user from a later namesake.
    private static IEnumerable<(string Right, JsonNode Node)> PartsOf(string path, JsonObject record)
    {
        var owner = $"{path}\n{record["Id"]}";
        yield return (Hash(owner), record);

        // The entries of Role.NoLongerTrusted are not rights. Deleting one again would admit its principal.
        foreach (var (list, value) in record.Where(member => member.Key != "no_longer_trusted"))
        {
            foreach (var entry in value as JsonArray ?? [])
            {
                var name = entry is JsonObject ? entry["Id"] ?? entry["Name"] : entry;
                if (name is not null)
                {
                    yield return (Hash($"{owner}\n{list}\n{name}"), entry!);
                }
            }
        }
    }

    private static string Hash(string right) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(right)).AsSpan(0, 12));
}
