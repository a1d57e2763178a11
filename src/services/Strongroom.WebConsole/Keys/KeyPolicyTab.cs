namespace Strongroom.WebConsole.Keys;

/// <summary>The editor for a key's policy, with a preview of who gains and who loses access.</summary>
internal static class KeyPolicyTab
{
    private const int MaxShown = 12;

    private static readonly string[] Important = ["Decrypt", "Encrypt", "Sign", "PutKeyPolicy", "ScheduleKeyDeletion", "CreateGrant"];

    public static Task<Html> ShowAsync(Visit visit, ShownKey key) => CardAsync("Key policy", async () =>
        {
            var policy = await ReadAsync(visit, key.Name);
            return Form.Of(
                key.Change("PutKeyPolicy"),
                Join(Form.Submit("Preview changes", "", To("key/preview", key.Name)), Form.Submit("Save policy")),
                Field.Hidden("shown", Logins.Secrets.Hash(policy)),
                Field.Area("Policy in JSON", "policy", policy.Contains('\n', StringComparison.Ordinal) ? policy : JsonNode.Parse(policy)!.Indented(), rows: 22)
            );
        });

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
        var preview = await visit.IamAsync(
            "SimulatePrincipalPolicy",
            new()
            {
                ["KeyArn"] = key.Details.Text("Arn"),
                ["Current"] = await ReadAsync(visit, key.Name),
                ["Proposed"] = visit["policy"],
            }
        );
        var others = preview.Items("OtherAccounts");
        return new Fragment(
            Join(
                When(preview.Flag("LocksOut"), Notice("bad", "With this policy, you could not change the policy again. The KMS will refuse it.")),
                When(preview.Flag("IsPublic"), Notice("bad", "This policy gives access to every account.")),
                When(others.Length > 0, Notice("warn", $"<p>This policy can give access to other accounts:</p>{others.Select(OtherAccount)}")),
                When(!preview.Flag("LocksOut") && others.Length == 0, Notice("good", "The policy is valid, and admits no other account.")),
                Table(
                    ["User or role", "Gains", "Loses"],
                    preview
                        .Items("Changes")
                        .Select(change =>
                            new[] { change.Text("Principal").Split(':')[^1], Permissions(change.Texts("Gains")), Permissions(change.Texts("Loses")) }
                        ),
                    "No user or role of this account gains or loses a permission."
                ),
                Hint("The preview does not include grants. Conditions on tags, aliases, addresses or the encryption context are evaluated without a value.")
            )
        );
    }

    private static async Task<string> ReadAsync(Visit visit, string key) =>
        (await visit.KmsAsync("GetKeyPolicy", new() { ["KeyId"] = key, ["PolicyName"] = "default" })).Text("Policy");

    private static Html OtherAccount(JsonNode other) =>
        $"""<div>{(other.Text("Principal") == "*" ? "Each caller who meets the conditions" : other.Text("Principal"))}: {Permissions(other.Texts("Actions"))}</div>""";

    private static Html Permissions(string[] names)
    {
        string[] ordered = [.. names.OrderByDescending(Important.Contains)];
        return Join(
            string.Join(", ", ordered.Take(MaxShown)),
            When(
                ordered.Length > MaxShown,
                $"<details><summary>{ordered.Length - MaxShown} more</summary>{string.Join(", ", ordered.Skip(MaxShown))}</details>"
            )
        );
    }
}
