using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Files;
using Strongroom.Store.Heads;

namespace Strongroom.Kms.Machines;

/// <summary>
/// Remembers the rights whose deletion this server has seen. If admins give up that history, the server deletes these rights again, however late it
/// starts. A right is a record such as a user or a token, or an entry of its lists, such as an access key, a policy or a group's member.
/// Other rights are an enabled access key, a session key and a policy's text.
/// The absence of a policy is a right too, because the policy may have a Deny.
/// A hash can't restore a replaced or added policy. So the server reports it until an admin changes its holder.
/// Each line of the file has the hash of a right, and the head at which it was gone. Not thread-safe.
/// </summary>
internal sealed class Withdrawals(RecordStore store, string folder)
{
    private const int MaxKept = 10_000;
    private const string Users = "users";
    private const string ManagedPolicies = "managed-policies";
    private const string XksStores = "xks-stores";

    // Separates the hashes of a holder and of its added policy.
    private const char OwnerSeparator = '+';

    // Matches no caller's ARN.
    private const string NoPrincipal = "nobody";

    private static readonly string[] Folders =
    [
        Users,
        "roles",
        "groups",
        ManagedPolicies,
        "oidc-providers",
        "console-logins",
        "console-addresses",
        "vault-tokens",
        XksStores,
    ];

    private readonly string _file = Path.Combine(folder, "withdrawn");
    private (string Right, HeadId Head)[]? _deleted;
    private HashSet<string>? _undone;
    private volatile string[] _undonePolicies = [];

    /// <param name="Policies">The hashes of the holder's policies, which show a later edit.</param>
    private sealed record UndonePolicy(string Right, string Holder, string Policies);

    /// <summary>The holders with undone policy changes at the last recording. Any thread may read it.</summary>
    public string[] UndonePolicies => _undonePolicies;

    private (string Right, HeadId Head)[] RecordedDeletions =>
        _deleted ??= [
            .. from line in File.Exists(_file) ? File.ReadAllLines(_file) : []
            let words = line.Split(' ')
            let head = HeadId.Parse(words[^1])
            where head is not null
            select (words[0], head.Value),
        ];

    // The rights whose deletion is not in the store's history.
    private HashSet<string> UndoneRevocations =>
        _undone ??= [.. RecordedDeletions.Where(deletion => store.Excludes(deletion.Head)).Select(deletion => deletion.Right)];

    /// <summary>Records the rights that a change of the records has revoked. The writes of <see cref="PlanRepeatedDeletions"/> must be committed by then.</summary>
    public void RecordRevokedRights(RecordSet before, RecordSet after)
    {
        var changed = Array.FindAll(before.WritesTo(after), HasRights);
        var policiesBefore = changed.SelectMany(write => PoliciesIn(write.Path, before.ContentOf(write.Path))).ToList();
        var policiesAfter = changed.SelectMany(write => PoliciesIn(write.Path, write.Content)).ToList();
        var rightsBefore = changed
            .SelectMany(write => RightsIn(write.Path, before.ContentOf(write.Path)))
            .Concat(SessionKeysIn(before))
            .Concat(policiesAfter.Except(policiesBefore)); // A new policy can deny, so its absence was a right.
        var rightsAfter = changed
            .SelectMany(write => RightsIn(write.Path, write.Content))
            .Concat(SessionKeysIn(after))
            .Concat(policiesBefore.Except(policiesAfter))
            .ToHashSet();

        // A policy change that a rollback has undone is reported until somebody edits the policy.
        // Until then, its entry is kept, so that the report survives a restart.
        var unedited = FindUneditedPolicies(before, after);
        var stillReported = unedited.Select(policy => policy.Right).ToHashSet();
        _undonePolicies = [.. unedited.Select(policy => policy.Holder).Distinct()];

        var revoked = rightsBefore.Except(rightsAfter).Concat(UndoneRevocations.Except(stillReported)).ToHashSet();
        var entriesToDrop = rightsAfter.Concat(revoked).Except(stillReported).ToHashSet();
        var keptEntries = Array.FindAll(RecordedDeletions, deletion => !entriesToDrop.Contains(deletion.Right));
        if (revoked.Count == 0 && keptEntries.Length == RecordedDeletions.Length)
        {
            return;
        }

        _deleted = [.. keptEntries.Concat(revoked.Select(right => (right, store.NewestHead))).TakeLast(MaxKept)];
        _undone = stillReported;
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

    /// <summary>Returns the writes that revoke rights again after a rollback of the store has restored them.</summary>
    public RecordWrite[] PlanRepeatedDeletions(RecordSet records)
    {
        if (UndoneRevocations.Count == 0)
        {
            return [];
        }

        var writes = new List<RecordWrite>();
        if (SessionKeysIn(records).Any(UndoneRevocations.Contains))
        {
            writes.AddRange(records.WritesTo(SessionKey.EndAll(records)));
        }

        var allRecords = RecordSet.Empty.WritesTo(records);
        foreach (var stored in allRecords.Where(HasRights))
        {
            var record = Parse(stored.Content!);
            var revoked = SelectUndone(DeletableRightsOf(stored.Path, record));
            var keysToDisable = SelectUndone(EnabledKeysOf(stored.Path, record));
            if (revoked.Contains(record))
            {
                writes.Add(new(stored.Path, Content: null)); // Deletes the whole record.
            }
            else if (revoked.Count > 0 || keysToDisable.Count > 0)
            {
                keysToDisable.ForEach(key => key["is_disabled"] = true);
                revoked.ForEach(entry => Remove(stored.Path, record, entry));
                writes.Add(new(stored.Path, Encoding.UTF8.GetBytes(record.ToJsonString())));
            }
        }

        return [.. writes];
    }

    // Returns the undone policy changes whose holder's policies were not edited between `before` and `after`.
    // Any edit counts as a repair, because the admin may choose another text than the lost one.
    private UndonePolicy[] FindUneditedPolicies(RecordSet before, RecordSet after)
    {
        var undone = FindUndonePolicies(after);
        var edited = FindUndonePolicies(before).Except(undone).Select(policy => policy.Right).ToHashSet();
        return Array.FindAll(undone, policy => !edited.Contains(policy.Right));
    }

    // Finds the policy changes that a rollback has undone: a replaced text is back, or an added policy is missing.
    private UndonePolicy[] FindUndonePolicies(RecordSet records)
    {
        if (UndoneRevocations.Count == 0)
        {
            return [];
        }

        var addedPolicies = UndoneRevocations.Where(right => right.Contains(OwnerSeparator, StringComparison.Ordinal));
        var addedByOwner = addedPolicies.ToLookup(right => right.Split(OwnerSeparator)[0]);
        var undone = new List<UndonePolicy>();
        foreach (var stored in RecordSet.Empty.WritesTo(records).Where(HasRights))
        {
            var record = Parse(stored.Content!);
            var texts = PolicyTextsOf(stored.Path, record).ToList();
            var policies = PoliciesOf(stored.Path, record).ToList();
            var missing = addedByOwner[Hash(OwnerOf(stored.Path, record))].Except(policies);
            var holder = $"{FolderOf(stored.Path)}/{record["Account"]}/{record["Name"]}";
            var hashes = string.Join(' ', texts.Concat(policies));
            var rights = texts.Where(UndoneRevocations.Contains).Concat(missing);
            undone.AddRange(rights.Select(right => new UndonePolicy(right, holder, hashes)));
        }

        return [.. undone];
    }

    private List<JsonNode> SelectUndone(IEnumerable<(string Right, JsonNode Node)> parts) =>
        [.. parts.Where(part => UndoneRevocations.Contains(part.Right)).Select(part => part.Node)];

    private static void Remove(string path, JsonObject record, JsonNode entry)
    {
        var list = entry.Parent!.AsArray();
        list.Remove(entry);

        // An XKS store without principals would admit all callers.
        if (FolderOf(path) == XksStores && list.Count == 0 && ReferenceEquals(list, record["Principals"]))
        {
            record["Principals"] = new JsonArray(NoPrincipal);
        }
    }

    private static string FolderOf(string path) => path.Split('/')[0];

    private static bool HasRights(RecordWrite write) => Folders.Contains(FolderOf(write.Path));

    private static JsonObject Parse(byte[] content) => JsonNode.Parse(content, new() { PropertyNameCaseInsensitive = true })!.AsObject();

    internal static IEnumerable<string> RightsIn(string path, byte[]? content)
    {
        if (content is null)
        {
            return [];
        }

        var record = Parse(content);
        var parts = DeletableRightsOf(path, record).Concat(EnabledKeysOf(path, record));
        return parts.Select(part => part.Right).Concat(PolicyTextsOf(path, record));
    }

    // Hashes only each key's value, because an import renames a session key without ending its sessions.
    private static IEnumerable<string> SessionKeysIn(RecordSet records) =>
        records.All(SessionKey.Kind).Select(key => Hash($"session key\n{Convert.ToHexString(key.Key)}"));

    // Identifies a record. The id differs for a later user with the same name, and the salt for a later password.
    private static string OwnerOf(string path, JsonObject record) => $"{path}\n{record["Id"] ?? record["Salt"]}";

    // Returns the rights that a deletion revokes: the record itself and each list entry.
    private static IEnumerable<(string Right, JsonNode Node)> DeletableRightsOf(string path, JsonObject record)
    {
        // Only its attachments give rights. Deleting the policy would break a user who has got it since the acceptance.
        if (FolderOf(path) == ManagedPolicies)
        {
            yield break;
        }

        var owner = OwnerOf(path, record);
        yield return (Hash(owner), record);

        // The entries of Role.NoLongerTrusted are not rights. Deleting one again would admit its principal.
        foreach (var (list, value) in record.Where(member => member.Key != "no_longer_trusted"))
        {
            foreach (var entry in value as JsonArray ?? [])
            {
                var name = entry is JsonObject ? entry["Id"] ?? entry["Name"] ?? entry["AccessKeyId"] : entry;
                if (name is not null)
                {
                    yield return (Hash($"{owner}\n{list}\n{name}"), entry!);
                }
            }
        }
    }

    private static IEnumerable<(string Right, JsonNode Node)> EnabledKeysOf(string path, JsonObject record)
    {
        if (FolderOf(path) != Users)
        {
            yield break;
        }

        foreach (var key in EntriesOf(record, "Keys").Where(entry => (bool?)entry["is_disabled"] != true))
        {
            yield return (Hash($"{OwnerOf(path, record)}\nenabled key\n{key["Id"]}"), key);
        }
    }

    // Returns a right for each text in effect: inline policies, a trust policy, a managed policy's default version.
    private static IEnumerable<string> PolicyTextsOf(string path, JsonObject record)
    {
        var defaultId = (string?)record["default_version"];
        var versions = EntriesOf(record, "Versions").Where(version => (string?)version["Id"] == defaultId);
        var texts = EntriesOf(record, "Policies").Concat(versions).Select(policy => policy["Document"]);
        var owner = OwnerOf(path, record);
        return texts.Append(record["Trust"]).OfType<JsonNode>().Select(text => Hash($"{owner}\npolicy text\n{text}"));
    }

    private static IEnumerable<string> PoliciesIn(string path, byte[]? content)
    {
        return content is null ? [] : PoliciesOf(path, Parse(content));
    }

    // Returns each entry that can put a Deny into effect: an inline policy, an attachment, or a group's member.
    // The owner has a hash of its own, so that it can be named when the entry is missing.
    private static IEnumerable<string> PoliciesOf(string path, JsonObject record)
    {
        var inline = EntriesOf(record, "Policies").Select(policy => policy["Document"]);
        var entries = inline.Concat(record["Attached"] as JsonArray ?? []).Concat(record["Members"] as JsonArray ?? []);
        var owner = Hash(OwnerOf(path, record));
        return entries.Select(entry => $"{owner}{OwnerSeparator}{Hash($"{entry}")}");
    }

    private static IEnumerable<JsonObject> EntriesOf(JsonObject record, string list)
    {
        return (record[list] as JsonArray ?? []).OfType<JsonObject>();
    }

    private static string Hash(string right) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(right)).AsSpan(0, 12));
}
