using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>The keys that migrations have created in the target. A tag on each of them names its original. If there is no room for the tag, the description does.</summary>
internal sealed class Counterparts
{
    public const string OriginTag = "migrated-from";

    /// <summary>Marks a key that never had material. DescribeKey shows it like a key whose material was deleted on purpose.</summary>
    public const string WaitingTag = "migration-awaits-material";

    public const int MaxTags = 50;

    // This mark counts only on a key with 50 tags. So a user who may not set tags can't create a key that has a valid one.
    private const string DescriptionMarkStart = $" [{OriginTag} ";

    // By the ARN of the original.
    private readonly Dictionary<string, JsonObject> _current = [];
    private readonly Dictionary<string, string> _scheduledForDeletion = [];

    // Ids of the target's keys.
    private readonly HashSet<string> _migrated = [];
    private readonly HashSet<string> _waiting = [];

    // The ARN of a key whose tags the user may not read. Such a key can be the copy of any original.
    private string? _unreadable;

    public static bool IsPendingDeletion(JsonObject key) => key.Field("KeyState").EndsWith("Deletion", StringComparison.Ordinal);

    /// <summary>Returns the suffix for the description of a copy that has no room for the origin tag.</summary>
    public static string DescriptionMarkOf(string originalArn) => $"{DescriptionMarkStart}{originalArn}]";

    public static async Task<Counterparts> FindAsync(MigrationKms target, MigrationReport report)
    {
        var counterparts = new Counterparts();
        foreach (var listed in report.Track(await target.ListAsync("Keys"), "Finding earlier copies"))
        {
            var arn = listed.Field("KeyArn");
            try
            {
                var tags = await target.ListTagsAsync(arn);
                if (tags.Find(tag => tag.Field("TagKey") == OriginTag) is { } origin)
                {
                    var isWaiting = tags.Exists(tag => tag.Field("TagKey") == WaitingTag);
                    counterparts.Add(origin.Field("TagValue"), await target.DescribeAsync(arn), isWaiting);
                }
                else if (tags.Count == MaxTags)
                {
                    var key = await target.DescribeAsync(arn);
                    // A copy without room for the origin tag has a description that ends with " [migrated-from ARN]".
                    if (key.Field("Description").Split(DescriptionMarkStart) is [_, .., [.. var original, ']']])
                    {
                        counterparts.Add(original, key);
                    }
                }
            }
            catch (KmsClientException refused) when (refused.IsDenial)
            {
                counterparts._unreadable ??= arn;
            }
        }

        return counterparts;
    }

    public void Add(string originalArn, JsonObject copy, bool isWaiting = false)
    {
        _migrated.Add(copy.Field("KeyId"));
        if (isWaiting)
        {
            _waiting.Add(copy.Field("KeyId"));
        }

        if (IsPendingDeletion(copy))
        {
            _scheduledForDeletion[originalArn] = copy.Field("Arn");
        }
        else if (!_current.TryAdd(originalArn, copy))
        {
            throw new RefusalException(
                $"{copy.Field("Arn")} and {_current[originalArn].Field("Arn")} have the same tag {OriginTag}.",
                "Remove the tag, or the same mark in the description, from the key that no migration has created."
            );
        }
    }

    /// <summary>Returns the metadata of the counterpart whose deletion is not scheduled, or null.</summary>
    public JsonObject? FindCopy(string originalArn) => _current.GetValueOrDefault(originalArn);

    public bool Contains(string id) => _migrated.Contains(id);

    public bool AwaitsMaterial(string id) => _waiting.Contains(id);

    /// <summary>Describes any sign that somebody has deleted or blocked an earlier copy on purpose, or null.</summary>
    public string? DescribeWithdrawal(string originalArn)
    {
        if (_scheduledForDeletion.TryGetValue(originalArn, out var arn))
        {
            return $"the deletion of its copy {arn} is scheduled";
        }

        return _unreadable is null ? null : $"you may not read the key {_unreadable}, which may be its copy";
    }
}
