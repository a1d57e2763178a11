using System.Text.Json.Nodes;

namespace Strongroom.Server.Migration.KmsKeys;

/// <summary>Gives a counterpart the present description, tags, rotation, state and policy of its original.</summary>
internal sealed class KeySettings(KmsCalls source, KmsCalls target)
{
    // LocalStack accepts a key's material in this tag.
    private const string MaterialTag = "_custom_key_material_";

    public static bool IsCopied(JsonObject tag) =>
        tag.Field("TagKey") is not (KmsMigration.OriginTag or MaterialTag) && !tag.Field("TagKey").StartsWith("aws:", StringComparison.Ordinal);

    public async Task CopyAsync(JsonObject key, string copyId)
    {
        var (arn, copy) = (key.Field("Arn"), await target.DescribeAsync(copyId).ConfigureAwait(false));
        if (key.Field("Description") != copy.Field("Description"))
        {
            await target.CallAsync("UpdateKeyDescription", copyId, new() { ["Description"] = key.Field("Description") }).ConfigureAwait(false);
        }

        await CopyTagsAsync(arn, copyId).ConfigureAwait(false);
        if (
            ImportedMaterial.SpecOf(key) == ImportedMaterial.Symmetric
            && key.Field("Origin") != ImportedMaterial.Imported
            && copy.Field("KeyState") == "Enabled"
        )
        {
            await CopyRotationAsync(arn, copyId).ConfigureAwait(false);
        }

        if ((key.Field("KeyState"), copy.Field("KeyState")) is ("Enabled", "Disabled") or ("Disabled", "Enabled"))
        {
            await target.CallAsync(key.Field("KeyState") == "Enabled" ? "EnableKey" : "DisableKey", copyId).ConfigureAwait(false);
        }

        // The policy comes last, because it may take the rights for the other changes away.
        var policy = await source.PolicyAsync(arn).ConfigureAwait(false);
        if (policy != await target.PolicyAsync(copyId).ConfigureAwait(false))
        {
            await target.CallAsync("PutKeyPolicy", copyId, new() { ["PolicyName"] = "default", ["Policy"] = policy }).ConfigureAwait(false);
        }
    }

    // Tags that the original has lost are removed, because policies can grant access by tags.
    private async Task CopyTagsAsync(string arn, string copyId)
    {
        var wanted = (await source.TagsAsync(arn).ConfigureAwait(false)).FindAll(IsCopied);
        var present = (await target.TagsAsync(copyId).ConfigureAwait(false)).FindAll(IsCopied);
        var surplus = present.Select(tag => tag.Field("TagKey")).Except(wanted.Select(tag => tag.Field("TagKey"))).ToList();
        if (surplus is not [])
        {
            await target
                .CallAsync("UntagResource", copyId, new() { ["TagKeys"] = new JsonArray([.. surplus.Select(name => JsonValue.Create(name))]) })
                .ConfigureAwait(false);
        }

        if (wanted.FindAll(tag => !present.Exists(other => JsonNode.DeepEquals(tag, other))) is [_, ..] missing)
        {
            await target
                .CallAsync("TagResource", copyId, new() { ["Tags"] = new JsonArray([.. missing.Select(tag => tag.DeepClone())]) })
                .ConfigureAwait(false);
        }
    }

    private async Task CopyRotationAsync(string arn, string copyId)
    {
        const string Enabled = "KeyRotationEnabled";
        const string Period = "RotationPeriodInDays";
        var wanted = await source.CallAsync("GetKeyRotationStatus", arn).ConfigureAwait(false);
        var present = await target.CallAsync("GetKeyRotationStatus", copyId).ConfigureAwait(false);
        var rotates = wanted.Field(Enabled) == "true";
        if (rotates != (present.Field(Enabled) == "true") || (rotates && wanted.Field(Period) is { Length: > 0 } days && days != present.Field(Period)))
        {
            await target.CallAsync(rotates ? "EnableKeyRotation" : "DisableKeyRotation", copyId, rotates ? wanted.Pick(Period) : null).ConfigureAwait(false);
        }
    }
}
