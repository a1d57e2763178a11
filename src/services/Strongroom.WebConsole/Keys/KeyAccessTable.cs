namespace Strongroom.WebConsole.Keys;

/// <summary>Who has access to a key, by its policy, by IAM policies and by grants.</summary>
internal static class KeyAccessTable
{
    private const int MaxShown = 5;

    private static readonly string[] Important = ["Decrypt", "Encrypt", "Sign", "PutKeyPolicy", "ScheduleKeyDeletion"];

    public static async Task<Html> OfAsync(Visit visit, ShownKey key, string policy)
    {
        var now = await visit.IamAsync("SimulatePrincipalPolicy", new() { ["KeyArn"] = key.Details.Text("Arn"), ["Current"] = policy });
        var grants = await visit.TryAsync("kms", "ListGrants", new() { ["KeyId"] = key.Name });
        (string Principal, string Through, string[] Actions)[] ways =
        [
            .. now.Items("Access").Select(one => (one.Text("Principal"), "Policies", one.Texts("Actions").Except(one.Texts("Conditional")).ToArray())),
            .. now.Items("Access").Select(one => (one.Text("Principal"), "Policies, with conditions", one.Texts("Conditional"))),
            .. grants.Items("Grants").Select(one => (one.Text("GranteePrincipal"), "A grant", one.Texts("Operations"))),
        ];
        var rows = ways.Where(way => way.Actions.Length > 0)
            .OrderBy(way => way.Principal, StringComparer.Ordinal)
            .Select(way => new[] { way.Principal.Split($":{visit.Session.Person.Account}:")[^1], way.Through, Permissions(way.Actions) });
        return Join(
            OtherAccounts(now.Items("OtherAccounts")),
            Table(["User or role", "Through", "Permissions"], rows, "No user or role of this account has access."),
            When(grants is null, Hint("Grants can give more access. To see them, you need kms:ListGrants.")),
            When(grants.Flag("Truncated"), Hint("The key has more grants than are listed here. See the tab Grants."))
        );
    }

    public static Html? OtherAccounts(JsonNode[] others) =>
        When(others.Length > 0, Notice("warn", $"<p>This policy can give access to other accounts:</p>{others.Select(OtherAccount)}"));

    public static Html Permissions(string[] names)
    {
        string[] ordered = [.. names.OrderByDescending(Important.Contains)];
        var rest = H($""" <details class="more"><summary>{ordered.Length - MaxShown} more</summary>{string.Join(", ", ordered.Skip(MaxShown))}</details>""");
        return Join(string.Join(", ", ordered.Take(MaxShown)), When(ordered.Length > MaxShown, rest));
    }

    private static Html OtherAccount(JsonNode other) =>
        $"""<div>{(other.Text("Principal") == "*" ? "Each caller who meets the conditions" : other.Text("Principal"))}: {Permissions(other.Texts("Actions"))}</div>""";
}
