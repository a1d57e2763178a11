using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Creates a counterpart for each key of one KMS in another KMS.</summary>
internal sealed class KmsMigration(MigrationKms source, MigrationKms target, MigrationReport report, KmsMigrationOptions options)
{
    // The KMS has one error code for all faults of a policy, so only the message shows the cause.
    private static readonly (string Cause, string Remedy)[] Remedies =
    [
        ("will not allow you to update", "Run the command as an administrator of this key, or add --bypass-policy-lockout-safety-check."),
        ("invalid principals", "The target needs an account with the same number, and the users and roles that the policy names."),
    ];

    public async Task RunAsync()
    {
        var keys = await source.ListAsync("Keys");
        var aliases = (await source.ListAsync("Aliases")).ToLookup(alias => alias.TargetKeyId(), alias => alias.Field("AliasName"));
        var counterparts = await Counterparts.FindAsync(target, report);
        var attachments = new KeyAttachments(source, target, report, await target.ListAliasesAsync(), counterparts);
        foreach (var arn in report.Track(keys).Select(listed => listed.Field("KeyArn")))
        {
            try
            {
                var key = await source.DescribeAsync(arn);
                await MoveAsync(key, [.. aliases[key.Field("KeyId")]], counterparts, attachments);
            }
            catch (KmsClientException refused)
            {
                report.Add("key", arn, ToFailedResult(refused));
            }
        }
    }

    public static MoveResult ToFailedResult(KmsClientException refused) =>
        MoveResult.Failed(RemedyFor(refused) is { } remedy ? $"{refused.Message.TrimEnd('.')}. {remedy}" : refused.Message);

    private static string? RemedyFor(KmsClientException refused) =>
        refused.IsDenial
            ? "Run the command as a user who has this permission."
            : Array.Find(Remedies, row => refused.Message.Contains(row.Cause, StringComparison.Ordinal)).Remedy;

    private static (string Spec, string Usage, bool IsImported) KindOf(JsonObject key) =>
        (ImportedMaterial.SpecOf(key), key.Field("KeyUsage"), key.Field("Origin") == ImportedMaterial.ExternalOrigin);

    // Returns why the key can't be migrated, or null if it can.
    private static MoveResult? FindObstacle(JsonObject key, JsonObject? copy)
    {
        if (key.Field("KeyManager") == "AWS")
        {
            return MoveResult.Stays("an AWS service manages it");
        }

        if (Counterparts.IsPendingDeletion(key))
        {
            // Don't disable the copy: owners also delete the originals after their programs switch to the copies.
            return copy?.Field("KeyState") == "Enabled"
                ? MoveResult.Failed($"its deletion is scheduled, but its copy {copy.Field("Arn")} is enabled; disable the copy unless you still need it")
                : MoveResult.Stays("its deletion is scheduled");
        }

        if (key.Field("CustomKeyStoreId").Length > 0)
        {
            return MoveResult.Stays("it is in a custom key store, which must be set up by hand");
        }

        if ((key["MultiRegionConfiguration"] as JsonObject)?.Field("MultiRegionKeyType") == "REPLICA")
        {
            return MoveResult.Stays("it is a replica; migrate its primary, and replicate that");
        }

        // Other users can put the origin tag on their own keys. Those must not get the original's aliases and data.
        if (copy is not null && KindOf(copy) != KindOf(key))
        {
            return MoveResult.Failed($"{copy.Field("Arn")} has its tag {Counterparts.OriginTag}, but is another kind of key; remove the tag");
        }

        return null;
    }

    private async Task MoveAsync(JsonObject key, List<string> aliases, Counterparts counterparts, KeyAttachments attachments)
    {
        var arn = key.Field("Arn");
        var earlierCopy = counterparts.FindCopy(arn);
        var awaitsMaterial = earlierCopy is not null && counterparts.AwaitsMaterial(earlierCopy.Field("KeyId"));
        var material = new ImportedMaterial(source, target, key, options.MaterialFolder, awaitsMaterial);
        var obstacle = FindObstacle(key, earlierCopy);
        if (earlierCopy is null && !options.Loosens && counterparts.DescribeWithdrawal(arn) is { } withdrawal)
        {
            obstacle ??= Loosening.Refuse(withdrawal, "creates a new copy");
        }

        obstacle ??= await material.CheckAsync(earlierCopy, options.Loosens);
        if (obstacle is not null)
        {
            report.Add("key", arn, obstacle.Value);
            return;
        }

        var copy = earlierCopy;
        if (copy is null && !report.IsDryRun)
        {
            copy = await CreateAsync(key, material.LacksFile);
            counterparts.Add(arn, copy);
        }

        var result = await material.MoveAsync(copy, report.IsDryRun);
        report.Add("key", arn, result);
        if (result.Outcome == MoveOutcome.Failed)
        {
            return;
        }

        var mayLoosen = earlierCopy is null || options.Loosens;
        if (copy is null) // only in a dry run
        {
            await attachments.CopyAsync(key, copy, aliases, mayLoosen);
            return;
        }

        var settings = new KeySettings(source, target, report, key, copy.Field("KeyId"), isNew: earlierCopy is null, mayLoosen);
        await settings.EnableAsync();
        await attachments.CopyAsync(key, copy, aliases, mayLoosen);
        await settings.CopyAsync(options.BypassesLockoutCheck);
    }

    // Sets the policy at once, so that the copy is never open to more users than its original.
    // Sets the origin tag at once, so that the next run finds the copy after an interruption.
    private async Task<JsonObject> CreateAsync(JsonObject key, bool awaitsMaterial)
    {
        var arn = key.Field("Arn");
        var request = key.Pick("Description", "KeyUsage", "Origin", "MultiRegion");
        request["KeySpec"] = ImportedMaterial.SpecOf(key);
        request["Policy"] = await source.GetPolicyAsync(arn);
        request[MigrationKms.BypassLockoutCheck] = options.BypassesLockoutCheck;
        var tags = (await source.ListTagsAsync(arn)).FindAll(KeySettings.ShouldCopyTag);
        string[] marks = awaitsMaterial ? [Counterparts.OriginTag, Counterparts.WaitingTag] : [Counterparts.OriginTag];

        // Only Strongroom keeps ids, and its tag limit ignores the marks. In another KMS, drop those that don't fit.
        // A copy without the waiting tag gets its material only with --loosen.
        string[] fittingMarks = options.KeepsIds ? marks : [.. marks.Take(Counterparts.MaxTags - tags.Count)];
        if (fittingMarks is [])
        {
            request["Description"] = key.Field("Description") + Counterparts.DescriptionMarkOf(arn);
        }

        var ownTags = fittingMarks.Select(mark => new JsonObject { ["TagKey"] = mark, ["TagValue"] = arn });
        request["Tags"] = new JsonArray([.. tags.Select(tag => tag.DeepClone()), .. ownTags]);
        return options.KeepsIds ? await target.CreateCopyAsync(request, arn, key.Field("KeyId"), options.Loosens) : await target.CreateKeyAsync(request);
    }
}
