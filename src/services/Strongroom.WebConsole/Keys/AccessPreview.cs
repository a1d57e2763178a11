namespace Strongroom.WebConsole.Keys;

/// <summary>Shows who gains and who loses access before a change of a key is saved, and lets the person confirm exactly that.</summary>
internal static class AccessPreview
{
    /// <summary>Asks the person to confirm a change of access. Null if it can be saved without a question.</summary>
    public static async Task<Reply?> AskToConfirmAsync(Visit visit, string operation, JsonObject input)
    {
        var change = ChangeOf(operation, input.DeepClone().AsObject());
        var report = change is null ? null : await DescribeAsync(visit, change);
        if (report is null)
        {
            return KeyUsers.AskAboutOutsiders(visit, "Nothing is saved yet.");
        }

        // A policy that locks its author out needs no question, because the KMS will refuse it.
        var preview = Of(visit, report);
        var affectsNobody = report.Items("Gains") is [] && report.Items("Losses") is [];
        if (report.Flag("LocksOut") || !preview.IsDue(needsConfirmation: !affectsNobody))
        {
            return null;
        }

        var question = Notice("warn", "Nothing is saved yet." + (affectsNobody ? "" : " This change affects who can use the key."));
        return preview.Show(Join(question, KeyAccessTable.Warnings(report), KeyAccessTable.ShowChange(visit, report)));
    }

    /// <param name="report">The answer of DescribeKeyAccess for the change.</param>
    public static Preview Of(Visit visit, JsonObject report) => new(visit, $"{report["Gains"]}{report["Losses"]}");

    // Asks the KMS for a change's effect. Returns null if the person may not ask, or if the input is invalid.
    // Invalid input is reported later, when the change is saved.
    private static async Task<JsonObject?> DescribeAsync(Visit visit, JsonObject change)
    {
        try
        {
            return await visit.MayAsync("iam:SimulatePrincipalPolicy")
                ? await visit.KmsAsync("DescribeKeyAccess", new() { ["KeyId"] = visit.Id, ["Change"] = change })
                : null;
        }
        catch (RefusedException refusal) when (refusal.IsDenial || refusal.Code == "ValidationException")
        {
            return null;
        }
    }

    private static JsonObject? ChangeOf(string operation, JsonObject input)
    {
        input.Remove("Name"); // A grant's name does not affect access.
        return operation switch
        {
            "PutKeyPolicy" => new() { ["Policy"] = input.Text("Policy") },
            "CreateAlias" => new() { ["AddedAlias"] = input.Text("AliasName") },
            "DeleteAlias" => new() { ["RemovedAlias"] = input.Text("AliasName") },
            "TagResource" or "UntagResource" => input,
            "CreateGrant" => new() { ["Grant"] = Aws.Members.Compact(input) },
            "RevokeGrant" => new() { ["RevokedGrant"] = input.Text("GrantId") },
            _ => null,
        };
    }
}
