using System.Text.Json;

namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>A backup's tags and resource policy, and whether it expires.</summary>
internal sealed class BackupChoices(BackupEntry entry) : SharedChoices
{
    internal sealed record BackupValues(bool NeverExpires, ResourceTag[] Tags, string? Policy, Dictionary<string, string>? PolicyIds);

    protected override string RecordName => $"api/{entry.Backup}";

    protected override SharingMark? Mark => entry.Sharing;

    protected override string Json => Write(new BackupValues(entry.NeverExpires, entry.Tags, entry.Policy, entry.PolicyIds));

    protected override bool IsDefault => entry is { NeverExpires: false, Tags: [], Policy: null };

    // The machine that deletes a backup also deletes its record. Other machines list the backup a little longer.
    protected override bool IsOwn => !entry.IsForeign;

    protected override bool IsDeleted => entry.IsDeleted;

    protected override bool IsRemovalGuarded => entry.NeverExpires;

    // A shared NeverExpires cancels a pending deletion, because another server has promised that to its caller.
    protected override ApiRecord WithChoices(ApiRecord record, string json, SharingMark? mark)
    {
        var values = Read(json);
        var cancelsDeletion = values.NeverExpires && entry is { NeverExpires: false, State: BackupState.PendingDeletion, IsDeleted: false };
        var updated = cancelsDeletion ? entry with { State = BackupState.Ready, Deletion = null } : entry;
        return record.With(
            updated with
            {
                NeverExpires = values.NeverExpires,
                Tags = values.Tags,
                Policy = values.Policy,
                PolicyIds = values.PolicyIds,
                Sharing = mark,
            }
        );
    }

    // The shared tags and policy win over this machine's. The backup never expires if either side says so.
    protected override string Combine(string json)
    {
        var shared = Read(json);
        var combined = shared with { NeverExpires = shared.NeverExpires || entry.NeverExpires, Tags = [.. shared.Tags.UnionBy(entry.Tags, tag => tag.Key)] };
        return Write(shared.Policy is null ? combined with { Policy = entry.Policy, PolicyIds = entry.PolicyIds } : combined);
    }

    protected override ApiRecord WithMinimumRetention(ApiRecord record, string? sharedJson) =>
        !entry.NeverExpires && sharedJson is not null && Read(sharedJson).NeverExpires ? WithChoices(record, sharedJson, Mark) : record;

    private static BackupValues Read(string json) => JsonSerializer.Deserialize(json, ChoicesJson.Default.BackupValues)!;

    private static string Write(BackupValues values) => JsonSerializer.Serialize(values, ChoicesJson.Default.BackupValues);
}
