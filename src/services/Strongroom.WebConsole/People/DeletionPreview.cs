using Strongroom.WebConsole.Keys;

namespace Strongroom.WebConsole.People;

/// <summary>Shows the KMS keys that a user or role would lose before it is deleted, and lets the person confirm exactly that.</summary>
internal static class DeletionPreview
{
    private const int MaxShown = 20;

    /// <summary>Shows the keys that a deletion affects, and asks for confirmation.</summary>
    /// <returns>Null if the deletion affects no key, is already confirmed, or can't be previewed.</returns>
    /// <param name="kind">User or Role.</param>
    public static async Task<Reply?> AskAsync(Visit visit, string kind)
    {
        var refusal = await visit.Calls.ForecastAsync($"iam:Delete{kind}", new() { [kind + "Name"] = visit.Id }, visit.Region, visit.Cancel);
        if (refusal is { IsDenial: true } || !await visit.MayAsync("iam:SimulatePrincipalPolicy"))
        {
            return null;
        }

        List<JsonNode> keys = [];
        var regions = await RegionMenu.ListAsync(visit);
        List<string> warnings = [.. visit.Unanswered.Select(failure => $"The keys of some regions may be missing. {failure.Message}")];
        foreach (var region in regions)
        {
            try
            {
                var access = await visit.CallAsync("kms", "ListKeyAccess", new() { ["PrincipalType"] = kind, ["PrincipalName"] = visit.Id }, region);
                keys.AddRange(access.Items("Keys"));
                warnings.AddRange(DescribeUncheckedKeys(access, region));
            }
            catch (RefusedException missing) when (missing.Code == "NotFoundException")
            {
                // The user or role does not exist. The deletion itself will report that.
                return null;
            }
            catch (RefusedException failure)
            {
                // People must be able to delete a compromised user while the KMS does not serve.
                warnings.Add($"The keys in {region} were not checked. {failure.Message}");
            }
        }

        var preview = new Preview(visit, $"{string.Concat(keys)}{warnings.Count}");
        var hasNothingToShow = keys is [] && warnings is [];
        if (!preview.IsDue(needsConfirmation: !hasNothingToShow))
        {
            return null;
        }

        var rows = keys.OrderByDescending(key => NamedIn(key).Length > 0).Take(MaxShown).Select(key => Row(visit, key));
        var atLeast = warnings is [] ? "" : "at least ";
        var effect = keys is [] && !hasNothingToShow ? "may affect keys" : $"affects {atLeast}{Count(keys.Count, "key")}";
        return preview.Show(
            Join(
                Notice("warn", $"Nothing is deleted yet. This deletion {effect} of this account."),
                Join(warnings.Select(warning => Hint(warning))),
                When(keys.Count > 0, Table(["Key", "Named in", "Loses"], rows, empty: "")),
                When(kind == "User", Hint("The user also loses the keys of the roles that they can assume. These are not listed.")),
                When(keys.Count > MaxShown, Hint($"The table shows the first {MaxShown} keys."))
            ),
            "primary danger"
        );
    }

    private static IEnumerable<string> DescribeUncheckedKeys(JsonObject access, string region)
    {
        var hidden = access.Number("Hidden");
        if (hidden > 0)
        {
            yield return $"To check {Count(hidden, "more key")} in {region}, you need kms:GetKeyPolicy and kms:ListGrants.";
        }

        var skipped = access.Number("Unchecked");
        if (skipped > 0)
        {
            yield return $"{region} has too many keys to check them all. The KMS left out {Count(skipped, "key")}.";
        }
    }

    private static string NamedIn(JsonNode key) =>
        (key.Flag("IsInPolicy"), key.Flag("IsInGrant")) switch
        {
            (true, true) => "Key policy and a grant",
            (true, false) => "Key policy",
            (false, true) => "A grant",
            _ => "",
        };

    private static Html?[] Row(Visit visit, JsonNode key)
    {
        var arn = key.Text("KeyArn");
        var region = arn.Split(':')[3];
        return [Below((key.Text("Alias").OrNull() ?? arn).ShortName(), region), NamedIn(key), Join(key.Items("Access").Select(RenderAccess))];

        Html RenderAccess(JsonNode entry)
        {
            var isRoleSession = entry.Text("Principal").Contains(":assumed-role/", StringComparison.Ordinal);
            return Join(When(isRoleSession, Quiet(KeyAccessTable.NameOf(visit, entry))), KeyAccessTable.Permissions(entry));
        }
    }
}
