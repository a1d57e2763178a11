using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Migration.KmsKeys;

/// <summary>Creates a counterpart for each key of one KMS in another KMS. A tag on the counterpart names the original, so that a later run finds it.</summary>
internal sealed class KmsMigration(KmsCalls source, KmsCalls target, MigrationReport report, string? materialFolder, bool keepsIds)
{
    public const string OriginTag = "migrated-from";

    public async Task RunAsync()
    {
        var keys = await source.ListAsync("Keys").ConfigureAwait(false);
        var aliases = (await source.ListAsync("Aliases").ConfigureAwait(false)).ToLookup(alias => alias.TargetKeyId(), alias => alias.Field("AliasName"));
        var counterparts = await FindCounterpartsAsync().ConfigureAwait(false);
        var attachments = new KeyAttachments(source, target, report, await target.ListAsync("Aliases").ConfigureAwait(false), counterparts);
        foreach (var listed in keys)
        {
            var arn = listed.Field("KeyArn");
            try
            {
                var key = await source.DescribeAsync(arn).ConfigureAwait(false);
                if (ObstacleOf(key) is { } obstacle)
                {
                    report.Add("key", arn, MoveResult.Stays(obstacle));
                    continue;
                }

                // Other users can set the tag too. A key with their own imported material must not get the original's aliases and data.
                if (counterparts.GetValueOrDefault(arn) is { } tagged && KindOf(tagged) != KindOf(key))
                {
                    report.Add("key", arn, MoveResult.Failed($"{tagged.Field("Arn")} has its tag {OriginTag}, but is another kind of key; remove the tag"));
                    continue;
                }

                var copy = counterparts.GetValueOrDefault(arn) ?? (report.IsDryRun ? null : await CreateAsync(key).ConfigureAwait(false));
                report.Add("key", arn, await new ImportedMaterial(source, target, key, materialFolder).MoveAsync(copy, report.IsDryRun).ConfigureAwait(false));
                await attachments.CopyAsync(key, copy, aliases[key.Field("KeyId")]).ConfigureAwait(false);
                if (copy is not null && !report.IsDryRun)
                {
                    counterparts[arn] = copy;
                    await new KeySettings(source, target).CopyAsync(key, copy.Field("KeyId")).ConfigureAwait(false);
                }
            }
            catch (KmsClientException refused)
            {
                var hint = refused.Message.Contains("MalformedPolicy", StringComparison.Ordinal)
                    ? " The target needs an account with the same number, and the users and roles that the policy names."
                    : "";
                report.Add("key", arn, MoveResult.Failed(refused.Message + hint));
            }
        }
    }

    private static (string Spec, string Usage, bool IsImported) KindOf(JsonObject key) =>
        (ImportedMaterial.SpecOf(key), key.Field("KeyUsage"), key.Field("Origin") == ImportedMaterial.Imported);

    private static string? ObstacleOf(JsonObject key) =>
        key.Field("KeyManager") == "AWS" ? "an AWS service manages it"
        : key.Field("KeyState").EndsWith("Deletion", StringComparison.Ordinal) ? "its deletion is scheduled"
        : key.Field("CustomKeyStoreId").Length > 0 ? "it is in a custom key store, which must be set up by hand"
        : (key["MultiRegionConfiguration"] as JsonObject)?.Field("MultiRegionKeyType") == "REPLICA" ? "it is a replica; migrate its primary, and replicate that"
        : null;

    private async Task<Dictionary<string, JsonObject>> FindCounterpartsAsync()
    {
        Dictionary<string, JsonObject> found = [];
        foreach (var arn in (await target.ListAsync("Keys").ConfigureAwait(false)).Select(key => key.Field("KeyArn")))
        {
            try
            {
                if (
                    (await target.TagsAsync(arn).ConfigureAwait(false)).Find(tag => tag.Field("TagKey") == OriginTag) is { } origin
                    && await target.DescribeAsync(arn).ConfigureAwait(false) is var key
                    && !key.Field("KeyState").EndsWith("Deletion", StringComparison.Ordinal)
                    && !found.TryAdd(origin.Field("TagValue"), key)
                )
                {
                    throw new RefusalException(
                        $"{arn} and {found[origin.Field("TagValue")].Field("Arn")} have the same tag {OriginTag}.",
                        "Remove the tag from the key that no migration has created."
                    );
                }
            }
            catch (KmsClientException refused) when (refused.Message.Contains("AccessDenied", StringComparison.Ordinal))
            {
                Screen.Warning($"You may not read the tags of {Printable.Text(arn)}. If an earlier run created this key, this run creates a second one.");
            }
        }

        return found;
    }

    // Policy and tag are part of the creation. So the key is never open to more users than its original, and an interrupted run finds it again.
    private async Task<JsonObject> CreateAsync(JsonObject key)
    {
        var arn = key.Field("Arn");
        var request = key.Pick("Description", "KeyUsage", "Origin", "MultiRegion");
        request["KeySpec"] = ImportedMaterial.SpecOf(key);
        request["Policy"] = await source.PolicyAsync(arn).ConfigureAwait(false);
        request["Tags"] = new JsonArray([
            .. (await source.TagsAsync(arn).ConfigureAwait(false)).Where(KeySettings.IsCopied).Select(tag => tag.DeepClone()),
            new JsonObject { ["TagKey"] = OriginTag, ["TagValue"] = arn },
        ]);
        return await target.CreateKeyAsync(request, keepsIds ? key.Field("KeyId") : null).ConfigureAwait(false);
    }
}
