namespace Strongroom.CloudHsmApi.Tags;

/// <summary>TagResource, UntagResource and ListTags, for clusters and backups.</summary>
internal sealed class ResourceTagOperations(ApiFile records)
{
    private const int MaxListed = 100;

    public Task<JsonObject> TagAsync(AwsCall call, CancellationToken cancel)
    {
        var added = TagList.Read(call.Input);
        return ChangeAsync(call, tags => TagList.Merge(tags, added));
    }

    public Task<JsonObject> UntagAsync(AwsCall call, CancellationToken cancel)
    {
        var removed = call.Input.Texts("TagKeyList").ToHashSet();
        return ChangeAsync(call, tags => [.. tags.Where(tag => !removed.Contains(tag.Key))]);
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var id = call.Input.Text("ResourceId");
        var tags = IsBackup(id) ? records.Current.OwnBackup(call, id).Tags : records.Current.OwnCluster(call, id).Tags;
        var page = ListPage.Of(tags.Index(), item => $"{item.Index:D3}", call, MaxListed);
        var list = TagList.Write(page.Items.Select(item => item.Item));
        return Task.FromResult(Members.Compact(new JsonObject { ["TagList"] = list, ["NextToken"] = page.NextToken }));
    }

    private Task<JsonObject> ChangeAsync(AwsCall call, Func<ResourceTag[], ResourceTag[]> change)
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

        return Task.FromResult(new JsonObject());
    }

    private static bool IsBackup(string id) => id.StartsWith("backup-", StringComparison.Ordinal);
}
