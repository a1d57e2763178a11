namespace Strongroom.CloudHsmApi.Tags;

/// <summary>Provides the tags that policies can check: the tags in a request, and the tags of the cluster or backup that it names.</summary>
internal static class TagConditions
{
    public static void Add(AwsCall call, ApiRecord record)
    {
        JsonObject[] requested = [.. (call.Input["TagList"]?.AsArray() ?? []).OfType<JsonObject>()];
        foreach (var tag in requested)
        {
            call.Rights.AddConditionValue($"aws:RequestTag/{tag.Text("Key")}", tag.Text("Value"));
        }

        string[] keys = [.. requested.Select(tag => tag.Text("Key")), .. call.Input.Texts("TagKeyList")];
        if (keys.Length > 0)
        {
            call.Rights.Context["aws:TagKeys"] = keys;
        }

        if (NamedResources.IdOf(call) is { } id)
        {
            var resourceTags = record.Find(id)?.Tags ?? Array.Find(record.Backups, backup => backup.Backup == id)?.Tags;
            foreach (var tag in resourceTags ?? [])
            {
                call.Rights.AddConditionValue($"aws:ResourceTag/{tag.Key}", tag.Value);
            }
        }
    }

    /// <summary>Checks that the caller may tag resources. A request that creates a resource with tags needs this permission too.</summary>
    /// <exception cref="AwsException">The caller does not have the permission (AccessDeniedException).</exception>
    public static void RequireTagPermission(AwsCall call, ResourceTag[]? tags, string kind)
    {
        if (tags is { Length: > 0 })
        {
            call.Rights.Require("cloudhsm:TagResource", Arns.Of(call.Region, call.Caller.AccountId, $"{kind}/*"));
        }
    }
}
