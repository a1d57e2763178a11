using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Gives a counterpart the present description, tags, rotation, state and policy of its original.</summary>
/// <param name="key">The original's metadata.</param>
/// <param name="isNew">Whether this run has created the counterpart. Otherwise each change has its own line in the report.</param>
/// <param name="mayLoosen">Whether changes may give more access.</param>
internal sealed class KeySettings(MigrationKms source, MigrationKms target, MigrationReport report, JsonObject key, string copyId, bool isNew, bool mayLoosen)
{
    // LocalStack accepts a key's material in this tag.
    private const string MaterialTag = "_custom_key_material_";

    private string Arn => key.Field("Arn");

    public static bool ShouldCopyTag(JsonObject tag) =>
        tag.Field("TagKey") is not (Counterparts.OriginTag or Counterparts.WaitingTag or MaterialTag)
        && !tag.Field("TagKey").StartsWith("aws:", StringComparison.Ordinal);

    /// <summary>Enables the copy if the original is enabled.</summary>
    /// <remarks>Call this before copying grants and rotation, because disabled keys refuse both.</remarks>
    public Task EnableAsync() => key.Field("KeyState") == "Enabled" ? SyncSettingAsync("state", CompareStateAsync) : Task.CompletedTask;

    public async Task CopyAsync(bool bypassesLockoutCheck)
    {
        await SyncSettingAsync("description", CompareDescriptionAsync);
        await SyncSettingAsync("tags", CompareTagsAsync);
        await SyncSettingAsync("rotation", CompareRotationAsync);
        // For an enabled original, EnableAsync has already set the copy's state.
        if (key.Field("KeyState") != "Enabled")
        {
            await SyncSettingAsync("state", CompareStateAsync);
        }

        // The policy comes last, because it may take the rights for the other changes away.
        await SyncSettingAsync("policy", () => ComparePolicyAsync(bypassesLockoutCheck));
    }

    // Applies the change that `compare` finds, except in a dry run. A change that can loosen access needs mayLoosen.
    private async Task SyncSettingAsync(string name, Func<Task<Change?>> compare)
    {
        try
        {
            if (await compare() is not { } change)
            {
                return;
            }

            if (change.CanLoosen && !mayLoosen)
            {
                report.Add(name, Arn, Loosening.Refuse(change.Difference, $"copies the {name}"));
                return;
            }

            if (!report.IsDryRun)
            {
                await change.Apply();
            }

            if (!isNew)
            {
                report.Add(name, Arn, new(MoveOutcome.Moved, change.Difference));
            }
        }
        catch (KmsClientException refused)
        {
            report.Add(name, Arn, KmsMigration.ToFailedResult(refused));
        }
    }

    private async Task<string> ReadCopyAsync(string member) => (await target.DescribeAsync(copyId)).Field(member);

    private async Task<Change?> CompareDescriptionAsync()
    {
        var actual = await ReadCopyAsync("Description");
        var mark = Counterparts.DescriptionMarkOf(Arn);
        var markToKeep = actual.EndsWith(mark, StringComparison.Ordinal) ? mark : "";
        var wanted = key.Field("Description") + markToKeep;
        var request = new JsonObject { ["Description"] = wanted };
        Task<JsonObject> UpdateAsync() => target.CallAsync("UpdateKeyDescription", copyId, request);
        return wanted == actual ? null : new Change("the descriptions differ", CanLoosen: false, UpdateAsync);
    }

    // Enabling can loosen access; disabling can't. An original without material counts as disabled.
    private async Task<Change?> CompareStateAsync() =>
        (key.Field("KeyState"), await ReadCopyAsync("KeyState")) switch
        {
            ("Enabled", "Disabled") => new("the original is enabled, and the copy is disabled", CanLoosen: true, () => target.CallAsync("EnableKey", copyId)),
            ("Disabled" or "PendingImport", "Enabled") => new("the original is not enabled", CanLoosen: false, () => target.CallAsync("DisableKey", copyId)),
            _ => null,
        };

    private async Task<Change?> ComparePolicyAsync(bool bypassesLockoutCheck)
    {
        var wanted = await source.GetPolicyAsync(Arn);
        var actual = await target.GetPolicyAsync(copyId);
        var canLoosen = !PolicyOrder.AllowsNoMoreThan(wanted, actual);
        var areEquivalent = !canLoosen && PolicyOrder.AllowsNoMoreThan(actual, wanted);
        if (areEquivalent)
        {
            return null;
        }

        var request = new JsonObject
        {
            ["PolicyName"] = "default",
            ["Policy"] = wanted,
            [MigrationKms.BypassLockoutCheck] = bypassesLockoutCheck,
        };
        var difference = canLoosen ? "the original's policy may allow more than the copy's" : "the original's policy is stricter";
        return new(difference, canLoosen, () => target.CallAsync("PutKeyPolicy", copyId, request));
    }

    // Policies can allow and deny by tags, so both adding and removing a tag can give access.
    private async Task<Change?> CompareTagsAsync()
    {
        var wanted = (await source.ListTagsAsync(Arn)).FindAll(ShouldCopyTag);
        var actual = (await target.ListTagsAsync(copyId)).FindAll(ShouldCopyTag);
        var surplus = actual.Select(tag => tag.Field("TagKey")).Except(wanted.Select(tag => tag.Field("TagKey"))).ToList();
        var missing = wanted.FindAll(tag => !actual.Exists(other => JsonNode.DeepEquals(tag, other)));
        var names = string.Join(", ", missing.Select(tag => tag.Field("TagKey")).Concat(surplus));
        return surplus is [] && missing is [] ? null : new($"these tags differ: {names}", CanLoosen: true, CopyTagsAsync);

        async Task CopyTagsAsync()
        {
            if (surplus is not [])
            {
                await target.UntagAsync(copyId, surplus);
            }

            // The copy had no room for the origin tag, so its description names the original. Now there is room.
            if (actual.Count == Counterparts.MaxTags && wanted.Count < actual.Count)
            {
                missing.Add(new() { ["TagKey"] = Counterparts.OriginTag, ["TagValue"] = Arn });
            }

            if (missing is not [])
            {
                await target.CallAsync("TagResource", copyId, new() { ["Tags"] = new JsonArray([.. missing.Select(tag => tag.DeepClone())]) });
            }
        }
    }

    private async Task<Change?> CompareRotationAsync()
    {
        const string Enabled = "KeyRotationEnabled";
        const string Period = "RotationPeriodInDays";
        var canRotate = ImportedMaterial.SpecOf(key) == ImportedMaterial.Symmetric && key.Field("Origin") != ImportedMaterial.ExternalOrigin;
        if (!canRotate || await ReadCopyAsync("KeyState") != "Enabled")
        {
            return null;
        }

        var wanted = await source.CallAsync("GetKeyRotationStatus", Arn);
        var actual = await target.CallAsync("GetKeyRotationStatus", copyId);
        var rotates = wanted.Field(Enabled) == "true";
        var copyRotates = actual.Field(Enabled) == "true";
        var hasOtherPeriod = wanted.Field(Period) is not "" && wanted.Field(Period) != actual.Field(Period);
        if (rotates && (!copyRotates || hasOtherPeriod))
        {
            Task ScheduleAsync() => target.CallAsync("EnableKeyRotation", copyId, wanted.Pick(Period));
            return new("the original rotates on another schedule", CanLoosen: copyRotates, ScheduleAsync);
        }

        Task DisableAsync() => target.CallAsync("DisableKeyRotation", copyId);
        return !rotates && copyRotates ? new("the original does not rotate", CanLoosen: true, DisableAsync) : null;
    }

    private sealed record Change(string Difference, bool CanLoosen, Func<Task> Apply);
}
