namespace Strongroom.WebConsole.Keys;

/// <summary>Shows the answers of the KMS's DescribeKeyAccess.</summary>
internal static class KeyAccessTable
{
    private const int MaxShown = 5;
    private const int PageSize = 10;
    private static readonly string[] Important = ["Decrypt", "Encrypt", "Sign", "PutKeyPolicy", "ScheduleKeyDeletion"];

    public static async Task<Html> ShowAsync(Visit visit, ShownKey key)
    {
        var page = ListPage.Of(visit, PageSize);
        var text = visit["text"];
        var report = await key.SearchAsync(visit, "DescribeKeyAccess", page);
        var count = (int)report.Number("Count");
        var rows = report.Items("Access").Select(entry => new[] { NameOf(visit, entry), entry.Text("Through"), Permissions(entry) });
        var showsSearch = count > PageSize || text.Length > 0 || page.Number > 1;
        var empty = showsSearch ? "No user or role with access was found." : "No user or role of this account has access.";
        return Join(
            Warnings(report),
            When(showsSearch, key.Filter("policy", Field.Optional("Name of a user or role", "text", text))),
            Table(["User or role", "Through", "Permissions"], rows, empty),
            When(showsSearch, page.Links(count, "name", number => key.AddressOf("policy", text, number))),
            NotesOf(report)
        );
    }

    public static Html ShowChange(Visit visit, JsonObject report)
    {
        var gains = report.Items("Gains").ToLookup(entry => NameOf(visit, entry));
        var losses = report.Items("Losses").ToLookup(entry => NameOf(visit, entry));
        var names = gains.Select(group => group.Key).Union(losses.Select(group => group.Key));
        var rows =
            from name in names.Order(StringComparer.Ordinal)
            select new[] { name, Join(gains[name].Select(Permissions)), Join(losses[name].Select(Permissions)) };
        return Join(Table(["User or role", "Gains", "Loses"], rows, "Nobody gains or loses a permission."), NotesOf(report));
    }

    public static Html Warnings(JsonObject report)
    {
        var missing = report.Texts("MissingPermissions");
        var others = report.Items("OtherAccounts");
        return Join(
            When(report.Flag("IsPublic"), Notice("bad", "This policy gives access to every account.")),
            Join(report.Items("DeletedPrincipals").Select(DeletedPrincipalNotice)),
            When(missing is [_, ..], Hint($"Grants or KMIP clients can give more access. To see them, you need {string.Join(" and ", missing)}.")),
            When(others is [_, ..], Notice("warn", $"<p>Other accounts can get access:</p>{others.Select(OtherAccountLine)}"))
        );
    }

    public static string NameOf(Visit visit, JsonNode entry) => NameOf(visit, entry.Text("Principal"));

    /// <summary>Shortens the ARNs of the person's own account.</summary>
    public static string NameOf(Visit visit, string principal) => principal is "*" ? "Each caller" : principal.Split($":{visit.Session.Person.Account}:")[^1];

    public static Html Permissions(JsonNode entry)
    {
        string[] ordered = [.. entry.Texts("Actions").OrderByDescending(Important.Contains)]; // important ones first
        var rest = H($""" <details class="more"><summary>{ordered.Length - MaxShown} more</summary>{string.Join(", ", ordered.Skip(MaxShown))}</details>""");
        var actions = Join(string.Join(", ", ordered.Take(MaxShown)), When(ordered.Length > MaxShown, rest));
        return $"<div>{Below(actions, entry.Text("Conditions"))}</div>";
    }

    private static Html NotesOf(JsonObject report) => Join(report.Texts("Notes").Select(note => Hint(note)));

    private static Html DeletedPrincipalNotice(JsonNode principal)
    {
        var id = principal.Text("UniqueId");
        var name = principal.Text("Arn").ShortName();
        var kind = id.StartsWith("AROA", StringComparison.Ordinal) ? "role" : "user"; // AWS's prefix of role ids
        var description = name is "" ? $"a deleted {kind}" : $"the deleted {kind} {name}";
        return Notice("quiet", $"In the policy, {id} is {description}. It matches no caller.");
    }

    private static Html OtherAccountLine(JsonNode other)
    {
        var principal = other.Text("Principal") == "*" ? "Each caller that the policy admits" : other.Text("Principal");
        var importantFirst = other.Texts("Actions").OrderByDescending(Important.Contains);
        var actions = string.Join(", ", importantFirst);
        return $"""<div>{principal}: {actions} {other.Text("Conditions")}</div>""";
    }
}
