namespace Strongroom.WebConsole.Keys;

/// <summary>The forms of a key's page. Each calls one operation of the KMS.</summary>
internal static class KeyChanges
{
    public static async Task<Reply> RunAsync(Visit visit)
    {
        var operation = visit["do"];
        var item = visit.Http.Request.Query["item"].ToString();
        (JsonObject Input, string Message, string Tab) change = operation switch
        {
            "EnableKey" => ([], "The key is enabled.", ""),
            "DisableKey" => ([], "The key is disabled.", ""),
            "ScheduleKeyDeletion" => (new() { ["PendingWindowInDays"] = visit.Number("days") }, "The deletion is scheduled.", ""),
            "CancelKeyDeletion" => ([], "The deletion is cancelled. The key stays disabled until you enable it.", ""),
            "UpdateKeyDescription" => (new() { ["Description"] = visit["description"] }, "The description was changed.", ""),
            "RotateKeyOnDemand" => ([], "The key was rotated.", ""),
            "EnableKeyRotation" => (new() { ["RotationPeriodInDays"] = visit.Number("days") }, "Automatic rotation is on.", ""),
            "DisableKeyRotation" => ([], "Automatic rotation is off.", ""),
            "CreateAlias" => (new() { ["AliasName"] = ReadAliasField(visit), ["TargetKeyId"] = visit.Id }, "The alias was added.", ""),
            "DeleteAlias" => (new() { ["AliasName"] = item }, "The alias was deleted.", ""),
            "TagResource" => (new() { ["Tags"] = ReadTagsField(visit) }, "The tags were saved.", ""),
            "UntagResource" => (new() { ["TagKeys"] = new[] { item }.ToJson() }, "The tag was removed.", ""),
            "PutKeyPolicy" => (new() { ["PolicyName"] = "default", ["Policy"] = await KeyPolicyTab.NewPolicyAsync(visit) }, "The policy was saved.", "policy"),
            "CreateGrant" => (ReadGrantFields(visit), "The grant was created.", "grants"),
            "RevokeGrant" => (new() { ["GrantId"] = item }, "The grant was revoked.", "grants"),
            _ => throw new RefusedException($"The console can't call '{operation}'."),
        };
        if (operation == "ScheduleKeyDeletion")
        {
            var key = ShownKey.NamedBy(visit);
            visit.RequireConfirmation(key.TitleOf(await key.ListAliasesAsync(visit)));
        }

        if (operation == "DeleteAlias")
        {
            await RequireAliasOfKeyAsync(visit, item);
        }

        if (await AccessPreview.AskToConfirmAsync(visit, operation, change.Input) is { } question)
        {
            return question;
        }

        var takesKeyId = operation is not ("CreateAlias" or "DeleteAlias");
        change.Input["KeyId"] = takesKeyId ? visit.Id : null;
        await visit.KmsAsync(operation, change.Input);
        return new Done(To("key", ("id", visit.Id), ("tab", change.Tab)), change.Message);
    }

    public static string ReadAliasField(Visit visit) =>
        visit["alias"].StartsWith("alias/", StringComparison.Ordinal) ? visit["alias"] : "alias/" + visit["alias"];

    public static JsonArray ReadTagsField(Visit visit) =>
        new([.. visit.Pairs("tags").Select(tag => new JsonObject { ["TagKey"] = tag.Name, ["TagValue"] = tag.Value })]);

    // DeleteAlias names no key, and somebody may have moved the alias since the page was shown.
    private static async Task RequireAliasOfKeyAsync(Visit visit, string alias)
    {
        var aliases = await ShownKey.NamedBy(visit).ListAsync(visit, "ListAliases", "Aliases");
        if (!aliases.Exists(entry => entry.Text("AliasName") == alias))
        {
            throw new RefusedException($"Nothing was changed, because {alias} no longer belongs to this key. Load the page again.");
        }
    }

    private static JsonObject ReadGrantFields(Visit visit) =>
        new()
        {
            ["GranteePrincipal"] = (visit["principal"], visit["grantee"]) switch
            {
                ("", { Length: > 0 } typed) => typed,
                ({ Length: > 0 } chosen, "") => chosen,
                _ => throw new RefusedException("Either choose a grantee, or type its ARN."),
            },
            ["Operations"] = visit.All("operation").ToJson(),
            ["Name"] = visit["name"].OrNull(),
            ["Constraints"] = KeyTrialTab.ContextOf(visit) is { } context ? new JsonObject { ["EncryptionContextSubset"] = context } : null,
        };
}
