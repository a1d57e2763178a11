namespace Strongroom.CloudHsmApi.Tags;

/// <summary>TagResource, UntagResource and ListTags, for clusters and backups.</summary>
internal sealed class ResourceTagOperations(ApiFile records)
{
    private const int MaxListed = 100;

    public JsonObject Tag(AwsCall call)
    {
        var added = TagList.Read(call.Input);
        return Change(call, tags => TagList.Merge(tags, added));
    }

    public JsonObject Untag(AwsCall call)
    {
        var removed = call.Input.Texts("TagKeyList").ToHashSet();
        return Change(call, tags => [.. tags.Where(tag => !removed.Contains(tag.Key))]);
    }

    public JsonObject List(AwsCall call)
    {
        var id = call.Input.Text("ResourceId");
        var tags = IsBackup(id) ? records.Current.OwnBackup(call, id).Tags : records.Current.OwnCluster(call, id).Tags;
        var page = ListPage.Of(tags.Index(), keyOf: numbered => $"{numbered.Index:D3}", call, MaxListed);
        var list = TagList.Write(page.Items.Select(numbered => numbered.Item));
        return Members.Compact(new JsonObject { ["TagList"] = list, ["NextToken"] = page.NextToken });
    }

    private JsonObject Change(AwsCall call, Func<ResourceTag[], ResourceTag[]> change)
    {
        var id = call.Input.Text("ResourceId");
        if (IsBackup(id))
        {
            records.ChangeSettingsOfBackup(id, record =>
            {
                var backup = record.OwnBackup(call, id);
                return record.With(backup with { Tags = change(backup.Tags) });
            });
        }
        else
        {
            records.ChangeSettings(id, record =>
            {
                var cluster = record.OwnCluster(call, id);
                return record.With(cluster with { Tags = change(cluster.Tags) });
            });
        }

        return [];
    }

    private static bool IsBackup(string id) => id.StartsWith("backup-", StringComparison.Ordinal);
}
