using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Evidence.Sections;

/// <summary>Statements about who can use each KMS key now.</summary>
internal static class KeyAccessStatements
{
    public static IEnumerable<EvidenceStatement> Of(PresentState state) =>
        state.KmsRegion is null ? [Unchecked()] : state.KmsAccess.Select(key => key.Value is { } report ? Known(key.Key, report) : Unknown(key.Key));

    // An empty section would say that there are no keys.
    private static EvidenceStatement Unchecked() =>
        EvidenceStatement.Unchecked(
            "The KMS was not examined, because the command ran without --kms. Its keys are missing here, and among the present keys and the violations."
        );

    private static EvidenceStatement Known(string key, JsonObject report)
    {
        var own = report["Access"]!.AsArray();
        var others = report["OtherAccounts"]!.AsArray();
        var outside = others.Count == 0 ? "" : $" Other accounts can get at most: {Describe(others)}.";
        outside += report.Texts("MissingPermissions") is [_, ..] missing
            ? $" Grants or KMIP clients can give more access. Listing them needs {string.Join(" and ", missing)}."
            : "";
        var state = report.Text("KeyState");
        outside += state == "Enabled" ? "" : $" The key's state is {state}, so it can't be used now.";
        outside += string.Concat(report.Texts("Notes").Select(note => $" {note}"));
        return new(
            $"Access to the KMS key {key}: {(own.Count == 0 ? "nobody in its account" : Describe(own))}.{outside}",
            EvidenceStatement.Observed,
            new JsonObject
            {
                ["key"] = key,
                ["access"] = own.DeepClone(),
                ["other_accounts"] = others.DeepClone(),
                ["state"] = state,
                ["missing_permissions"] = report["MissingPermissions"]?.DeepClone(),
                ["notes"] = report["Notes"]?.DeepClone(),
            }
        )
        {
            NeedsAttention = others.Any(one => $"{one!["Principal"]}" == "*") || report.Texts("MissingPermissions") is [_, ..],
        };
    }

    private static EvidenceStatement Unknown(string key) =>
        new(
            $"The access to the KMS key {key} was not read. That needs iam:SimulatePrincipalPolicy, and kms:GetKeyPolicy for the key.",
            EvidenceStatement.Observed,
            new JsonObject { ["key"] = key }
        )
        {
            NeedsAttention = true,
        };

    private static string Describe(JsonArray entries) =>
        string.Join(
            ". ",
            entries
                .OfType<JsonObject>()
                .Select(one =>
                    $"{one["Principal"]} ({one["Through"]}): {string.Join(", ", one.Texts("Actions"))}{(one["Conditions"] is { } words ? $", {words}" : "")}"
                )
        );
}
