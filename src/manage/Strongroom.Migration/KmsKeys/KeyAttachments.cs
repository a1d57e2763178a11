using Strongroom.Aws.Clients;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Copies the aliases and grants of a key. Each of them has its own line in the report.</summary>
/// <param name="targetAliases">The key id of each alias that the target had before this run.</param>
internal sealed class KeyAttachments(
    MigrationKms source,
    MigrationKms target,
    MigrationReport report,
    ILookup<string, string> targetAliases,
    Counterparts counterparts
)
{
    /// <param name="key">The original's metadata.</param>
    /// <param name="copy">The counterpart's metadata. Null in a dry run, if the counterpart does not exist.</param>
    /// <param name="aliases">The original's aliases.</param>
    /// <param name="mayLoosen">Whether grants and aliases may be created. A policy can allow access by alias.</param>
    public async Task CopyAsync(JsonObject key, JsonObject? copy, IEnumerable<string> aliases, bool mayLoosen)
    {
        var copyId = copy?.Field("KeyId") ?? "";
        foreach (var alias in aliases)
        {
            report.Add("alias", alias, await CopyAliasAsync(alias, copyId, mayLoosen));
        }

        // Report a failure instead of throwing, because the caller may still have to disable the copy.
        try
        {
            await CopyGrantsAsync(key, copyId, mayLoosen);
        }
        catch (KmsClientException refused)
        {
            report.Add("grants", key.Field("Arn"), KmsMigration.ToFailedResult(refused));
        }
    }

    private async Task CopyGrantsAsync(JsonObject key, string copyId, bool mayLoosen)
    {
        var unmatchedInTarget = copyId is "" ? [] : await target.ListGrantsAsync(copyId); // "": a dry run without a copy
        foreach (var grant in await source.ListGrantsAsync(key.Field("Arn")))
        {
            var match = unmatchedInTarget.Find(other => JsonNode.DeepEquals(TermsOf(other), TermsOf(grant)));
            var isPresent = match is not null && unmatchedInTarget.Remove(match); // Each grant can match only once.
            report.Add("grant", NameOf(key, grant), isPresent ? new(MoveOutcome.Present, Detail: "") : await CopyGrantAsync(grant, copyId, mayLoosen));
        }

        // Each remaining grant was revoked in the source, or created in the target. Only the owner knows which.
        foreach (var grant in unmatchedInTarget)
        {
            var revoke = $"aws kms revoke-grant --key-id {copyId} --grant-id {grant.Field("GrantId")}";
            report.Add("grant", NameOf(key, grant), MoveResult.Failed($"only the target has this grant; to remove it, run: {revoke}"));
        }
    }

    private static string NameOf(JsonObject key, JsonObject grant) => $"{key.Field("KeyId")} to {grant.Field("GranteePrincipal")}";

    // Returns the members that define a grant. Its operations are sorted, so that equal grants compare as equal.
    private static JsonObject TermsOf(JsonObject grant)
    {
        var terms = grant.Pick("Name", "GranteePrincipal", "RetiringPrincipal", "Constraints");
        var operations = (grant["Operations"] as JsonArray ?? []).Select(operation => $"{operation}").Order(StringComparer.Ordinal);
        terms["Operations"] = new JsonArray([.. operations.Select(operation => JsonValue.Create(operation))]);
        return terms;
    }

    private async Task<MoveResult> CopyGrantAsync(JsonObject grant, string copyId, bool mayLoosen)
    {
        var grantee = grant.Field("GranteePrincipal");
        if (grantee is "" || grantee.EndsWith(".amazonaws.com", StringComparison.Ordinal))
        {
            return MoveResult.Stays("its grantee is an AWS service");
        }

        return mayLoosen
            ? await ApplyUnlessDryRunAsync(() => target.CallAsync("CreateGrant", copyId, TermsOf(grant)))
            : Loosening.Refuse("only the source has this grant", "copies it");
    }

    private async Task<MoveResult> CopyAliasAsync(string alias, string copyId, bool mayLoosen)
    {
        var currentKeyId = targetAliases[alias].FirstOrDefault();
        var request = new JsonObject { ["AliasName"] = alias, ["TargetKeyId"] = copyId };
        if (currentKeyId == copyId)
        {
            return new(MoveOutcome.Present, Detail: "");
        }

        if (currentKeyId is not null && !counterparts.Contains(currentKeyId))
        {
            return MoveResult.Failed($"in the target, it names the key {currentKeyId}, which was not migrated");
        }

        if (!mayLoosen)
        {
            var difference = currentKeyId is null ? "only the source has this alias" : $"in the target, it names the key {currentKeyId}";
            return Loosening.Refuse(difference, "copies it");
        }

        return await ApplyUnlessDryRunAsync(() => target.CallAsync(currentKeyId is null ? "CreateAlias" : "UpdateAlias", request));
    }

    private async Task<MoveResult> ApplyUnlessDryRunAsync(Func<Task> change)
    {
        try
        {
            if (!report.IsDryRun)
            {
                await change();
            }

            return new(MoveOutcome.Moved, Detail: "");
        }
        catch (KmsClientException refused)
        {
            return KmsMigration.ToFailedResult(refused);
        }
    }
}
