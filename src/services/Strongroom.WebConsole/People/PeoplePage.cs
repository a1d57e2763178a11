using System.Globalization;

namespace Strongroom.WebConsole.People;

/// <summary>The IAM users, groups and roles of the person's account.</summary>
internal static class PeoplePage
{
    public const string Section = "People and programs";

    private const int PageSize = 50;

    private static readonly (string Name, string Address, string Permission)[] Lists =
    [
        ("Users", "people", "iam:ListUsers"),
        ("Groups", "people?kind=Group", "iam:ListGroups"),
        ("Roles", "people?kind=Role", "iam:ListRoles"),
        ("Applications", "applications", "strongroom:ListApplications"),
        ("Sessions", "sessions", "strongroom:ListSessions"),
    ];

    /// <summary>User, Group or Role, as in the names of IAM's operations.</summary>
    public static string KindOf(Visit visit) => visit["kind"] is "Group" or "Role" ? visit["kind"] : "User";

    public static string AddressOf(string kind, string name) => To("person", ("kind", kind), ("id", name));

    public static string ChangeAddress(string kind, string operation, string? name = null, string? item = null) =>
        To("people/change", ("kind", kind), ("do", operation), ("id", name), ("item", item));

    public static async Task<Html> MenuAsync(Visit visit, string current)
    {
        var isVisible = await Task.WhenAll(Lists.Select(async list => list.Name == current || await visit.MayAsync(list.Permission)));
        return Tabs(current, [.. Lists.Where((_, index) => isVisible[index]).Select(list => (list.Name, list.Address))]);
    }

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var kind = KindOf(visit);
        var noun = kind.ToLowerInvariant();
        var list = await CardAsync($"{kind}s of account {visit.Session.Person.Account}", async () =>
        {
            var matching = (await visit.IamAsync($"List{kind}s", []))
                .Items("Items")
                .Where(item => item.Text("Name").Contains(visit["text"], StringComparison.OrdinalIgnoreCase))
                .ToArray();
            var skip = visit.IsSet("skip") ? visit.Number("skip") : 0;
            var hasNextPage = matching.Length - skip > PageSize;
            var rows = matching
                .Skip(skip)
                .Take(PageSize)
                .Select(item => new[] { Link(AddressOf(kind, item.Text("Name")), item.Text("Name")), Id(item.Text("Arn")), Time(item.Moment("Created")) });
            return Join(
                Form.Filter("people", Field.Hidden("kind", kind), Field.Optional("Name", "text", visit["text"])),
                Table(kind == "Group" ? ["Name", "ARN"] : ["Name", "ARN", "Created"], rows, $"No {noun}s were found."),
                Pager(skip > 0 ? Address(0) : null, hasNextPage ? Address(skip + PageSize) : null)
            );
        });
        var trust = When(kind == "Role", Field.Editor("Trust policy", "document", DefaultTrust(visit), rows: 12, "It names who may assume the role."));
        return new Page(Section, Section, Join(await MenuAsync(visit, kind + "s"), list))
        {
            Actions = [Form.Dialog($"Create {noun}", $"Create a {noun}", ChangeAddress(kind, "Create" + kind), Field.Text("Name", "id"), trust)],
            Commands = [$"strongroom iam {noun} list"],
        };

        string Address(int skip) => To("people", ("kind", kind), ("text", visit["text"]), ("skip", skip.ToString(CultureInfo.InvariantCulture)));
    }

    public static string PolicyOf(JsonObject statement) => new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray(statement) }.Indented();

    private static string DefaultTrust(Visit visit) =>
        PolicyOf(
            new()
            {
                ["Effect"] = "Allow",
                ["Principal"] = new JsonObject { ["AWS"] = visit.Session.Person.Arn },
                ["Action"] = "sts:AssumeRole",
            }
        );
}
