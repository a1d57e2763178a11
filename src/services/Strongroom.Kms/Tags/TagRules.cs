namespace Strongroom.Kms.Tags;

/// <summary>The rules for tags. A key has at most 50 tags, all with different names. No name begins with aws:.</summary>
internal static class TagRules
{
    public const int MaxTags = 50;

    public static Tag[] Read(JsonObject input)
    {
        var entries = (input["Tags"]?.AsArray() ?? []).Select(entry => entry!.AsObject());
        Tag[] tags = [.. entries.Select(entry => new Tag(entry.Text("TagKey"), entry.Text("TagValue")))];
        if (tags.Any(tag => tag.Key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)))
        {
            throw KmsErrors.InvalidTag("Tags beginning with aws: are reserved");
        }

        if (tags.DistinctBy(tag => tag.Key).Count() < tags.Length)
        {
            throw KmsErrors.InvalidTag("Duplicate tag keys");
        }

        return RequireWithinLimit(tags);
    }

    /// <summary>Adds new tags to a key's tags. A new tag replaces an old tag with the same name.</summary>
    public static Tag[] Merge(Tag[] old, Tag[] added)
    {
        return RequireWithinLimit([.. old.Where(tag => !IsReplaced(tag)), .. added]);

        bool IsReplaced(Tag tag) => added.Any(other => other.Key == tag.Key);
    }

    public static JsonObject ToJson(Tag tag) => new() { ["TagKey"] = tag.Key, ["TagValue"] = tag.Value };

    private static Tag[] RequireWithinLimit(Tag[] tags)
    {
        // The two tags that `migrate kms` adds do not count.
        var count = tags.Count(tag => tag.Key is not ("migrated-from" or "migration-awaits-material"));
        return count <= MaxTags ? tags : throw KmsErrors.InvalidTag("Too many tags");
    }
}
