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
            return KeyUsers.AskAboutOutsiders(visit, ShownKey.NamedBy(visit).FormAddress(operation), "Nothing is saved yet.");
        }

        // A policy that locks its author out needs no question, because the KMS will refuse it.
        var affectsNobody = report.Items("Gains") is [] && report.Items("Losses") is [];
        if (report.Flag("LocksOut") || affectsNobody || visit[Form.Seen] == EffectHash(report))
        {
            return null;
        }

        var question = Notice("warn", "Nothing is saved yet. This change affects who can use the key.");
        return new Fragment(
            Join(question, KeyAccessTable.Warnings(report), KeyAccessTable.ShowChange(visit, report), ConfirmationForm(visit, operation, report))
        );
    }

    /// <summary>A form that resubmits the current values, with a hash of the effect that the person saw.</summary>
    public static Html ConfirmationForm(Visit visit, string operation, JsonObject report)
    {
        var address = ShownKey.NamedBy(visit).FormAddress(operation, visit.Http.Request.Query["item"].ToString().OrNull());
        return Form.Confirm(visit, address, EffectHash(report));
    }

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

    private static string EffectHash(JsonObject report) => Logins.Secrets.Hash($"{report["Gains"]}{report["Losses"]}");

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
