using Strongroom.Deployment;

namespace Strongroom.WebConsole.People;

/// <summary>One IAM user, group or role.</summary>
internal static class IdentityPage
{
    private static readonly string ExamplePolicy = PeoplePage.PolicyOf(
        new()
        {
            ["Effect"] = "Allow",
            ["Action"] = new[] { "kms:ListKeys", "kms:ListAliases", "kms:DescribeKey" }.ToJson(),
            ["Resource"] = "*",
        }
    );

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var kind = PeoplePage.KindOf(visit);
        var name = visit.Id;
        var noun = kind.ToLowerInvariant();
        var identity = await visit.IamAsync("Get" + kind, new() { [kind + "Name"] = name });
        Html[] groupLinks = [.. identity.Texts("Groups").Select(group => Link(PeoplePage.AddressOf("Group", group), group))];
        var facts = Facts(
            ("ARN", Id(identity.Text("Arn"))),
            ("Unique id", Id(identity.Text("Id"))),
            ("Created", Time(identity.Moment("Created"))),
            ("Longest session", When(kind == "Role", $"{Count(identity.Number("MaxSessionDuration") / 60)} minutes")),
            ("Managed policies", identity.Texts("Attached") is [_, ..] attached ? Actions([.. attached.Select(arn => Id(arn))]) : null),
            ("Groups", When(groupLinks.Length > 0, Actions(groupLinks)))
        );
        var cardsOfKind = kind switch
        {
            "User" => Join(AccessKeys(name, identity), await CardAsync("Console login", () => RenderLoginAsync(visit, name))),
            "Group" => Members(name, identity),
            _ => TrustPolicy(name, identity.Text("Trust")),
        };
        var sessionsOfRole = $":{visit.Session.Person.Account}:assumed-role/{name}/";
        var userFilter = kind == "Role" ? sessionsOfRole : identity.Text("Arn");
        var hasActivity = kind != "Group" && await visit.MayAsync("cloudtrail:LookupEvents");
        var deleteWarning = Join(Hint("All access that it has or gives ends at once."), Field.Confirmation(name));
        var deleteAddress = PeoplePage.ChangeAddress(kind, "Delete" + kind, name);
        var delete = Form.Danger($"Delete {noun}", $"Delete the {noun} {name}?", deleteAddress, deleteWarning);
        return new Page(PeoplePage.Section, name, Join(Card("Details", facts), Policies(kind, name, identity), cardsOfKind))
        {
            Parent = (kind + "s", To("people", ("kind", kind))),
            Actions = [When(hasActivity, LinkButton(To("activity", ("user", userFilter)), "Activity")), delete],
            Commands = [$"strongroom iam {noun} show {ShellWord.Quote(name)}", "strongroom iam policy list --json"],
        };
    }

    private static Html MissingPermission(string permission) => Notice("quiet", $"To see this, you need the permission iam:{permission}.");

    private static Html TrustPolicy(string name, string trust)
    {
        var update = PeoplePage.ChangeAddress("Role", "UpdateAssumeRolePolicy", name);
        var editor = Field.Editor("Trust policy", "document", trust, rows: 14);
        return Card("Trust policy", Code(trust), Form.Dialog("Change trust policy", "Change the trust policy", update, editor));
    }

    private static Html Policies(string kind, string name, JsonNode identity)
    {
        var putAddress = PeoplePage.ChangeAddress(kind, $"Put{kind}Policy", name);
        var empty = identity.Texts("Attached") is [] ? "There are no policies." : "There are only managed policies.";
        var table = Table(["Policy", "Actions"], identity.Items("Policies").Select(Row), empty);
        var newName = Field.Text("Name", "item", hint: "A policy with the same name is replaced.");
        var add = Form.Dialog("Add policy", "Add a policy", putAddress, newName, Editor(ExamplePolicy));
        return Card("Policies", identity["Policies"] is null ? MissingPermission($"Get{kind}Policy") : table, add);

        static Html Editor(string document) => Field.Editor("Policy in JSON", "document", document, rows: 16);

        Html?[] Row(JsonNode policy)
        {
            var title = policy.Text("Name");
            var document = policy.Text("Document");
            var change = Form.Dialog("Change policy", $"Change {title}", putAddress, Field.Hidden("item", title), Editor(document));
            var deleteAddress = PeoplePage.ChangeAddress(kind, $"Delete{kind}Policy", name, title);
            var delete = Form.Danger("Delete policy", $"Delete the policy {title}?", deleteAddress, Code(document));
            return [H($"{title}<details><summary>Show the policy</summary>{Code(document)}</details>"), Actions(change, delete)];
        }
    }

    private static Html AccessKeys(string name, JsonNode user)
    {
        var rows = user.Items("AccessKeys").Select(key => AccessKeyRow(name, key));
        var table = Table(["Access key", "State", "Created", "Last used", "Actions"], rows, "The user has no access keys.");
        var hint = Hint("Programs sign their requests with it. Its secret is shown only once.");
        var createAddress = PeoplePage.ChangeAddress("User", "CreateAccessKey", name);
        var create = Form.Dialog("Create access key", $"Create an access key for {name}", createAddress, hint);
        return Card("Access keys", user["AccessKeys"] is null ? MissingPermission("ListAccessKeys") : table, create);
    }

    private static Html?[] AccessKeyRow(string name, JsonNode key)
    {
        var id = key.Text("Id");
        var update = PeoplePage.ChangeAddress("User", "UpdateAccessKey", name, id);
        var effect = Hint("Its requests are refused until you activate it again.");
        var toggle =
            key.Text("Status") == "Active"
                ? Form.Dialog("Deactivate", $"Deactivate {id}?", update, Field.Hidden("status", "Inactive"), effect)
                : Form.Button("Activate", update + "&status=Active");
        var fields = Join(Hint("This can't be undone."), Field.Confirmation("delete"));
        var delete = Form.Danger("Delete key", $"Delete {id}?", PeoplePage.ChangeAddress("User", "DeleteAccessKey", name, id), fields);
        var lastUse = key.Moment("LastUsed") is { } used ? Below(Time(used), key.Text("LastService")) : Quiet("Never");
        return [Id(id), Badge(key.Text("Status")), Time(key.Moment("Created")), lastUse, Actions(toggle, delete)];
    }

    private static async Task<Html> RenderLoginAsync(Visit visit, string name)
    {
        var hasPassword = (await visit.IamAsync("GetLoginProfile", new() { ["UserName"] = name })).Flag("HasPassword");
        var state = Hint(hasPassword ? "The user has a password and an authenticator app." : "The user has no password.");
        var create = Form.Dialog(
            "Create login address",
            $"Create a login address for {name}",
            PeoplePage.ChangeAddress("User", "CreateLoginProfile", name),
            Hint("The address logs this user in once. The user can then set a password.")
        );
        var remove = Form.Danger(
            "Remove login",
            $"Remove the console login of {name}?",
            PeoplePage.ChangeAddress("User", "DeleteLoginProfile", name),
            Hint("This deletes the password and unused addresses, and ends the user's sessions.")
        );
        return Join(state, Actions(create, remove));
    }

    private static Html Members(string name, JsonNode iamGroup)
    {
        var table = Table(["User", "Action"], iamGroup.Texts("Members").Select(Row), "The group has no members.");
        var addAddress = PeoplePage.ChangeAddress("Group", "AddUserToGroup", name);
        return Card("Members", table, Form.Dialog("Add member", $"Add a member to {name}", addAddress, Field.Text("User", "item")));

        Html?[] Row(string user) =>
            [
                Link(PeoplePage.AddressOf("User", user), user),
                Form.Button("Remove from group", PeoplePage.ChangeAddress("Group", "RemoveUserFromGroup", name, user)),
            ];
    }
}
