using Strongroom.Kms.Access;

namespace Strongroom.Kms.Tags;

internal sealed class TagOperations(KeyAccess access, KeyChange changes)
{
    public Task<JsonObject> TagAsync(AwsCall call, CancellationToken cancel)
    {
        var added = TagRules.Read(call.Input);
        return changes.ChangeAsync(call, key => key with { Tags = TagRules.Merge(key.Tags, added) }, cancel);
    }

    public Task<JsonObject> UntagAsync(AwsCall call, CancellationToken cancel)
    {
        var removed = call.Input.Texts("TagKeys").ToHashSet(StringComparer.Ordinal);
        return changes.ChangeAsync(call, key => key with { Tags = [.. key.Tags.Where(tag => !removed.Contains(tag.Key))] }, cancel);
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var tags = access.Require(call).Record.Tags.OrderBy(tag => tag.Key, StringComparer.Ordinal);
        return Task.FromResult(Paging.CreatePage(call, "Tags", TagRules.MaxTags, tags, tag => tag.Key, TagRules.ToJson, TagRules.MaxTags));
    }
}
