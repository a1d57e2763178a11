namespace Strongroom.CloudHsmApi.Tags;

/// <summary>The rules for tags: a resource has at most 50 tags, each key occurs once, and no key begins with aws:.</summary>
internal static class TagList
{
    private const int MaxTags = 50;

    /// <exception cref="AwsException">The tags break a rule.</exception>
    public static ResourceTag[] Read(JsonObject input)
    {
        var items = (input["TagList"]?.AsArray() ?? []).Select(item => item!.AsObject());
        ResourceTag[] tags = [.. items.Select(item => new ResourceTag(item.Text("Key"), item.Text("Value")))];
        if (tags.Length > MaxTags)
        {
            throw Refusal.Tag($"A resource has at most {MaxTags} tags.");
        }

        if (tags.FirstOrDefault(tag => tag.Key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase)) is { } reserved)
        {
            throw Refusal.Tag($"The tag key {reserved.Key} begins with aws:, which is reserved.");
        }

        if (tags.DistinctBy(tag => tag.Key).Count() < tags.Length)
        {
            throw Refusal.Tag("A tag key is given twice.");
        }

        return tags;
    }

    /// <summary>Adds new tags to a resource's tags. They replace tags with the same key.</summary>
    /// <exception cref="AwsException">The resource would have too many tags.</exception>
    public static ResourceTag[] Merge(ResourceTag[] old, ResourceTag[] added)
    {
        var addedKeys = added.Select(tag => tag.Key).ToHashSet();
        ResourceTag[] merged = [.. old.Where(tag => !addedKeys.Contains(tag.Key)), .. added];
        return merged.Length <= MaxTags ? merged : throw Refusal.Limit($"A resource has at most {MaxTags} tags.");
    }

    public static JsonArray Write(IEnumerable<ResourceTag> tags) =>
        Members.Array(tags.Select(tag => new JsonObject { ["Key"] = tag.Key, ["Value"] = tag.Value }));
}
