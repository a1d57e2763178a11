namespace Strongroom.WebConsole.Keys;

/// <summary>Shows who gains and who loses access before a change of a key is saved, and lets the person confirm exactly that.</summary>
internal static class AccessPreview
{
    private const string Seen = "seen";

    /// <summary>Returns null if the change can be saved: it affects nobody's access, or the person has confirmed its effect, or may not see it.</summary>
    public static async Task<Reply?> AskAsync(Visit visit, string operation, JsonObject input)
    {
        var change = ChangeOf(operation, input.DeepClone().AsObject());
        var report = change is null ? null : await DescribeAsync(visit, change);
        if (report is null)
        {
            return KeyUsers.AskAboutOutsiders(visit, new ShownKey(visit.Id, new JsonObject()).Change(operation), "Nothing is saved yet.");
        }

        // The KMS refuses a policy that locks its author out.
        var affectsNobody = report.Items("Gains") is [] && report.Items("Losses") is [];
        if (report.Flag("LocksOut") || affectsNobody || visit[Seen] == MarkOf(report))
        {
            return null;
        }

        var question = Notice("warn", "Nothing is saved yet. This change affects who can use the key.");
        return new Fragment(Join(question, KeyAccessTable.Warnings(report), KeyAccessTable.OfChange(visit, report), Confirmation(visit, operation, report)));
    }

    /// <summary>A form that sends the present form's values again, and saves them if their effect is still the same.</summary>
    public static Html Confirmation(Visit visit, string operation, JsonObject report)
    {
        var values = visit.Form.Where(field => field.Key != Seen).SelectMany(field => field.Value, (field, value) => Field.Hidden(field.Key, value ?? ""));
        var address = new ShownKey(visit.Id, new JsonObject()).Change(operation, visit.Http.Request.Query["item"].ToString().OrNull());
        return Form.Of(address, Form.Submit("Confirm"), Join(values), Field.Hidden(Seen, MarkOf(report)));
    }

    // Any other failure stops the change, because its effect is not known. The change itself reports invalid input in its own words.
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

    private static string MarkOf(JsonObject report) => Logins.Secrets.Hash($"{report["Gains"]}{report["Losses"]}");

    private static JsonObject? ChangeOf(string operation, JsonObject input)
    {
        input.Remove("Name");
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
