using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about who can use each KMS key now.</summary>
internal static class KeyAccessStatements
{
    public static IEnumerable<EvidenceStatement> DescribeAll(PresentState state) =>
        state.KmsRegion is null
            ? [WarnOfUncheckedKms()]
            : state.KmsAccess.Select(entry => entry.Value is { } report ? DescribeKey(entry.Key, report) : WarnOfUnreadKey(entry.Key));

    // Without this warning, the empty section would suggest that there are no keys.
    private static EvidenceStatement WarnOfUncheckedKms() =>
        EvidenceStatement.Unchecked(
            "The KMS was not examined, because the command ran without --kms. Its keys are missing here, and among the present keys and the violations."
        );

    private static EvidenceStatement DescribeKey(string key, JsonObject report)
    {
        var ownAccount = report["Access"]!.AsArray();
        var others = report["OtherAccounts"]!.AsArray();
        var remarks = others.Count == 0 ? "" : $" Other accounts can get at most: {DescribeAccessList(others)}.";
        var missingPermissions = report.Texts("MissingPermissions");
        remarks += missingPermissions is []
            ? ""
            : $" Grants or KMIP clients can give more access. Listing them needs {string.Join(" and ", missingPermissions)}.";
        var state = report.Text("KeyState");
        remarks += state == "Enabled" ? "" : $" The key's state is {state}, so it can't be used now.";
        remarks += string.Concat(report.Texts("Notes").Select(note => $" {note}"));
        return new(
            $"Access to the KMS key {key}: {(ownAccount.Count == 0 ? "nobody in its account" : DescribeAccessList(ownAccount))}.{remarks}",
            EvidenceStatement.Observed,
            new JsonObject
            {
                ["key"] = key,
                ["access"] = ownAccount.DeepClone(),
                ["other_accounts"] = others.DeepClone(),
                ["state"] = state,
                ["missing_permissions"] = report["MissingPermissions"]?.DeepClone(),
                ["notes"] = report["Notes"]?.DeepClone(),
            }
        )
        {
            NeedsAttention = others.Any(access => $"{access!["Principal"]}" == "*") || missingPermissions is not [],
        };
    }

    private static EvidenceStatement WarnOfUnreadKey(string key) =>
        EvidenceStatement.Warning(
            $"The access to the KMS key {key} was not read. That needs iam:SimulatePrincipalPolicy, and kms:GetKeyPolicy for the key.",
            EvidenceStatement.Observed,
            new JsonObject { ["key"] = key }
        );

    private static string DescribeAccessList(JsonArray entries) => string.Join(". ", entries.OfType<JsonObject>().Select(DescribeAccess));

    private static string DescribeAccess(JsonObject access)
    {
        var actions = string.Join(", ", access.Texts("Actions"));
        var conditions = access["Conditions"] is { } text ? $", {text}" : "";
        return $"{access["Principal"]} ({access["Through"]}): {actions}{conditions}";
    }
}
