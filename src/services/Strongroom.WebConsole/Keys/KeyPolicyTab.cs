namespace Strongroom.WebConsole.Keys;

/// <summary>The editor for a key's policy, with a preview of who gains and who loses access.</summary>
internal static class KeyPolicyTab
{
    public static async Task<Html> ShowAsync(Visit visit, ShownKey key)
    {
        string? policy = null;
        var editor = await CardAsync("Key policy", async () =>
        {
            policy = await ReadPolicyAsync(visit, key.Name);
            var text = IndentIfOneLine(policy);
            return Form.Of(
                key.FormAddress("PutKeyPolicy"),
                Join(Form.Submit("Preview changes", style: "", To("key/preview", key.Name)), Form.Submit("Save policy")),
                Field.Hidden("shown", Logins.Secrets.Hash(policy)),
                Field.Editor("Policy in JSON", "policy", text, rows: Math.Clamp(text.AsSpan().Count('\n') + 2, 12, 30))
            );
        });
        if (policy is null)
        {
            return editor; // The policy could not be read, and the card shows why.
        }

        var addUsers = Form.Dialog(
            "Add key users",
            "Add users to the key's policy",
            key.FormAddress("PutKeyPolicy"),
            Field.Hidden("shown", Logins.Secrets.Hash(policy)),
            Field.Hidden("adds-users", "yes"),
            KeyUsers.Fields(await PeopleChoice.ReadAsync(visit))
        );
        var access = await key.MayAsync(visit, "DescribeKeyAccess")
            ? await CardAsync("Who has access now", () => KeyAccessTable.ShowAsync(visit, key), addUsers)
            : Card("Key users", Hint("To see who has access now, you need the permission iam:SimulatePrincipalPolicy."), addUsers);
        return Join(access, editor);
    }

    /// <summary>Returns the submitted form's new policy. Refuses if the stored policy has changed meanwhile.</summary>
    public static async Task<string> NewPolicyAsync(Visit visit)
    {
        var current = await ReadPolicyAsync(visit, visit.Id);
        if (Logins.Secrets.Hash(current) != visit["shown"])
        {
            throw new RefusedException("Somebody has changed the policy since you opened it. Copy your text, then load the page again.");
        }

        if (!visit.IsSet("adds-users"))
        {
            return visit["policy"];
        }

        var key = (await ShownKey.ReadAsync(visit)).Details;
        return KeyUsers.Add(current, KeyUsers.ReadChosenAndTyped(visit), KeyUsers.ActionsFor(key.Text("KeySpec"), key.Text("KeyUsage")));
    }

    public static async Task<Reply> PreviewAsync(Visit visit)
    {
        var key = await ShownKey.ReadAsync(visit);
        var current = await ReadPolicyAsync(visit, key.Name);
        var change = new JsonObject { ["Policy"] = visit.Exact("policy").OrNull() ?? "{}" };
        var report = await visit.KmsAsync("DescribeKeyAccess", new() { ["KeyId"] = key.Name, ["Change"] = change });
        var locksOut = report.Flag("LocksOut");
        var body = Join(
            When(locksOut, Notice("bad", "With this policy, you could not change the policy again. The KMS will refuse it.")),
            KeyAccessTable.Warnings(report),
            When(!locksOut && report.Items("OtherAccounts") is [], Notice("good", "The policy is valid, and admits no other account.")),
            TextDiff.Of(IndentIfOneLine(current), visit.Exact("policy")),
            KeyAccessTable.ShowChange(visit, report)
        );
        var canBeSaved = !locksOut && await key.MayAsync(visit, "PutKeyPolicy");
        return canBeSaved ? AccessPreview.Of(visit, report).Show(body) : new Fragment(body) { IsPreview = true };
    }

    private static async Task<string> ReadPolicyAsync(Visit visit, string key) =>
        (await visit.KmsAsync("GetKeyPolicy", new() { ["KeyId"] = key, ["PolicyName"] = "default" })).Text("Policy");

    private static string IndentIfOneLine(string policy) => policy.Trim().Contains('\n', StringComparison.Ordinal) ? policy : policy.IndentedPolicy();
}
