namespace Strongroom.WebConsole.Keys;

/// <summary>The editor for a key's policy, with a preview of who gains and who loses access.</summary>
internal static class KeyPolicyTab
{
    public static async Task<Html> ShowAsync(Visit visit, ShownKey key)
    {
        string? policy = null;
        var editor = await CardAsync("Key policy", async () =>
        {
            policy = await ReadAsync(visit, key.Name);
            return Form.Of(
                key.Change("PutKeyPolicy"),
                Join(Form.Submit("Preview changes", "", To("key/preview", key.Name)), Form.Submit("Save policy")),
                Field.Hidden("shown", Logins.Secrets.Hash(policy)),
                Field.Editor("Policy in JSON", "policy", InLines(policy), rows: Math.Clamp(InLines(policy).AsSpan().Count('\n') + 2, 12, 30))
            );
        });
        return Join(policy is null ? null : await CardAsync("Who has access now", () => KeyAccessTable.OfAsync(visit, key, policy)), editor);
    }

    /// <summary>Refuses to overwrite a change that somebody made while the editor was open.</summary>
    public static async Task RequireUnchangedAsync(Visit visit)
    {
        if (Logins.Secrets.Hash(await ReadAsync(visit, visit.Id)) != visit["shown"])
        {
            throw new RefusedException("Somebody has changed the policy since you opened it. Copy your text, then load the page again.");
        }
    }

    public static async Task<Reply> PreviewAsync(Visit visit)
    {
        var key = await ShownKey.ReadAsync(visit);
        var current = await ReadAsync(visit, key.Name);
        var preview = await visit.IamAsync(
            "SimulatePrincipalPolicy",
            new()
            {
                ["KeyArn"] = key.Details.Text("Arn"),
                ["Current"] = current,
                ["Proposed"] = visit.Exact("policy").OrNull() ?? "{}",
            }
        );
        var others = preview.Items("OtherAccounts");
        return new Fragment(
            Join(
                When(preview.Flag("LocksOut"), Notice("bad", "With this policy, you could not change the policy again. The KMS will refuse it.")),
                When(preview.Flag("IsPublic"), Notice("bad", "This policy gives access to every account.")),
                KeyAccessTable.OtherAccounts(others),
                When(!preview.Flag("LocksOut") && others.Length == 0, Notice("good", "The policy is valid, and admits no other account.")),
                When(
                    !Conditional(current).SetEquals(Conditional(visit["policy"])),
                    Notice("warn", "A statement with conditions changes. That can widen access in ways that the table does not show.")
                ),
                TextDiff.Of(InLines(current), visit.Exact("policy")),
                Table(
                    ["User or role", "Gains", "Loses"],
                    preview
                        .Items("Changes")
                        .Select(change =>
                            new[]
                            {
                                change.Text("Principal").Split(':')[^1],
                                KeyAccessTable.Permissions(change.Texts("Gains")),
                                KeyAccessTable.Permissions(change.Texts("Loses")),
                            }
                        ),
                    "No user or role of this account gains or loses a permission."
                ),
                Hint("The preview does not include grants.")
            )
        );
    }

    private static async Task<string> ReadAsync(Visit visit, string key) =>
        (await visit.KmsAsync("GetKeyPolicy", new() { ["KeyId"] = key, ["PolicyName"] = "default" })).Text("Policy");

    private static string InLines(string policy) => policy.Trim().Contains('\n', StringComparison.Ordinal) ? policy : JsonNode.Parse(policy)!.Indented();

    private static HashSet<string> Conditional(string policy)
    {
        var statements = JsonNode.Parse(policy)!["Statement"];
        return
        [
            .. (statements as JsonArray ?? Enumerable.Repeat(statements, 1)).Where(one => one?["Condition"] is not null).Select(one => one!.ToJsonString()),
        ];
    }
}
